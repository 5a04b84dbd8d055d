"""The next state of a live map."""

from collections.abc import Mapping
from dataclasses import dataclass

from ._errors import QuorateError
from ._records import Record
from ._snapshot import Snapshot


@dataclass(frozen=True)
class Difference:
    """A key that was created (`before` is None), deleted (`after` is None) or has a new value."""

    name: str
    before: Record | None
    after: Record | None


@dataclass(frozen=True)
class Update:
    """A new state and its differences, ordered by name. It can span several transactions."""

    snapshot: Mapping[str, Record]
    differences: tuple[Difference, ...]


@dataclass(frozen=True)
class Selection:
    """The keys of a live map, and its bounds."""

    prefix: bytes
    max_keys: int
    max_bytes: int


class Draft:
    """Collects changes that readers must not see yet. It starts empty. For one thread."""

    def __init__(self, selection: Selection, published: Mapping[str, Record]) -> None:
        self._published = published
        self._selection = selection
        self._records: dict[str, Record] = {}
        self._bytes = 0
        self._changed = set(published)

    def apply(self, key: bytes, record: Record | None) -> None:
        name = key.removeprefix(self._selection.prefix).decode(errors="surrogateescape")
        if old := self._records.pop(name, None):
            self._bytes -= len(key) + len(old.value)
        if record:
            self._records[name] = record
            self._bytes += len(key) + len(record.value)
        if record or name in self._published:
            self._changed.add(name)
        else:
            self._changed.discard(name)

    def require_within_bounds(self) -> None:
        max_keys, max_bytes = self._selection.max_keys, self._selection.max_bytes
        if len(self._records) > max_keys or self._bytes > max_bytes:
            detail = f"the live map exceeds {max_keys=} or {max_bytes=}; raise them or delete keys"
            raise QuorateError("range_too_large", detail)

    def commit(self) -> Update:
        differences = []
        for name in sorted(self._changed):
            before, after = self._published.get(name), self._records.get(name)
            if not (before and after and before.value == after.value):
                differences.append(Difference(name, before, after))
        if self._changed:
            self._published = Snapshot(self._records)
            self._changed.clear()
        return Update(self._published, tuple(differences))
