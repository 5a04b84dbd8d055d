"""Watches that resume by themselves."""

import logging
from collections.abc import Iterator

from ._errors import AuthenticationError, QuorateError, UnavailableError
from ._records import WatchEvent
from ._resource import Resource
from ._retries import backoff
from ._stream import Stream

_logger = logging.getLogger("quorate")
_MAX_DELAY_SECONDS = 5


class Watch(Resource, Iterator[WatchEvent]):
    """Yields each change once, and waits through outages. Any other error closes the watch.

    One thread iterates. Any thread can call `close`, which ends the iteration.
    """

    def __init__(self, stream: Stream) -> None:
        self._stream = stream
        # The first event is a heartbeat, which fixes the position before the caller continues.
        stream.read()

    def __next__(self) -> WatchEvent:
        failures = 0
        while not self._stream.closed:
            try:
                event = self._stream.read()
            except QuorateError as error:
                self._recover(error, failures)
                failures += 1
            else:
                failures = 0
                if event.changes:
                    return WatchEvent(event.changes, event.position)
        raise StopIteration

    def close(self) -> None:
        self._stream.close()

    def _recover(self, error: QuorateError, failures: int) -> None:
        if self._stream.closed:
            return
        # A stream ends with its token, and the application may have a new one.
        may_be_rotated = isinstance(error, AuthenticationError) and failures == 0
        if not (isinstance(error, UnavailableError) or may_be_rotated):
            self.close()
            raise error
        if failures == 1:
            _logger.warning("watch can't reconnect, retrying error=%s", error)
        self._stream.pause(backoff(failures, _MAX_DELAY_SECONDS))
