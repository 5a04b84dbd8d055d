"""The entry point of the library."""

import math
import os
from collections.abc import Callable, Sequence
from weakref import WeakValueDictionary

from ._draft import Selection
from ._encoding import Data, Query, require_seconds, to_bytes
from ._gateways import Gateways
from ._keys import Keys
from ._lease import Lease
from ._live_map import LiveMap
from ._lock import Lock
from ._renewal import Renewal
from ._resource import R, Resource
from ._stream import Stream
from ._transport import Transport
from ._watch import Watch


class Client(Keys, Resource):
    """A client of one tenant. It is thread-safe, and stays usable after a fork.

    Args:
        url: A gateway, or several as a list or separated by commas. The default is QUORATE_URL.
        token: An API key, an access token, or a function that returns the current one. The
            default is QUORATE_TOKEN.
        ca: A PEM file of trusted authorities. The default is QUORATE_CA, or the system's.
        timeout: The seconds that a call may take, including its retries.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        token: str | Callable[[], str] | None = None,
        *,
        ca: str | os.PathLike[str] | None = None,
        timeout: float = 10,
    ) -> None:
        urls = os.environ.get("QUORATE_URL", "") if url is None else url
        secret = os.environ.get("QUORATE_TOKEN", "") if token is None else token
        if not urls:
            raise ValueError("no gateway: pass url, or set QUORATE_URL")
        if not secret:
            raise ValueError("no token: pass token, or set QUORATE_TOKEN")
        if not (isinstance(secret, str) or callable(secret)):
            raise TypeError(f"token must be a str or a function, not {type(secret).__name__}")
        require_seconds("timeout", timeout)
        if not 0 < timeout < math.inf:
            raise ValueError(f"timeout must be a positive number of seconds, not {timeout}")
        gateways = Gateways(
            urls.split(",") if isinstance(urls, str) else urls,
            ca or os.environ.get("QUORATE_CA") or None,
        )
        super().__init__(
            Transport(gateways, lambda: secret if isinstance(secret, str) else secret(), timeout)
        )
        # A running live map or renewal stays here, because its thread refers to it.
        self._resources: WeakValueDictionary[int, Resource] = WeakValueDictionary()

    def watch(
        self,
        prefix: Data = "",
        *,
        key: Data | None = None,
        start: Data | None = None,
        end: Data | None = None,
        after: str | None = None,
        previous: bool = False,
        atomic: bool = False,
    ) -> Watch:
        """Watches a prefix, a key or a range, from now or `after` a scan's or event's position.

        With `previous`, changes have the key's earlier record. With `atomic`, a transaction over
        several groups is one event.
        """
        query: Query = {
            "prefix": prefix or None,
            "key": key,
            "start": start,
            "end": end,
            "previous": previous,
            "atomic": atomic,
        }
        return self._own(Watch(Stream(self._transport, query, after)))

    def live_map(
        self, prefix: Data, *, max_keys: int = 100_000, max_bytes: int = 64 << 20
    ) -> LiveMap:
        """Loads the keys with a prefix into memory, and keeps them current."""
        return self._own(LiveMap(self._transport, Selection(to_bytes(prefix), max_keys, max_bytes)))

    def lease(self, ttl: float = 15) -> Lease:
        """Grants and renews a lease. If this process dies, it expires after `ttl` seconds."""
        return Lease(self._own(Renewal(self._transport, ttl)))

    def lock(self, name: str, *, ttl: float = 15, wait: float | None = None) -> Lock:
        """Acquires a lock, or raises `LockHeldError` after `wait` seconds. It is not reentrant."""
        if wait is not None:
            require_seconds("wait", wait)
        renewal = self._own(Renewal(self._transport, ttl, scope=b"locks/{%b}/" % to_bytes(name)))
        return Lock(self._transport, renewal, name, wait)

    def close(self) -> None:
        """Closes the client's watches, live maps, leases, locks and connections."""
        for reference in self._resources.valuerefs():
            if (resource := reference()) is not None:
                resource.close()
        self._transport.gateways.close()

    def _own(self, resource: R) -> R:
        self._resources[id(resource)] = resource
        return resource
