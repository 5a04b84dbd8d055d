"""Records and changes of keys, and their decoding."""

from dataclasses import dataclass

import httpx

from ._encoding import Json, from_json


@dataclass(frozen=True, slots=True)
class WriteResult:
    """A key's revisions after a write. `version` is 1 if the write created the key."""

    mod_revision: int
    create_revision: int
    version: int


@dataclass(frozen=True, slots=True)
class Record:
    """A key with its value. The value is empty in a scan with `keys_only`."""

    key: bytes
    value: bytes
    mod_revision: int
    create_revision: int
    version: int
    lease: int | None = None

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
        key, response.content, write.mod_revision, write.create_revision, write.version, lease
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
    )


def change_from_json(item: Json) -> Change:
    return Change(
        from_json(item["key"]),
        record_from_json(item) if item["type"] == "put" else None,
        record_from_json(item["previous"]) if "previous" in item else None,
    )
