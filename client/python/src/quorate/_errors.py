"""The library's exceptions, and their mapping from the API's errors."""

from collections.abc import Iterator
from contextlib import contextmanager

from ._encoding import Json


class QuorateError(Exception):
    """A failed call. Programs should use the subclass or `code`, and not the text."""

    outcome_unknown = False
    """Whether the write may have been applied in spite of this error."""
    status: int | None = None
    field: str | None = None
    request_id: str | None = None

    def __init__(self, code: str, detail: str) -> None:
        super().__init__(code, detail)
        self.code = code
        self.detail = detail

    def __str__(self) -> str:
        return f"{self.code}: {self.detail}"


class OutcomeUnknownError(QuorateError):
    """The write may have been applied. A repetition with `idempotency_key` applies it once."""

    outcome_unknown = True
    idempotency_key: str | None = None


class UnavailableError(QuorateError):
    """The request was not applied, and can succeed later."""


class AuthenticationError(QuorateError):
    """The token is wrong, expired or revoked."""


class PermissionDeniedError(QuorateError):
    """The user lacks the right, or the tenant is suspended."""


class PreconditionFailedError(QuorateError):
    """The condition of a write did not hold. `current_revision` is 0 for an absent key."""

    current_revision = 0


class CompactedError(QuorateError):
    """The revision or position has left the history."""


class LockHeldError(QuorateError):
    """Another client still held the lock at the end of the wait."""


class NotElectedError(LockHeldError):
    """Another candidate still led at the end of the wait."""


class LeaseLostError(QuorateError):
    """The lease has ended or may have ended, and with it its keys and locks."""


_BY_CODE: dict[str, type[QuorateError]] = {
    "unauthenticated": AuthenticationError,
    "token_expired": AuthenticationError,
    "permission_denied": PermissionDeniedError,
    "precondition_failed": PreconditionFailedError,
    "revision_compacted": CompactedError,
    "lock_held": LockHeldError,
    "not_elected": NotElectedError,
    "not_a_candidate": LeaseLostError,
    "lease_not_found": LeaseLostError,
    "shard_lost": QuorateError,
    "cluster_replaced": QuorateError,
    "revision_in_future": QuorateError,
    "resume_token_invalid": QuorateError,
}
_BY_STATUS: dict[int, type[QuorateError]] = {
    401: AuthenticationError,
    403: PermissionDeniedError,
    **dict.fromkeys((429, 502, 503, 504), UnavailableError),
}


def from_problem(problem: Json, status: int) -> QuorateError:
    """Maps the error of one attempt. A proxy's response gets a code such as `http_502`."""
    code = str(problem.get("code", f"http_{status}"))
    kind = _BY_CODE.get(code) or _BY_STATUS.get(status, QuorateError)
    detail = str(problem.get("detail", f"the server returned HTTP {status}"))
    # Only its text distinguishes this error from that of an absent key.
    if (code, detail) == ("not_found", "there is no such route"):
        code, detail = "http_404", f"{detail}; check the gateway's URL, which must not end in /v1"
    error = kind(code, detail)
    error.status = status
    error.field = problem.get("field")
    error.request_id = problem.get("request_id")
    if isinstance(error, PreconditionFailedError):
        error.current_revision = problem.get("current_revision", 0)
    return error


@contextmanager
def decoding() -> Iterator[None]:
    """Turns the failure to decode a response into a typed error."""
    try:
        yield
    except (ValueError, LookupError, TypeError, AttributeError) as cause:
        # The repr of a UnicodeDecodeError has the whole input, which can contain secret values.
        reason = f"{type(cause).__name__}: {cause}"
        detail = f"can't read the response; check that the URL is that of a gateway: {reason}"
        raise QuorateError("invalid_response", detail) from cause
