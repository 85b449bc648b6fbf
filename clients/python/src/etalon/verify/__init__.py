"""Offline verification from the genesis, as docs/reference/proofs.md specifies it."""

from .faults import UnknownView
from .genesis import Genesis
from .reading import Record
from .receipts import Block, BlockTransaction, Event, Receipt
from .records import RecordVerdict
from .state import State
from .verifier import Verifier
from .views import Recovery, Replica

__all__ = [
    "Block",
    "BlockTransaction",
    "Event",
    "Genesis",
    "Receipt",
    "Record",
    "RecordVerdict",
    "Recovery",
    "Replica",
    "State",
    "UnknownView",
    "Verifier",
]
