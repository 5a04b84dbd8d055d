"""Live maps that a thread keeps current, also after a fork."""

import _thread
import math
import os
import time
import weakref
from collections.abc import Callable, Mapping
from dataclasses import replace

from .._draft import Selection, Update
from .._errors import UnavailableError
from .._feed import Feed, State
from .._live_map import BaseLiveMap
from .._records import Record
from .._transport import Transport
from .resource import Resource
from .runtime import run

# A child that only starts another program should not scan the prefix.
_FORK_DELAY_SECONDS = 1
_following_forks: weakref.WeakValueDictionary[int, LiveMap] = weakref.WeakValueDictionary()


class LiveMap(Resource, BaseLiveMap):
    """The records below a prefix. Thread-safe; one daemon thread updates it and runs listeners."""

    def __init__(self, transport: Transport, selection: Selection) -> None:
        super().__init__(transport, selection)
        self._closed = False
        self._feeds_by_pid = {os.getpid(): self._feed}
        _following_forks[id(self)] = self

    def wait_for(
        self, predicate: Callable[[Mapping[str, Record]], object], timeout: float
    ) -> Mapping[str, Record]:
        """Returns a snapshot that satisfies the predicate, or raises `TimeoutError`.

        It can miss a short-lived state. A listener must not call it, because that blocks updates.
        """
        return run(self._wait_for(predicate, timeout))

    def add_listener(self, listener: Callable[[Update], object]) -> None:
        super().add_listener(listener)
        self._resume_after_fork()

    def close(self) -> None:
        """Stops the updates. The last state stays readable."""
        self._stop()

    def _is_closed(self) -> bool:
        return self._closed

    def _stop(self) -> None:
        self._closed = True
        _following_forks.pop(id(self), None)
        super()._stop()

    def _state(self, patience: float = math.inf) -> State:
        self._resume_after_fork()
        if not self._closed:
            run(self._feed.settle(patience))
        return super()._state()

    def _resume_after_fork(self) -> None:
        if feed := self._replace_inherited_feed():
            feed.start()

    def _follow_fork(self) -> None:
        time.sleep(_FORK_DELAY_SECONDS)
        if feed := self._replace_inherited_feed():
            # If gevent has patched the child meanwhile, a new thread would end with this one.
            run(feed.run())

    def _replace_inherited_feed(self) -> Feed | None:
        """Returns the new feed to the one caller that must run it."""
        pid, new = os.getpid(), None
        if pid not in self._feeds_by_pid:
            failure = UnavailableError("unavailable", "the live map is catching up after a fork")
            new = self._new_feed(replace(self._feed.state, failure=failure))
            self._feeds_by_pid.setdefault(pid, new)
        self._feed = self._feeds_by_pid[pid]
        return new if self._feed is new and not self._closed else None


def _follow_fork() -> None:
    for live_map in list(_following_forks.values()):
        # If gevent patches the child, a `Thread` from before prints a KeyError when it ends.
        _thread.start_new_thread(live_map._follow_fork, ())


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_follow_fork)
