"""Blocking watches."""

from collections.abc import Iterator

from .._records import WatchEvent
from .._stream import Stream
from .._watch import next_event
from .resource import Resource
from .runtime import run


class Watch(Resource, Iterator[WatchEvent]):
    """Yields each change once, and waits through outages. Any other error closes the watch.

    One thread iterates. Any thread can call `close`, which ends the iteration.
    """

    def __init__(self, stream: Stream) -> None:
        self._stream = stream

    def __next__(self) -> WatchEvent:
        if event := run(next_event(self._stream)):
            return event
        raise StopIteration

    def close(self) -> None:
        self._stream.close()
