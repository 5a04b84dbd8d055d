"""Runs the commands of LibraryScenariosIT. The class LibraryDriver describes them."""

import random
import sys
import threading

import quorate
from quorate import op


class Driver:
    def open(self, urls, token, prefix):
        self.client = quorate.Client(urls, token, timeout=120)
        self.prefix = prefix
        self.wrong_states = 0
        self.map = self.client.live_map(prefix)
        self.map.add_listener(self.audit)
        return "ok"

    def audit(self, update):
        if sum(int(record.text) for record in update.snapshot.values()) != 0:
            self.wrong_states += 1

    def transfer(self):
        account = f"{self.prefix}account-{random.randrange(32)}"
        steps = [op.increment(self.prefix + "count"), op.increment(account, -1)]
        return self.client.transaction(then=steps).results[0]

    def state(self):
        return " ".join(f"{name}={record.text}" for name, record in sorted(self.map.items()))

    def wrong(self):
        return self.wrong_states

    def failure(self):
        failure = self.map.failure
        return failure.code if failure else "none"

    def lock(self, ttl):
        self.held = self.client.lock(self.prefix, ttl=int(ttl))
        self.loss = loss = threading.Event()
        self.held.on_lost(lambda _: loss.set())
        return self.held.fencing_token

    def lost(self):
        return self.held.lost

    def notified(self):
        return self.loss.is_set()

    def guarded(self):
        write = op.increment("guarded/" + self.prefix)
        return self.client.transaction(when=[self.held.while_held()], then=[write]).succeeded

    def close(self):
        self.client.close()
        return "ok"


if __name__ == "__main__":
    driver = Driver()
    for line in sys.stdin:
        command, *arguments = line.split()
        try:
            result = getattr(driver, command)(*arguments)
        except quorate.QuorateError as error:
            print(error, file=sys.stderr)
            result = error.code
        print(str(result).lower(), flush=True)
