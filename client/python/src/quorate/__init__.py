"""A client of the Quorate key-value store. The guide is docs/using/PYTHON.md."""

import pkgutil

from . import compare, op
from ._client import Client
from ._draft import Difference, Update
from ._errors import (
    AuthenticationError,
    CompactedError,
    LeaseLostError,
    LockHeldError,
    OutcomeUnknownError,
    PermissionDeniedError,
    PreconditionFailedError,
    QuorateError,
    UnavailableError,
)
from ._lease import Lease
from ._live_map import LiveMap
from ._lock import Lock
from ._records import Change, Expiry, Record, WatchEvent, WriteResult
from ._scan import Scan
from ._transaction import Comparison, Operation, Rows, TransactionResult
from ._watch import Watch

# The stubs that protoc generates for gRPC are in quorate.v1, in another directory.
__path__ = pkgutil.extend_path(__path__, __name__)

__all__ = [
    "AuthenticationError",
    "Change",
    "Client",
    "CompactedError",
    "Comparison",
    "Difference",
    "Expiry",
    "Lease",
    "LeaseLostError",
    "LiveMap",
    "Lock",
    "LockHeldError",
    "Operation",
    "OutcomeUnknownError",
    "PermissionDeniedError",
    "PreconditionFailedError",
    "QuorateError",
    "Record",
    "Rows",
    "Scan",
    "TransactionResult",
    "UnavailableError",
    "Update",
    "Watch",
    "WatchEvent",
    "WriteResult",
    "compare",
    "op",
]
