"""The API's encodings of bytes and durations in URLs and JSON."""

import base64
import math
from collections.abc import Mapping
from numbers import Real
from typing import Any
from urllib.parse import quote

type Data = str | bytes
type Json = dict[str, Any]
type Query = Mapping[str, Data | int | None]


def to_bytes(data: Data) -> bytes:
    if isinstance(data, str):
        return data.encode(errors="surrogateescape")
    if isinstance(data, bytes):
        return data
    raise TypeError(f"a key or value must be str or bytes, not {type(data).__name__}")


def to_json(data: Data) -> str | Json:
    raw = to_bytes(data)
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return {"base64": base64.b64encode(raw).decode()}


def from_json(data: str | Json) -> bytes:
    return data.encode() if isinstance(data, str) else base64.b64decode(data["base64"])


def to_path(key: Data) -> str:
    """Encodes a key so that normalizing the path does not change `a//b` or `a/../b`."""
    raw = to_bytes(key)
    if not raw:
        raise ValueError("a key or name can't be empty")
    if {b"", b".", b".."}.isdisjoint(raw.split(b"/")):
        return quote(raw)
    return quote(raw, safe="").replace(".", "%2E")


def to_query(parameters: Query) -> str:
    """Omits None and False. Unlike a form encoder, it never writes `+` for a space."""
    query = "&".join(
        f"{name}={str(value).lower() if isinstance(value, int) else quote(to_bytes(value), '')}"
        for name, value in parameters.items()
        if value is not None and value is not False
    )
    return f"?{query}" if query else ""


def require_seconds(name: str, seconds: object) -> None:
    if not isinstance(seconds, Real):
        raise TypeError(
            f"{name} must be a number of seconds, such as 300 or a timedelta's total_seconds(),"
            f" not {type(seconds).__name__}"
        )


def to_duration(seconds: float | None, name: str = "ttl") -> str | None:
    if seconds is None:
        return None
    require_seconds(name, seconds)
    if not math.isfinite(seconds):
        raise ValueError(f"{name} must be finite, not {seconds}")
    return f"{math.ceil(seconds * 1000)}ms"
