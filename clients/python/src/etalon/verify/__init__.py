"""Offline verification from the genesis, as docs/reference/proofs.md specifies it."""

from .faults import UnknownView
from .genesis import Genesis
from .reading import Record
from .receipts import Block, BlockTransaction, Event, Receipt
from .records import RecordVerdict
from .series.bill import BillVerdict
from .series.counters import Segment
from .series.energy import Energy, EnergyRange, SeriesCharge
from .series.findings import SeriesFinding
from .series.firmware import FirmwareChange
from .series.proof import Archive
from .series.sum import SeriesSum
from .series.verdict import SeriesVerdict
from .sole_signers import SoleLinkSigner
from .state import State
from .type_approval import UncheckedApproval
from .verifier import Verifier
from .views import Recovery, Replica

__all__ = [
    "Archive",
    "BillVerdict",
    "Block",
    "BlockTransaction",
    "Energy",
    "EnergyRange",
    "Event",
    "FirmwareChange",
    "Genesis",
    "Receipt",
    "Record",
    "RecordVerdict",
    "Recovery",
    "Replica",
    "Segment",
    "SeriesCharge",
    "SeriesFinding",
    "SeriesSum",
    "SeriesVerdict",
    "SoleLinkSigner",
    "State",
    "UncheckedApproval",
    "UnknownView",
    "Verifier",
]
