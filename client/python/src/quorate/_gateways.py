"""The connections to a cluster's gateways."""

import os
import ssl
from collections.abc import Sequence
from ipaddress import ip_address

import httpx

from ._errors import QuorateError

# Each waiting thread needs one connection. With a cap, watches could starve the renewal of leases.
_LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=32)


class Gateways:
    """The gateway in use, and a connection pool for each process.

    Thread-safe without a lock, because a fork could copy a lock while it is held.
    """

    def __init__(self, urls: Sequence[str], ca: str | os.PathLike[str] | None) -> None:
        self._urls = list(dict.fromkeys(_validated(url) for url in urls))
        # HTTP_PROXY must not divert the requests to a test server or a sidecar.
        self._direct = [url for url in self._urls if _is_loopback(httpx.URL(url).host)]
        self.current = self._urls[0]
        self._closed = False
        self._pools: dict[int, httpx.Client] = {}
        # Loading the authorities takes time, which plain HTTP does not need.
        self._tls = (
            ssl.create_default_context(cafile=ca)
            if any(url.startswith("https:") for url in self._urls)
            else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        )

    def __len__(self) -> int:
        return len(self._urls)

    def failed(self, url: str) -> None:
        """Changes to the next gateway, unless another call has already done so."""
        if self.current == url:
            self.current = self._urls[(self._urls.index(url) + 1) % len(self._urls)]

    def send(self, request: httpx.Request) -> httpx.Response:
        """Returns the response before its body is read."""
        self._require_open()
        pid = os.getpid()
        pool = self._pools.get(pid) or self._pools.setdefault(
            pid,
            httpx.Client(
                verify=self._tls,
                limits=_LIMITS,
                trust_env=self._direct != self._urls,
                mounts=dict.fromkeys(self._direct),
            ),
        )
        try:
            return pool.send(request, stream=True)
        except RuntimeError:
            self._require_open()  # Another thread may have closed the pool since the first check.
            raise

    def close(self) -> None:
        self._closed = True
        if pool := self._pools.get(os.getpid()):
            pool.close()

    def _require_open(self) -> None:
        if self._closed:
            raise QuorateError("closed", "the client was closed")


def _is_loopback(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _validated(text: str) -> str:
    """The error does not quote the text, which may contain a token."""
    invalid = ValueError(
        "invalid URL of a gateway: expected one such as https://quorate.example:8080,"
        " without credentials or a query"
    )
    try:
        url = httpx.URL(text.strip())
    except httpx.InvalidURL:
        raise invalid from None
    if (
        url.scheme not in ("http", "https")
        or not url.host
        or url.userinfo
        or {"?", "#"} & set(text)
    ):
        raise invalid
    return str(url).rstrip("/")
