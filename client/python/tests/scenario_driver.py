"""Runs the commands of LibraryScenariosIT. The class LibraryDriver describes them.

The argument, `blocking` or `asyncio`, selects the client.
"""

import asyncio
import inspect
import random
import sys
import threading

import quorate
from quorate import op


async def result_of(call):
    return await call if inspect.isawaitable(call) else call


class Driver:
    def __init__(self, kind):
        self.kind = kind

    async def open(self, urls, token, prefix):
        self.client = self.kind(urls, token, timeout=120)
        self.prefix = prefix
        self.wrong_states = 0
        self.map = await result_of(self.client.live_map(prefix))
        self.map.add_listener(self.audit)
        return "ok"

    def audit(self, update):
        if sum(int(record.text) for record in update.snapshot.values()) != 0:
            self.wrong_states += 1

    async def transfer(self):
        account = f"{self.prefix}account-{random.randrange(32)}"
        steps = [op.increment(self.prefix + "count"), op.increment(account, -1)]
        return (await result_of(self.client.transaction(then=steps))).results[0]

    def state(self):
        return " ".join(f"{name}={record.text}" for name, record in sorted(self.map.items()))

    def wrong(self):
        return self.wrong_states

    def failure(self):
        failure = self.map.failure
        return failure.code if failure else "none"

    async def lock(self, ttl):
        self.held = await result_of(self.client.lock(self.prefix, ttl=int(ttl)))
        self.loss = loss = threading.Event()
        self.held.on_lost(lambda _: loss.set())
        return self.held.fencing_token

    def lost(self):
        return self.held.lost

    def notified(self):
        return self.loss.is_set()

    async def guarded(self):
        write = op.increment("guarded/" + self.prefix)
        return (
            await result_of(self.client.transaction(when=[self.held.while_held()], then=[write]))
        ).succeeded

    async def close(self):
        await result_of(self.client.close())
        return "ok"


async def serve(driver):
    while line := await asyncio.to_thread(sys.stdin.readline):
        command, *arguments = line.split()
        try:
            result = await result_of(getattr(driver, command)(*arguments))
        except quorate.QuorateError as error:
            print(error, file=sys.stderr)
            result = error.code
        print(str(result).lower(), flush=True)


if __name__ == "__main__":
    asyncio.run(
        serve(Driver({"blocking": quorate.Client, "asyncio": quorate.AsyncClient}[sys.argv[1]]))
    )
