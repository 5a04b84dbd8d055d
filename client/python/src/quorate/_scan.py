"""Scans, page by page."""

from collections import deque
from collections.abc import AsyncIterator

import httpx

from ._encoding import Query
from ._records import Record, record_from_json
from ._request import Request
from ._transport import Transport

_PAGE_KEYS = 1000


class AsyncScan(AsyncIterator[Record]):
    """The records of a range as they were at `position`, in key order. For one task."""

    position: str
    """A watch that starts after it gets exactly the changes that this scan lacks."""

    def __init__(self, transport: Transport, query: Query, limit: int | None) -> None:
        if limit is not None and limit < 1:
            raise ValueError(f"limit must be at least 1, not {limit}")
        self._transport = transport
        self._query = query
        self._unfetched = limit
        self._records: deque[Record] = deque()
        self._page_token: str | None = None

    @classmethod
    async def open(cls, transport: Transport, query: Query, limit: int | None = None) -> AsyncScan:
        scan = cls(transport, query, limit)
        await scan._fetch()
        return scan

    async def __anext__(self) -> Record:
        while not self._records:
            if not self._page_token or self._unfetched == 0:
                raise StopAsyncIteration
            await self._fetch()
        return self._records.popleft()

    async def _fetch(self) -> None:
        limit = min(self._unfetched or _PAGE_KEYS, _PAGE_KEYS)
        query = {**self._query, "limit": limit, "page_token": self._page_token}
        self._records, self._page_token, self.position = await self._transport.call(
            Request("GET", "/v1/kv", query), _page
        )
        if self._unfetched is not None:
            self._unfetched -= len(self._records)


def _page(response: httpx.Response) -> tuple[deque[Record], str | None, str]:
    page = response.json()
    records = deque(map(record_from_json, page["items"]))
    return records, page.get("next_page_token"), page["position"]
