"""Parses the server-sent events of a watch."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from ._encoding import Json
from ._errors import decoding
from ._records import Change, change_from_json

_MAX_LINE_BYTES = 128 << 20


@dataclass(frozen=True)
class Event:
    name: str
    position: str
    data: Json
    changes: tuple[Change, ...]


def parse(chunks: Iterable[bytes]) -> Iterator[Event]:
    """Yields only complete events. A gateway sends each event's data as one line."""
    fields: dict[str, str] = {}
    with decoding():
        for line in _lines(chunks):
            name, _, value = line.partition(":")
            if name in ("event", "id", "data"):
                fields[name] = value.removeprefix(" ")
            elif not line and "data" in fields:
                data = json.loads(fields["data"])
                changes = tuple(map(change_from_json, data.get("changes", ())))
                yield Event(fields.get("event", ""), fields.get("id", ""), data, changes)
                fields = {}


def _lines(chunks: Iterable[bytes]) -> Iterator[str]:
    pending = bytearray()
    for chunk in chunks:
        *ends, rest = chunk.split(b"\n")
        for end in ends:
            yield (pending + end).decode().removesuffix("\r")
            pending.clear()
        pending += rest
        if len(pending) > _MAX_LINE_BYTES:
            raise ValueError(f"an event exceeds {_MAX_LINE_BYTES} bytes")
