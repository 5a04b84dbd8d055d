"""Selects a client's credentials from its arguments and the environment."""

import os
import time
from collections.abc import Callable
from dataclasses import replace

from ._errors import AuthenticationError, PermissionDeniedError, UnavailableError
from ._gateways import Gateways
from ._request import Request, to_header
from ._token_exchange import TokenExchange
from ._transport import Credentials, Transport

_WHOAMI = Request("GET", "/v1/auth/whoami")


def select_credentials(
    token: str | Callable[[], str] | None,
    issuer_token_file: str | os.PathLike[str] | None,
    tenant: str | None,
    gateways: Gateways,
) -> Credentials:
    if token is not None and issuer_token_file is not None:
        raise ValueError("give only one of token and issuer_token_file")
    if tenant == "":
        raise ValueError("the tenant is empty")
    if tenant is None and token is None:
        tenant = _selector("QUORATE_TENANT")
    if token is None and issuer_token_file is None:
        token = _selector("QUORATE_TOKEN")
        issuer_token_file = None if token else _selector("QUORATE_ISSUER_TOKEN_FILE")
        urls = os.environ.get("QUORATE_URL")
        if (token or issuer_token_file) and urls and not gateways.are_among(urls.split(",")):
            raise ValueError(
                "the token in the environment is for QUORATE_URL; pass a token for another url"
            )
    if token:
        return _GivenToken(token, tenant)
    if issuer_token_file:
        return TokenExchange(os.path.abspath(issuer_token_file), tenant or "default")
    raise ValueError("no token: pass token, or set QUORATE_TOKEN or QUORATE_ISSUER_TOKEN_FILE")


def _selector(name: str) -> str | None:
    """An empty variable comes from a script whose own file or variable is missing."""
    if (value := os.environ.get(name)) == "":
        raise ValueError(f"{name} is empty; set it, or unset it")
    return value


class _GivenToken:
    def __init__(self, token: str | Callable[[], str], tenant: str | None = None) -> None:
        if not (isinstance(token, str) or callable(token)):
            raise TypeError(f"token must be a str or a function, not {type(token).__name__}")
        self._token = token
        self._tenant = tenant
        self._checked: str | None = None

    async def token(self, transport: Transport, deadline: float) -> str:
        token = self._read()
        if self._tenant and token != self._checked:
            # A token selects its tenant, and an API key does not show that name.
            unchecked = replace(
                transport, credentials=_GivenToken(token), timeout=deadline - time.monotonic()
            )
            try:
                actual = await unchecked.call(_WHOAMI, lambda reply: reply.json()["tenant"])
            except UnavailableError as error:
                # A code such as `no_response` would count as the result of the call.
                detail = f"can't check the token's tenant: {error}"
                raise UnavailableError("unavailable", detail) from error
            if actual != self._tenant:
                detail = f"the token is for tenant {actual}, not for {self._tenant}"
                raise PermissionDeniedError("permission_denied", detail)
            self._checked = token
        return token

    def _read(self) -> str:
        try:
            token = self._token if isinstance(self._token, str) else self._token()
            return to_header("token", token.strip())
        except Exception as cause:
            # The application's function can fail between two attempts, or on a library's thread.
            raise AuthenticationError("unauthenticated", f"no usable token: {cause}") from cause

    def invalidate(self, token: str) -> bool:
        return False
