"""A gateway that follows a script, its replies, and ways to wait."""

import asyncio
import functools
import json
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import quorate

PATIENCE = 60


def eventually(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


async def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline
        await asyncio.sleep(0.01)


async def other_tasks_end():
    while others := asyncio.all_tasks() - {asyncio.current_task()}:
        _, pending = await asyncio.wait(others, timeout=PATIENCE)
        assert not pending


def in_loop(test):
    return functools.wraps(test)(lambda **fixtures: asyncio.run(test(**fixtures)))


class OnLoop:
    """An `AsyncClient` on another thread's loop, so that one test serves both clients."""

    def __init__(self, *arguments, **options):
        self.client = quorate.AsyncClient(*arguments, **options)
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)

    def __getattr__(self, name):
        call = getattr(self.client, name)
        return lambda *args, **options: asyncio.run_coroutine_threadsafe(
            call(*args, **options), self.loop
        ).result()

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.close()
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()


class ScriptedGateway(ThreadingHTTPServer):
    """Serves each request with the next reply, and repeats the last one."""

    def __init__(self, replies, tls):
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.replies = replies
        self.requests = []
        threading.Thread(target=self.serve_forever, args=[0.01]).start()

    def client(self, timeout=PATIENCE):
        return quorate.Client(self.url, "token", timeout=timeout)

    def async_client(self):
        return quorate.AsyncClient(self.url, "token", timeout=PATIENCE)

    def server_close(self):
        self.shutdown()
        super().server_close()


class Handler(BaseHTTPRequestHandler):
    def serve(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        replies, requests = self.server.replies, self.server.requests
        requests.append(self)
        with suppress(OSError):  # The client has given up.
            replies[min(len(requests), len(replies)) - 1](self)

    do_GET = do_PUT = do_POST = do_DELETE = do_CONNECT = serve  # noqa: N815


def reply(body, status=200):
    def send(request):
        request.send_response_only(status)
        request.end_headers()
        request.wfile.write((body if isinstance(body, str) else json.dumps(body)).encode())

    return send


def problem(status, code, **members):
    return reply({"code": code, "detail": "as scripted", **members}, status)


def drop(request):
    """Closes the connection without a response."""


def silence(request):
    request.rfile.read()


def stream(*steps):
    """Sends each text, and calls each function."""

    def send(request):
        reply("")(request)
        for step in steps:
            if isinstance(step, str):
                request.wfile.write(step.encode())
            else:
                step(request)

    return send


def event(name, position, **data):
    return f"id: {position}\nevent: {name}\ndata: {json.dumps(data)}\n\n"


def progress(position, state="current", data_id="first"):
    return event("progress", position, state=state, data_id=data_id)


def change(position, key):
    return event("change", position, changes=[{"type": "put", **item(key)}])


def page(position, *keys, **members):
    return reply({"items": [item(key) for key in keys], "position": position, **members})


def item(key):
    return {"key": key, "value": "v", "mod_revision": 1, "create_revision": 1, "version": 1}
