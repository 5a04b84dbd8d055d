"""A cluster's gateways, and how to connect to each."""

import os
import ssl
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

import httpx

from ._errors import PermissionDeniedError, QuorateError
from ._proxies import proxy_for

# Each waiting thread needs one connection. With a cap, watches could starve the renewal of leases.
_LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=32)
_forbidden: list[set[str]] = []


class Gateways:
    """The gateway in use, and the settings of connections.

    Thread-safe without a lock, because a fork could copy a lock while it is held.
    """

    def __init__(self, urls: Sequence[str], ca: str | os.PathLike[str] | None) -> None:
        self._urls = list(dict.fromkeys(_validated(url) for url in urls))
        self.current = self._urls[0]
        self._closed = False
        self._ca = ca and os.path.abspath(ca)
        self._tls = self._new_tls()

    def __len__(self) -> int:
        return len(self._urls)

    def are_among(self, urls: Sequence[str]) -> bool:
        return set(self._urls) <= _valid(urls)

    def failed(self, url: str) -> None:
        """Changes to the next gateway, unless another call has already done so."""
        if self.current == url:
            self.current = self._urls[(self._urls.index(url) + 1) % len(self._urls)]

    def new_pool[Pool: (httpx.Client, httpx.AsyncClient)](self, kind: type[Pool], url: str) -> Pool:
        if not isinstance(self._tls, ssl.SSLContext):
            # gevent has replaced the class, and the old one can't wrap gevent's sockets.
            self._tls = self._new_tls()
        try:
            return kind(verify=self._tls, limits=_LIMITS, trust_env=False, proxy=proxy_for(url))
        except ImportError:
            reason = "a SOCKS proxy needs the package httpx[socks]"
        except ValueError, httpx.InvalidURL:
            reason = "its URL is invalid"  # The cause may quote a password.
        detail = f"can't use the proxy for {url}: {reason}; to bypass it, add the host to NO_PROXY"
        raise QuorateError("invalid_argument", detail)

    def close(self) -> None:
        self._closed = True

    def require_usable(self, url: str) -> None:
        if self._closed:
            raise QuorateError("closed", "the client was closed")
        if any(url in urls for urls in _forbidden):
            raise PermissionDeniedError(
                "permission_denied",
                f"a test can't use the cluster of QUORATE_URL ({url}); create the client in a test"
                " with the fixture quorate_tenant, or set quorate_isolation=session for pytest",
            )

    def _new_tls(self) -> ssl.SSLContext:
        # Loading the authorities takes time, which plain HTTP does not need.
        if any(url.startswith("https:") for url in self._urls):
            return ssl.create_default_context(cafile=self._ca)
        return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


@contextmanager
def forbidden(urls: Sequence[str]) -> Iterator[None]:
    """Keeps all clients of this process from these gateways, for the pytest plugin."""
    valid = _valid(urls)
    _forbidden.append(valid)
    try:
        yield
    finally:
        _forbidden.remove(valid)


def _valid(urls: Sequence[str]) -> set[str]:
    valid = set()
    for url in urls:
        with suppress(ValueError):  # No client can have an invalid URL.
            valid.add(_validated(url))
    return valid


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
