"""Leader elections. An election is a lock whose holder publishes a value."""

import re
from collections.abc import Iterable

from ._encoding import Data, to_bytes
from ._lock import BaseLock, queue_prefix
from ._records import Leader, Record, WatchEvent
from ._request import Request, once

# As for the server, a lease's id is a positive number of 63 bits.
_LEASE_IN_KEY = re.compile(rb"(?!0{16})[0-7][0-9a-f]{15}")
_MAX_NAME_BYTES = 512


class BaseLeadership(BaseLock):
    """What `Leadership` and `AsyncLeadership` have in common."""

    _QUEUES = "elections"

    async def _proclaim(self, value: Data) -> None:
        self.check()
        request = Request(
            "PUT", self._path(), {"lease": self.id}, to_bytes(value), idempotency_key=once()
        )
        await self._transport.call(request, lambda _: None)


class Candidates:
    """Follows the keys of an election, to find each change of its leader or of the value."""

    def __init__(self, name: str) -> None:
        # An observer only scans and watches keys, so the server never sees the name.
        if not 0 < len(to_bytes(name)) <= _MAX_NAME_BYTES or "}" in name:
            rule = f"it must be 1 to {_MAX_NAME_BYTES} bytes without '}}'"
            raise ValueError(f"invalid election name: {rule}")
        self.prefix = queue_prefix(BaseLeadership._QUEUES, name)
        self._records: dict[bytes, Record] = {}
        self.has_reported = False
        self._leader: Leader | None = None

    def load(self, records: Iterable[Record]) -> list[Leader | None]:
        """Replaces the keys, and returns the leader if the caller does not know it yet."""
        self._records = {record.key: record for record in records}
        return self._news()

    def apply(self, event: WatchEvent) -> list[Leader | None]:
        """As `load`, for changes of the keys."""
        for change in event.changes:
            if change.record is None:
                self._records.pop(change.key, None)
            else:
                self._records[change.key] = change.record
        return self._news()

    def _news(self) -> list[Leader | None]:
        leaders = [
            Leader(record.value, record.create_revision, int(lease, 16), record.mod_revision)
            for key, record in self._records.items()
            if _LEASE_IN_KEY.fullmatch(lease := key.removeprefix(self.prefix))
        ]
        leader = min(leaders, key=lambda one: (one.fencing_token, one.lease), default=None)
        is_news = not self.has_reported or leader != self._leader
        self.has_reported, self._leader = True, leader
        return [leader] if is_news else []
