"""A client of the Quorate key-value store. The guide is docs/using/PYTHON.md."""

import pkgutil

from . import compare, op
from ._asyncio.client import AsyncClient
from ._asyncio.lease import AsyncLeadership, AsyncLease, AsyncLock
from ._asyncio.live_map import AsyncLiveMap
from ._asyncio.watch import AsyncWatch
from ._authors import Author
from ._blocking.client import Client
from ._blocking.keys import Scan
from ._blocking.lease import Leadership, Lease, Lock
from ._blocking.live_map import LiveMap
from ._blocking.watch import Watch
from ._draft import Difference, Update
from ._errors import (
    AuthenticationError,
    CompactedError,
    LeaseLostError,
    LockHeldError,
    NotElectedError,
    OutcomeUnknownError,
    PermissionDeniedError,
    PreconditionFailedError,
    QuorateError,
    UnavailableError,
)
from ._records import Change, Expiry, Leader, Record, Version, WatchEvent, WriteResult
from ._scan import AsyncScan
from ._transaction import Comparison, Operation, Rows, TransactionResult

# The stubs that protoc generates for gRPC are in quorate.v1, in another directory.
__path__ = pkgutil.extend_path(__path__, __name__)

__all__ = [
    "AsyncClient",
    "AsyncLeadership",
    "AsyncLease",
    "AsyncLiveMap",
    "AsyncLock",
    "AsyncScan",
    "AsyncWatch",
    "AuthenticationError",
    "Author",
    "Change",
    "Client",
    "CompactedError",
    "Comparison",
    "Difference",
    "Expiry",
    "Leader",
    "Leadership",
    "Lease",
    "LeaseLostError",
    "LiveMap",
    "Lock",
    "LockHeldError",
    "NotElectedError",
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
    "Version",
    "Watch",
    "WatchEvent",
    "WriteResult",
    "compare",
    "op",
]
