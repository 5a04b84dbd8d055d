"""Selects a gateway's proxy from the environment.

httpx would prepare all proxies and exemptions, and fail on one that is meant for other hosts.
"""

from ipaddress import ip_address, ip_network
from urllib.parse import urlsplit
from urllib.request import getproxies

import httpx


def proxy_for(gateway: str) -> str | None:
    url = httpx.URL(gateway)
    # HTTP_PROXY must not divert the requests to a test server or a sidecar.
    if _is_loopback(url.host):
        return None
    proxies = getproxies()
    proxy = proxies.get(url.scheme) or proxies.get("all")
    exemptions = proxies.get("no", "").lower().replace(",", " ").split()
    if not proxy or any(_in_range(url.host, e) or _matches(url, e) for e in exemptions):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"


def _in_range(host: str, entry: str) -> bool:
    try:
        return ip_address(host) in ip_network(entry, strict=False)
    except ValueError:
        return False


def _matches(url: httpx.URL, entry: str) -> bool:
    try:
        pattern = urlsplit(entry if "://" in entry else f"all://{entry}")
        port = pattern.port
    except ValueError:
        return False  # The entry is an IPv6 range, or has the syntax of another program.
    default_port = 443 if url.scheme == "https" else 80
    if pattern.scheme not in ("all", url.scheme) or port not in (None, url.port or default_port):
        return False
    if pattern.hostname == "*" or entry.endswith("://"):
        return True
    domain = (pattern.hostname or "").removeprefix("*")
    return bool(domain) and (url.host == domain or url.host.endswith("." + domain.lstrip(".")))


def _is_loopback(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
