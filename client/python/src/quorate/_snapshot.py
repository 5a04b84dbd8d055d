"""One state of a live map."""

from collections.abc import ItemsView, Iterator, Mapping, ValuesView

from ._encoding import Data, to_bytes
from ._records import Record


class Snapshot(Mapping[str, Record]):
    """Immutable records by their names. Like a key, a name can be given as bytes."""

    def __init__(self, records: dict[str, Record]) -> None:
        self._records = records.copy()

    def __getitem__(self, name: Data) -> Record:
        if not isinstance(name, str):
            name = to_bytes(name).decode(errors="surrogateescape")
        return self._records[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._records)

    def __len__(self) -> int:
        return len(self._records)

    def __repr__(self) -> str:
        return repr(self._records)

    def values(self) -> ValuesView[Record]:
        return self._records.values()

    def items(self) -> ItemsView[str, Record]:
        return self._records.items()
