"""Keeps a live map current. See "Keep a copy of a prefix" in docs/reference/COORDINATION.md."""

import logging
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, replace

from ._clock import now
from ._draft import Draft, Selection, Update
from ._encoding import Json
from ._errors import CompactedError, QuorateError, UnavailableError, decoding
from ._records import Record
from ._retries import backoff
from ._scan import AsyncScan
from ._stream import Stream
from ._transport import Transport

_logger = logging.getLogger("quorate")
_POSITION_LOST = ("revision_compacted", "revision_in_future", "resume_token_invalid")
_MAX_DELAY_SECONDS = 5
# Each of these attempts reads as much as the map may hold.
_MAX_DELAY_WHILE_TOO_LARGE_SECONDS = 60


@dataclass(frozen=True)
class State:
    records: Mapping[str, Record]
    current_at: float
    failure: QuorateError | None = None


class Feed:
    """A loop that scans and watches. It replaces `state` as a whole, so readers need no lock."""

    def __init__(
        self,
        transport: Transport,
        selection: Selection,
        state: State,
        notify: Callable[[Update], Awaitable[None]],
    ) -> None:
        self.state = state
        self._transport = transport
        self._selection = selection
        self._notify = notify
        self._stream = Stream(transport, {"prefix": selection.prefix or None, "atomic": True})
        self._draft = Draft(selection, state.records)
        self._data_id: str | None = None
        self._is_resuming = False
        self._failures = 0
        self._has_published = False
        self._settled = transport.runtime.flag()
        self._settle_by = now() + transport.timeout
        self._changed = transport.runtime.flag()
        self._was_unavailable = False

    @property
    def closed(self) -> bool:
        return self._stream.closed

    async def load(self) -> None:
        """Starts, and waits for the first state."""
        await self._scan()
        self.start()
        await self._settled.wait(self._transport.timeout)
        failure = self.state.failure
        if not self._has_published:
            if self.closed:
                raise QuorateError("closed", "the client was closed")
            raise failure or UnavailableError("deadline_exceeded", "the watch did not catch up")

    async def settle(self, seconds: float) -> None:
        """Waits for the first state or a lasting error, until the timeout after the creation."""
        if not self._has_published:
            await self._settled.wait(max(0, min(seconds, self._settle_by - now())))

    def start(self) -> None:
        self._transport.runtime.spawn(self.run(), "quorate-live-map")

    def close(self) -> None:
        # A forked child must not take the lock, which the fork may have copied while it was held.
        if not self._stream.closed:
            self._stream.close()
            self._settled.set()
            self._wake_waiters()

    async def wait_for_change(self, seen: State, seconds: float) -> None:
        changed = self._changed
        if self.state is seen and not self.closed:
            await changed.wait(seconds)

    async def run(self) -> None:
        try:
            await self._follow()
        finally:
            self.close()  # An event loop cancels its tasks when it ends.

    def _wake_waiters(self) -> None:
        changed, self._changed = self._changed, self._transport.runtime.flag()
        changed.set()

    async def _follow(self) -> None:
        while not self._stream.closed:
            try:
                with decoding():
                    await self._step()
            except QuorateError as error:
                await self._recover(error)
            except Exception as cause:
                # Without this thread, the map would go stale and report no failure.
                _logger.exception("live map failed prefix=%r", self._selection.prefix)
                await self._recover(QuorateError("internal", f"unexpected {type(cause).__name__}"))

    async def _step(self) -> None:
        if self._stream.position is None:
            await self._scan()
        event = await self._stream.read()
        for change in event.changes:
            self._draft.apply(change.key, change.record)
        self._draft.require_within_bounds()
        if event.name == "progress":
            await self._progress(event.data)

    async def _scan(self) -> None:
        self._draft = Draft(self._selection, self.state.records)
        self._data_id, self._is_resuming = None, False
        scan = await AsyncScan.open(self._transport, {"prefix": self._selection.prefix or None})
        async for record in scan:
            self._draft.apply(record.key, record)
            self._draft.require_within_bounds()
        self._stream.position = scan.position

    async def _progress(self, data: Json) -> None:
        data_id = data.get("data_id", "")
        if self._is_resuming and data_id != self._data_id:
            raise CompactedError("revision_compacted", "the tenant's data was restored or replaced")
        self._data_id, self._is_resuming = data_id, False
        match data["state"]:
            case "current":
                await self._publish(now() - data.get("lag_ms", 0) / 1000)
            case "restoring":
                self._fail(UnavailableError("unavailable", "a revert or a restore writes the keys"))
            case "unavailable":
                self._fail(UnavailableError("unavailable", data.get("detail", "a group is down")))
                # A repetition comes a heartbeat later, so this gateway may be cut off.
                if self._was_unavailable and self._stream.fail_over():
                    self._is_resuming = True
        self._was_unavailable = data["state"] == "unavailable" and not self._is_resuming

    async def _publish(self, current_at: float) -> None:
        if self.state.failure:
            _logger.info("live map is current again prefix=%r", self._selection.prefix)
        update = self._draft.commit()
        self.state = State(update.snapshot, current_at)
        self._wake_waiters()
        self._has_published = True
        self._failures = 0
        # A waiting reader may hold a lock that a listener needs.
        self._settled.set()
        if update.differences:
            await self._notify(update)

    async def _recover(self, error: QuorateError) -> None:
        self._stream.disconnect()
        if error.code == "closed":
            self.close()
        # A stream ends with its token, which is no failure if the next token works.
        if error.code != "token_expired" or self._failures:
            self._fail(error)
        self._is_resuming = isinstance(error, UnavailableError) or error.code == "token_expired"
        if not self._is_resuming:
            self._stream.position = None
            if error.code not in _POSITION_LOST:
                self._settled.set()
        is_too_large = error.code == "range_too_large"
        max_delay = _MAX_DELAY_WHILE_TOO_LARGE_SECONDS if is_too_large else _MAX_DELAY_SECONDS
        await self._stream.pause(backoff(self._failures, max_delay))
        self._failures += 1

    def _fail(self, error: QuorateError) -> None:
        before = self.state.failure
        self.state = replace(self.state, failure=error)
        if not self._stream.closed and (before is None or before.code != error.code):
            _logger.warning(
                "live map is not current prefix=%r error=%s", self._selection.prefix, error
            )
