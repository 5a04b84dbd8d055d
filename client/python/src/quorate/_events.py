"""Parses the server-sent events of a watch."""

import json
from collections import deque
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


class Parser:
    """The events of one connection. A gateway sends each event's data as one line."""

    def __init__(self) -> None:
        self._partial_line = bytearray()
        self._lines: deque[bytearray] = deque()
        self._fields: dict[str, str] = {}

    def feed(self, chunk: bytes) -> None:
        *ends, rest = chunk.split(b"\n")
        for end in ends:
            self._lines.append(self._partial_line + end)
            self._partial_line.clear()
        self._partial_line += rest

    def next(self) -> Event | None:
        """Returns the next complete event, or None if that needs another chunk."""
        with decoding():
            while self._lines:
                line = self._lines.popleft().decode().removesuffix("\r")
                name, _, value = line.partition(":")
                if name in ("event", "id", "data"):
                    self._fields[name] = value.removeprefix(" ")
                elif not line and "data" in self._fields:
                    fields, self._fields = self._fields, {}
                    data = json.loads(fields["data"])
                    changes = tuple(map(change_from_json, data.get("changes", ())))
                    return Event(fields.get("event", ""), fields.get("id", ""), data, changes)
            if len(self._partial_line) > _MAX_LINE_BYTES:
                raise ValueError(f"an event exceeds {_MAX_LINE_BYTES} bytes")
        return None
