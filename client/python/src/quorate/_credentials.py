"""Selects a client's credentials from its arguments and the environment."""

import os
from collections.abc import Callable

from ._errors import AuthenticationError
from ._request import to_header
from ._token_exchange import TokenExchange
from ._transport import Credentials, Transport


def select_credentials(
    token: str | Callable[[], str] | None,
    issuer_token_file: str | os.PathLike[str] | None,
    tenant: str | None,
) -> Credentials:
    if token is not None and issuer_token_file is not None:
        raise ValueError("give only one of token and issuer_token_file")
    if token is None and issuer_token_file is None:
        token = os.environ.get("QUORATE_TOKEN")
        issuer_token_file = os.environ.get("QUORATE_ISSUER_TOKEN_FILE")
    if token:
        return _GivenToken(token)
    if issuer_token_file:
        tenant = tenant or os.environ.get("QUORATE_TENANT") or "default"
        return TokenExchange(os.path.abspath(issuer_token_file), tenant)
    raise ValueError("no token: pass token, or set QUORATE_TOKEN or QUORATE_ISSUER_TOKEN_FILE")


class _GivenToken:
    def __init__(self, token: str | Callable[[], str]) -> None:
        if not (isinstance(token, str) or callable(token)):
            raise TypeError(f"token must be a str or a function, not {type(token).__name__}")
        self._token = token

    async def token(self, transport: Transport, deadline: float) -> str:
        try:
            token = self._token if isinstance(self._token, str) else self._token()
            return to_header("token", token.strip())
        except Exception as cause:
            # The application's function can fail between two attempts, or on a library's thread.
            raise AuthenticationError("unauthenticated", f"no usable token: {cause}") from cause

    def invalidate(self, token: str) -> bool:
        return False
