"""When a key was changed, and by whom."""

from dataclasses import dataclass
from datetime import datetime
from urllib.parse import unquote

import httpx

from ._encoding import Json


@dataclass(frozen=True, slots=True)
class Author:
    """Who made a change. `user` is None for the expiry of a TTL or a lease.

    `api_key` is the id of the key that the user sent, and `job` that of a revert or a restore.
    """

    user: str | None
    api_key: str | None = None
    job: int | None = None


def modification_from_json(item: Json) -> tuple[datetime | None, Author | None]:
    by = item.get("modified_by")
    author = None if by is None else Author(by.get("user"), by.get("api_key"), _id(by.get("job")))
    return _time(item.get("modified_at")), author


def modification_from_headers(headers: httpx.Headers) -> tuple[datetime | None, Author | None]:
    author = None
    if (user := headers.get("Quorate-Modified-By")) is not None:
        job = _id(headers.get("Quorate-Modified-By-Job"))
        author = Author(unquote(user), headers.get("Quorate-Modified-By-Api-Key"), job)
    return _time(headers.get("Quorate-Modified-At")), author


def _time(text: str | None) -> datetime | None:
    return None if text is None else datetime.fromisoformat(text)


def _id(text: str | None) -> int | None:
    return None if text is None else int(text)
