"""Client of an etalon network. `etalon.verify` checks proofs without one."""

from .async_client import AsyncClient
from .client import Client
from .content import TransactionContent
from .errors import EtalonError, OutcomeUnknownError, RefusedError, remedy_of
from .events import LedgerEvent, Position
from .identity import MemberKey, Token
from .legal_status import LegalStanding, legal_status_of
from .logs import AsyncLog, Log
from .measurements import AttestationFailure, AttestedMeasurement, ReplicaAttestation
from .readings import KeyVerdict, SignedTime, judge_anchored, judge_unanchored, signed_time_of
from .receipts import NoReplyError, result_of
from .suspensions import Suspension, suspensions_of
from .transaction import Transaction
from .values import to_json, with_decimals
from .verify import Block, Genesis, Receipt, State, Verifier

__all__ = [
    "AsyncClient",
    "AsyncLog",
    "AttestationFailure",
    "AttestedMeasurement",
    "Block",
    "Client",
    "EtalonError",
    "Genesis",
    "KeyVerdict",
    "LedgerEvent",
    "LegalStanding",
    "Log",
    "MemberKey",
    "NoReplyError",
    "OutcomeUnknownError",
    "Position",
    "Receipt",
    "RefusedError",
    "ReplicaAttestation",
    "SignedTime",
    "State",
    "Suspension",
    "Token",
    "Transaction",
    "TransactionContent",
    "Verifier",
    "judge_anchored",
    "judge_unanchored",
    "legal_status_of",
    "remedy_of",
    "result_of",
    "signed_time_of",
    "suspensions_of",
    "to_json",
    "with_decimals",
]
