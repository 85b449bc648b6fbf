"""Client of an etalon network. `etalon.verify` checks proofs without one."""

from .async_client import AsyncClient
from .client import Client
from .errors import EtalonError, OutcomeUnknownError, RefusedError, remedy_of
from .events import LedgerEvent, Position
from .identity import MemberKey, Token
from .receipts import result_of
from .transaction import Transaction
from .values import to_json, with_decimals
from .verify import Block, Genesis, Receipt, State, Verifier

__all__ = [
    "AsyncClient",
    "Block",
    "Client",
    "EtalonError",
    "Genesis",
    "LedgerEvent",
    "MemberKey",
    "OutcomeUnknownError",
    "Position",
    "Receipt",
    "RefusedError",
    "State",
    "Token",
    "Transaction",
    "Verifier",
    "remedy_of",
    "result_of",
    "to_json",
    "with_decimals",
]
