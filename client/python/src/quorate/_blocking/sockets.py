"""Keeps a forked child off its parent's connections.

A fork copies gevent's threads. In the child, they would read bytes that are meant for the parent.
"""

import os
import socket
import weakref
from collections.abc import Callable
from typing import Any

import httpx

_open: weakref.WeakSet[socket.socket] = weakref.WeakSet()


def tracer() -> Callable[[str, dict[str, Any]], None]:
    """Returns httpx's `trace` extension for one request, which records each new socket."""
    pid = os.getpid()

    def trace(event: str, details: dict[str, Any]) -> None:
        if event.endswith(("connect_tcp.complete", "start_tls.complete")):
            stream = details["return_value"]
            if os.getpid() != pid:
                stream.close()
                raise httpx.ReadError("the connection belongs to the parent process")
            _open.add(stream.get_extra_info("socket"))

    return trace


def _disconnect_inherited() -> None:
    # Closing a descriptor would free its number, which the socket's object still uses.
    for inherited in list(_open):
        if inherited.fileno() >= 0:
            with socket.socket() as unconnected:
                os.dup2(unconnected.fileno(), inherited.fileno(), inheritable=False)
    _open.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_disconnect_inherited)
