"""The rules that decide when to retry, and whether a write's outcome is known."""

import random

from ._errors import OutcomeUnknownError, QuorateError

_FIRST_DELAY_SECONDS = 0.05


def backoff(failures: int, max_seconds: float) -> float:
    """Doubles with each failure. The jitter keeps clients from retrying together."""
    return min(max_seconds, _FIRST_DELAY_SECONDS * (1 << min(failures, 20))) * random.uniform(
        0.5, 1
    )


def may_be_applied(error: QuorateError) -> bool:
    """Whether this attempt may have written. A proxy can fail after it forwarded the request."""
    unknown = ("outcome_unknown", "internal", "no_response", "invalid_response")
    return error.code in unknown or error.code.startswith("http_5")


def is_conclusive(error: QuorateError) -> bool:
    """Whether the error of a retry comes after deduplication, and so holds for all attempts."""
    return (
        error.status in (400, 404, 409, 410, 412, 413, 422)
        and error.code != "too_many_leases"
        and not error.code.startswith("http_")
    )


def unknown_outcome(last: QuorateError, idempotency_key: str | None) -> OutcomeUnknownError:
    error = OutcomeUnknownError(
        "outcome_unknown", f"the write may have been applied: {last.detail}"
    )
    error.idempotency_key = idempotency_key
    error.request_id = last.request_id
    return error
