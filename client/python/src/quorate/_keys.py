"""The calls that read and write keys."""

from collections.abc import Iterable
from functools import partial

import httpx

from ._encoding import Data, Query, to_bytes, to_duration, to_path
from ._errors import QuorateError
from ._lease import BaseLease, to_lease_id
from ._records import (
    Expiry,
    Leader,
    Record,
    Version,
    WriteResult,
    expiry_from_response,
    leader_from_response,
    record_from_response,
    version_from_json,
    write_from_response,
)
from ._request import Request, once
from ._scan import AsyncScan
from ._transaction import Comparison, Operation, TransactionResult, commit
from ._transport import Transport

_PAGE_VERSIONS = 100


class Keys:
    """The part of a client that keeps no state."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport

    async def get(
        self, key: Data, *, revision: int | None = None, stale: bool = False
    ) -> Record | None:
        """Reads a key, or returns None. A `stale` read can miss recent writes."""
        query: Query = {"revision": revision, "consistency": "stale" if stale else None}
        decode = partial(record_from_response, to_bytes(key))
        try:
            return await self._transport.call(Request("GET", _path(key), query), decode)
        except QuorateError as error:
            if error.code != "not_found":
                raise
            return None

    async def put(
        self,
        key: Data,
        value: Data,
        *,
        ttl: float | None = None,
        lease: BaseLease | int | None = None,
        if_revision: int | None = None,
        if_absent: bool = False,
        if_exists: bool = False,
        idempotency_key: str | None = None,
    ) -> WriteResult:
        """Writes a key, or raises `PreconditionFailedError` if the condition does not hold.

        `if_revision` is the key's expected `mod_revision`, or 0 if the key must be absent.
        """
        query: Query = {
            "ttl": to_duration(ttl),
            "lease": None if lease is None else to_lease_id(lease),
        }
        headers = _condition(if_revision, if_absent, if_exists)
        request = Request("PUT", _path(key), query, to_bytes(value), headers, once(idempotency_key))
        return await self._transport.call(request, write_from_response)

    async def delete(
        self, key: Data, *, if_revision: int | None = None, idempotency_key: str | None = None
    ) -> bool:
        """Deletes a key, and returns whether it existed."""
        request = Request(
            "DELETE",
            _path(key),
            headers=_condition(if_revision),
            idempotency_key=once(idempotency_key),
        )
        try:
            return await self._transport.call(request, lambda _: True)
        except QuorateError as error:
            if error.code != "not_found":
                raise
            return False

    async def delete_prefix(self, prefix: Data, *, idempotency_key: str | None = None) -> int:
        """Deletes all keys with a prefix or none, and returns their number."""
        if not prefix:
            raise ValueError("the prefix is empty, which would delete all keys")
        query = {"prefix": prefix, "confirm": prefix}
        request = Request("DELETE", "/v1/kv", query, idempotency_key=once(idempotency_key))
        return await self._transport.call(request, lambda response: int(response.json()["deleted"]))

    async def increment(self, key: Data, by: int = 1, *, idempotency_key: str | None = None) -> int:
        """Adds to a decimal integer, and returns the sum. An absent key counts as 0."""
        query: Query = {"op": "increment", "by": by}
        request = Request("POST", _path(key), query, idempotency_key=once(idempotency_key))
        return await self._transport.call(request, lambda response: int(response.content))

    async def append(
        self, key: Data, suffix: Data, *, idempotency_key: str | None = None
    ) -> WriteResult:
        """Appends to a value, up to 1 MiB. An absent key counts as empty."""
        request = Request(
            "POST",
            _path(key),
            {"op": "append"},
            to_bytes(suffix),
            idempotency_key=once(idempotency_key),
        )
        return await self._transport.call(request, write_from_response)

    async def expire(
        self,
        key: Data,
        ttl: float,
        *,
        if_revision: int | None = None,
        idempotency_key: str | None = None,
    ) -> WriteResult:
        """Sets a key's TTL in seconds from now, and keeps its value and its lease.

        An absent key raises a `QuorateError` with the code `not_found`.
        """
        query: Query = {"op": "expire", "ttl": to_duration(ttl)}
        return await self._change_ttl(key, query, if_revision, idempotency_key)

    async def persist(
        self, key: Data, *, if_revision: int | None = None, idempotency_key: str | None = None
    ) -> WriteResult:
        """Removes a key's TTL, by the rules of `expire`. The key still expires with its lease."""
        return await self._change_ttl(key, {"op": "persist"}, if_revision, idempotency_key)

    async def _change_ttl(
        self, key: Data, query: Query, if_revision: int | None, idempotency_key: str | None
    ) -> WriteResult:
        request = Request(
            "POST",
            _path(key),
            query,
            headers=_condition(if_revision),
            idempotency_key=once(idempotency_key),
        )
        return await self._transport.call(request, write_from_response)

    async def ttl(self, key: Data) -> Expiry | None:
        """Reads when a key expires, without its value. Returns None if the key is absent."""
        request = Request("GET", _path(key), {"keys_only": True})
        try:
            return await self._transport.call(request, expiry_from_response)
        except QuorateError as error:
            if error.code != "not_found":
                raise
            return None

    async def history(self, key: Data, *, limit: int = 100) -> list[Version]:
        """Lists at most `limit` versions and deletions of a key, newest first."""
        if limit < 1:
            raise ValueError(f"limit must be at least 1, not {limit}")
        versions: list[Version] = []
        token = None
        while len(versions) < limit:
            size = min(limit - len(versions), _PAGE_VERSIONS)
            request = Request(
                "GET", "/v1/history", {"key": key, "limit": size, "page_token": token}
            )
            page, token = await self._transport.call(request, _history_page)
            versions += page
            if not token:
                break
        return versions

    async def leader(self, name: str) -> Leader | None:
        """Returns the leader of an election, or None if it has no candidate."""
        request = Request("GET", "/v1/elections/" + to_path(name))
        return await self._transport.call(request, leader_from_response)

    async def scan(
        self,
        prefix: Data = "",
        *,
        start: Data | None = None,
        end: Data | None = None,
        limit: int | None = None,
        reverse: bool = False,
        keys_only: bool = False,
        snapshot: bool = False,
    ) -> AsyncScan:
        """Lists the keys with a prefix, or those from `start` (inclusive) to `end` (exclusive).

        Several groups are read at the same instant; `snapshot` requests that explicitly.
        """
        query: Query = {
            "prefix": prefix or None,
            "start": start,
            "end": end,
            "reverse": reverse,
            "keys_only": keys_only,
            "consistency": "snapshot" if snapshot else None,
        }
        return await AsyncScan.open(self._transport, query, limit)

    async def transaction(
        self,
        *,
        when: Iterable[Comparison] = (),
        then: Iterable[Operation] = (),
        otherwise: Iterable[Operation] = (),
        idempotency_key: str | None = None,
    ) -> TransactionResult:
        """Atomically runs `then` if all comparisons hold, or else `otherwise`."""
        return await commit(
            self._transport, list(when), list(then), list(otherwise), idempotency_key
        )


def _path(key: Data) -> str:
    return "/v1/kv/" + to_path(key)


def _history_page(response: httpx.Response) -> tuple[list[Version], str | None]:
    page = response.json()
    return [version_from_json(item) for item in page["items"]], page.get("next_page_token")


def _condition(revision: int | None, absent: bool = False, exists: bool = False) -> dict[str, str]:
    if (revision is not None) + absent + exists > 1:
        raise ValueError("give only one of if_revision, if_absent and if_exists")
    if absent or revision == 0:
        return {"If-None-Match": "*"}
    if exists:
        return {"If-Match": "*"}
    return {} if revision is None else {"If-Match": f'"{revision:d}"'}
