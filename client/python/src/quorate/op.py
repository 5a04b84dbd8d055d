"""The operations of a transaction. Each sees the effects of the earlier ones."""

from operator import itemgetter

from ._encoding import Data, Json, to_duration, to_json
from ._lease import BaseLease, to_lease_id
from ._records import record_from_json, write_from_json
from ._transaction import Operation, Rows


def get(key: Data) -> Operation:
    """Its result is a `Record`, or None."""
    return Operation(
        "get", {"key": to_json(key)}, lambda item: record_from_json(item) if item else None
    )


def scan(prefix: Data, *, limit: int) -> Operation:
    """Its result is `Rows`. With a limit of 0, it only counts."""
    return Operation("range", {"prefix": to_json(prefix), "limit": limit}, _rows)


def put(
    key: Data, value: Data, *, ttl: float | None = None, lease: BaseLease | int | None = None
) -> Operation:
    """Its result is a `WriteResult`."""
    members: Json = {"key": to_json(key), "value": to_json(value)}
    if ttl is not None:
        members["ttl"] = to_duration(ttl)
    if lease is not None:
        members["lease"] = str(to_lease_id(lease))
    return Operation("put", members, write_from_json)


def append(key: Data, suffix: Data) -> Operation:
    """Its result is a `WriteResult`."""
    return Operation("append", {"key": to_json(key), "value": to_json(suffix)}, write_from_json)


def increment(key: Data, by: int = 1) -> Operation:
    """Its result is the new number."""
    return Operation("increment", {"key": to_json(key), "by": by}, itemgetter("value"))


def expire(key: Data, ttl: float) -> Operation:
    """Its result is a `WriteResult`. An absent key fails the whole transaction."""
    return Operation("expire", {"key": to_json(key), "ttl": to_duration(ttl)}, write_from_json)


def persist(key: Data) -> Operation:
    """Its result is a `WriteResult`. An absent key fails the whole transaction."""
    return Operation("persist", {"key": to_json(key)}, write_from_json)


def delete(key: Data) -> Operation:
    """Its result is 1, or 0 if the key was absent."""
    return Operation("delete", {"key": to_json(key)}, itemgetter("deleted"))


def delete_prefix(prefix: Data) -> Operation:
    """Its result is the number of deleted keys, which can be at most 1,000."""
    return Operation("delete_range", {"prefix": to_json(prefix)}, itemgetter("deleted"))


def _rows(result: Json) -> Rows:
    records = tuple(map(record_from_json, result.get("items", ())))
    return Rows(records, result["count"], result.get("digest"))
