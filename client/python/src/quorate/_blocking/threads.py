"""Starts the library's threads, with or without gevent."""

import _thread
import threading
from collections.abc import Callable


def start_thread(target: Callable[[], object], name: str) -> None:
    if is_from_gevent(_thread.start_new_thread):
        # A fork copies gevent's threads, and a copied `Thread` prints a KeyError when it ends.
        _thread.start_new_thread(target, ())
    else:
        threading.Thread(target=target, name=name, daemon=True).start()


def is_from_gevent(function: Callable[..., object]) -> bool:
    return function.__module__.startswith("gevent")
