"""Exchanges an issuer's token, such as that of a pod's service account, for access tokens."""

import base64
import json
import logging
import math
import os
import time
from dataclasses import dataclass, field, replace

import httpx

from ._clock import now
from ._errors import AuthenticationError, PermissionDeniedError, QuorateError, UnavailableError
from ._request import Request, to_header
from ._runtime import Flag
from ._transport import Transport

_logger = logging.getLogger("quorate")
_GRANT_TYPE = "urn:ietf:params:oauth:grant-type:token-exchange"
_MAX_TOKEN_BYTES = 64 << 10
_RETRY_SECONDS = 5
_CLOCK_SKEW_SECONDS = 120


@dataclass
class _AccessToken:
    text: str = field(repr=False)
    refresh_at: float
    expires_at: float


class TokenExchange:
    """The current access token. A call in the last third of its life starts a background refresh.

    Thread-safe without a lock, because a fork could copy a lock while it is held.
    """

    def __init__(self, path: str, tenant: str) -> None:
        self._path = path
        self._tenant = tenant
        self._current = _AccessToken("", -math.inf, -math.inf)
        self._in_flight_by_pid: dict[int, Flag] = {}

    async def token(self, transport: Transport, deadline: float) -> str:
        pid = os.getpid()
        while now() >= (current := self._current).expires_at:
            left = deadline - time.monotonic()
            if left <= 0:
                raise UnavailableError("unavailable", "the token exchange did not finish in time")
            done = transport.runtime.flag()
            if (other := self._in_flight_by_pid.setdefault(pid, done)) is not done:
                await other.wait(left)
                continue
            try:
                if self._current is current:  # Another thread may have just finished an exchange.
                    return await self._exchange(
                        replace(transport, timeout=min(left, transport.timeout))
                    )
            finally:
                del self._in_flight_by_pid[pid]
                done.set()
        if now() >= current.refresh_at:
            self._start_refresh(transport, current)
        return current.text

    def invalidate(self, token: str) -> bool:
        if (current := self._current).text == token:
            current.expires_at = -math.inf
        return True

    def _start_refresh(self, transport: Transport, current: _AccessToken) -> None:
        current.refresh_at = now() + transport.timeout
        refresh = self._refresh(transport, current)
        try:
            transport.runtime.spawn(refresh, "quorate-token")
        except RuntimeError as error:  # No thread can start while the interpreter exits.
            refresh.close()
            _logger.debug("refresh of the access token not started error=%s", error)

    async def _refresh(self, transport: Transport, current: _AccessToken) -> None:
        try:
            await self._exchange(transport)
        except QuorateError as error:
            current.refresh_at = now() + _RETRY_SECONDS
            if error.code != "closed":
                _logger.warning("access token not refreshed, keeping it error=%s", error)

    async def _exchange(self, transport: Transport) -> str:
        subject = self._read()
        body = {"grant_type": _GRANT_TYPE, "tenant": self._tenant, "subject_token": subject}
        request = Request("POST", "/v1/auth/token", body=body, is_harmless=True)
        sent = now()
        try:
            text, seconds = await replace(transport, credentials=None).call(request, _issued)
        except QuorateError as error:
            if error.code == "closed" or isinstance(error, PermissionDeniedError):
                raise
            # A code such as `not_found` or `no_response` would count as the result of the call.
            detail = f"can't exchange the token in {self._path} for tenant {self._tenant}: {error}"
            if isinstance(error, UnavailableError) or (error.status or 0) >= 500:
                raise UnavailableError("unavailable", detail) from error
            if _has_expired(subject):
                raise self._unusable_file(f"{detail}; the token may have expired") from error
            raise AuthenticationError("unauthenticated", detail) from error
        self._current = _AccessToken(text, sent + seconds * 2 / 3, sent + seconds)
        return text

    def _read(self) -> str:
        try:
            with open(self._path, "rb") as file:
                content = file.read(_MAX_TOKEN_BYTES + 1)
            if len(content) > _MAX_TOKEN_BYTES:
                raise ValueError(f"the file exceeds {_MAX_TOKEN_BYTES} bytes")
            if not content.strip():
                raise ValueError("the file is empty")
            return to_header("token", content.decode(errors="replace").strip())
        except (OSError, ValueError) as cause:
            detail = f"can't read the issuer's token from {self._path}: {cause}"
            raise self._unusable_file(detail) from cause

    def _unusable_file(self, detail: str) -> QuorateError:
        """If the file has worked, its rotation may be late, which a watch must outlast."""
        if self._current.text:
            return UnavailableError("unavailable", detail)
        return AuthenticationError("unauthenticated", detail)


def _has_expired(jwt: str) -> bool:
    try:
        claims = json.loads(base64.urlsafe_b64decode(jwt.split(".")[1] + "=="))
        return bool(claims["exp"] < time.time() + _CLOCK_SKEW_SECONDS)
    except ValueError, LookupError, TypeError:
        return False  # It is no JWT, so the gateway had another reason to reject it.


def _issued(response: httpx.Response) -> tuple[str, int]:
    issued = response.json()
    return to_header("token", issued["access_token"]), int(issued["expires_in"])
