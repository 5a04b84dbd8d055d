"""Watches that resume by themselves."""

import logging

from ._errors import AuthenticationError, QuorateError, UnavailableError
from ._records import WatchEvent
from ._retries import backoff
from ._stream import Stream

_logger = logging.getLogger("quorate")
_MAX_DELAY_SECONDS = 5


async def next_event(stream: Stream) -> WatchEvent | None:
    """Waits through outages, and returns None once the stream is closed. An error closes it."""
    failures = 0
    while not stream.closed:
        try:
            event = await stream.read()
        except QuorateError as error:
            await _recover(stream, error, failures)
            failures += 1
        else:
            failures = 0
            if event.changes:
                return WatchEvent(event.changes, event.position)
    return None


async def _recover(stream: Stream, error: QuorateError, failures: int) -> None:
    if stream.closed:
        return
    # A stream ends with its token, and the application may have a new one.
    may_be_rotated = isinstance(error, AuthenticationError) and failures == 0
    if not (isinstance(error, UnavailableError) or may_be_rotated):
        stream.close()
        raise error
    if failures == 1:
        _logger.warning("watch can't reconnect, retrying error=%s", error)
    await stream.pause(backoff(failures, _MAX_DELAY_SECONDS))
