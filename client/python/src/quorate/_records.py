"""Records and changes of keys, and their decoding."""

from dataclasses import dataclass, field
from datetime import datetime

import httpx

from ._authors import Author, modification_from_headers, modification_from_json
from ._encoding import Json, from_json


@dataclass(frozen=True, slots=True)
class WriteResult:
    """A key's revisions after a write. `version` is 1 if the write created the key."""

    mod_revision: int
    create_revision: int
    version: int


@dataclass(frozen=True, slots=True)
class Record:
    """A key with its value. The value is empty in a scan with `keys_only`.

    The time and the author are None if the server omits them, as in the reads of a transaction. So
    they don't count when records are compared.
    """

    key: bytes
    value: bytes
    mod_revision: int
    create_revision: int
    version: int
    lease: int | None = None
    modified_at: datetime | None = field(default=None, compare=False, repr=False)
    modified_by: Author | None = field(default=None, compare=False, repr=False)

    @property
    def text(self) -> str:
        """The value, decoded as UTF-8."""
        return self.value.decode()


@dataclass(frozen=True, slots=True)
class Expiry:
    """A key's remaining TTL and its lease. Each is None if the key has none."""

    seconds: float | None
    lease: int | None


@dataclass(frozen=True, slots=True)
class Change:
    """The change of one key. `record` is None if the key was deleted or has expired."""

    key: bytes
    record: Record | None
    previous: Record | None
    modified_at: datetime | None = field(default=None, compare=False, repr=False)
    modified_by: Author | None = field(default=None, compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class Version:
    """An entry of a key's history. `record` is None for a deletion or an expiry.

    `kept` means that a version rule has kept it beyond the history window, and `gap_after` that
    changes between it and the next newer entry are missing.
    """

    revision: int
    record: Record | None
    modified_at: datetime | None
    modified_by: Author | None
    kept: bool
    gap_after: bool


@dataclass(frozen=True, slots=True)
class Leader:
    """The leader of an election, with the value that it has proclaimed at `mod_revision`."""

    value: bytes
    fencing_token: int
    lease: int
    mod_revision: int

    @property
    def text(self) -> str:
        """The value, decoded as UTF-8."""
        return self.value.decode()


@dataclass(frozen=True, slots=True)
class WatchEvent:
    """Changes that were made together. A later watch can resume after `position`."""

    changes: tuple[Change, ...]
    position: str


def write_from_response(response: httpx.Response) -> WriteResult:
    headers = response.headers
    return WriteResult(
        int(headers["ETag"].strip('"')),
        int(headers["Quorate-Create-Revision"]),
        int(headers["Quorate-Version"]),
    )


def expiry_from_response(response: httpx.Response) -> Expiry:
    ms = response.headers.get("Quorate-Expires-In-Ms")
    lease = int(response.headers.get("Quorate-Lease", 0)) or None
    return Expiry(None if ms is None else int(ms) / 1000, lease)


def record_from_response(key: bytes, response: httpx.Response) -> Record:
    write = write_from_response(response)
    lease = expiry_from_response(response).lease
    return Record(
        key,
        response.content,
        write.mod_revision,
        write.create_revision,
        write.version,
        lease,
        *modification_from_headers(response.headers),
    )


def write_from_json(item: Json) -> WriteResult:
    return WriteResult(item["mod_revision"], item["create_revision"], item["version"])


def record_from_json(item: Json) -> Record:
    return Record(
        from_json(item["key"]),
        from_json(item.get("value", "")),
        item["mod_revision"],
        item["create_revision"],
        item["version"],
        int(item.get("lease") or 0) or None,
        *modification_from_json(item),
    )


def change_from_json(item: Json) -> Change:
    return Change(
        from_json(item["key"]),
        record_from_json(item) if item["type"] == "put" else None,
        record_from_json(item["previous"]) if "previous" in item else None,
        *modification_from_json(item),
    )


def version_from_json(item: Json) -> Version:
    # The time and the author stand beside the record.
    record = record_from_json({**item, **item["record"]}) if item["type"] == "put" else None
    # A version from before the cluster stored authors can have only an approximate time.
    return Version(
        item["revision"],
        record,
        *modification_from_json({"modified_at": item.get("time"), **item}),
        kept=item.get("kept", False),
        gap_after=item.get("gap_after", False),
    )


def leader_from_response(response: httpx.Response) -> Leader | None:
    if (item := response.json().get("leader")) is None:
        return None
    return Leader(
        from_json(item["value"]), item["fencing_token"], int(item["lease"]), item["mod_revision"]
    )
