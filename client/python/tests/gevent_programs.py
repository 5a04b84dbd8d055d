"""The programs of test_gevent.py. Each needs its own process, because a patch can't be undone."""

import os
import sys

from gevent import monkey

PATIENCE = 60


def patch_before_the_fork():
    monkey.patch_all()
    import logging

    import gevent

    import quorate

    client = quorate.Client(timeout=PATIENCE)
    config, lock = client.live_map("c/"), client.lock("job", ttl=600)
    updated, losses, requests = gevent.event.Event(), [], []
    config.add_listener(lambda _: updated.set())
    lock.on_lost(losses.append)
    reader = gevent.spawn(next, client.watch("c/"), None)
    gevent.idle()
    logging.getLogger("httpx").setLevel("INFO")
    logging.getLogger("httpx").addFilter(lambda record: requests.append(record.getMessage()))
    if (child := os.fork()) == 0:
        client.put("c/a", "1")
        assert reader.get(timeout=PATIENCE) is None
        assert updated.wait(PATIENCE)
        assert lock.lost
        client.close()
        assert not losses
        assert not [request for request in requests if "leases" in request]
        os._exit(0)
    # This wait blocks all threads, so the child could take their events.
    os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
    assert os.waitpid(child, 0)[1] == 0
    assert reader.get(timeout=PATIENCE).changes[0].key == b"c/a"
    assert updated.wait(PATIENCE)
    assert not requests, "the parent had to reconnect"
    assert client.transaction(when=[lock.while_held()])


def renewal_is_due_in_the_child():
    monkey.patch_all()
    import gevent

    import quorate
    from quorate import _renewal

    _renewal.now = lambda: 0
    lease = quorate.Client(timeout=PATIENCE).lease(0.6)
    lease.on_lost(lambda _: os._exit(3))
    if (child := os.fork()) == 0:
        # It returns true once no thread is left.
        os._exit(0 if gevent.wait(timeout=PATIENCE / 4) else 4)
    assert os.waitpid(child, 0)[1] == 0


def patch_after_the_first_call():
    import quorate

    client = quorate.Client(timeout=PATIENCE)
    client.increment("n")
    monkey.patch_all()
    client.increment("n")


def patch_during_a_call():
    import socket

    import quorate

    def patch_and_connect(*arguments, **options):
        monkey.patch_all()
        return socket.create_connection(*arguments, **options)

    socket.create_connection = patch_and_connect
    quorate.Client(timeout=PATIENCE).increment("n")


if __name__ == "__main__":
    globals()[sys.argv[1]]()
