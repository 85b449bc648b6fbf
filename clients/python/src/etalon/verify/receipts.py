"""Receipts, one in a file or all those of a block."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal, NamedTuple

from .certificate import Chain, final_header, view_named_by
from .document import check_network, kind_of
from .exact_json import readable, same
from .faults import require
from .header import datetime_of
from .links import follow_file
from .lists import list_root, path_proves
from .messages import decode
from .shape import as_base64, as_count, as_hash, as_list, closed
from .sole_signers import SoleLinkSigner, sole_link_signer, sole_signer
from .views import Recovery


class Event(NamedTuple):
    name: str
    data: Any


@dataclass(frozen=True)
class BlockTransaction:
    """What became of a transaction in a block."""

    id: str
    status: Literal["done", "refused"]
    code: str
    detail: str
    result: Any
    events: tuple[Event, ...]


@dataclass(frozen=True)
class Receipt:
    """The proven outcome of a transaction. Show `recoveries`, `sole_signer` and `sole_link_signer` to the reader."""

    transaction: str
    """The id, in hex."""
    status: Literal["done", "refused"]
    code: str
    detail: str
    result: Any
    events: tuple[Event, ...]
    height: int
    time_ms: int
    recoveries: tuple[Recovery, ...]
    file: str = field(repr=False, compare=False)
    """The text of the file, which anyone with the genesis can verify."""
    sole_signer: str | None = field(default=None, compare=False)
    """Set if only this organization certified the block, so that its keys alone could have forged the receipt."""
    sole_link_signer: SoleLinkSigner | None = field(default=None, compare=False)
    """The first view link in the file that only one organization signed."""

    @property
    def time(self) -> datetime:
        return datetime_of(self.time_ms)


@dataclass(frozen=True)
class Block:
    """A final block with the outcomes of all its transactions."""

    height: int
    hash: str
    time_ms: int
    transactions: tuple[BlockTransaction, ...]

    @property
    def time(self) -> datetime:
        return datetime_of(self.time_ms)


def prove_receipt(chain: Chain, text: str, document: dict[str, Any]) -> tuple[Receipt, Chain]:
    """Returns the receipt, and the chain with the links of its file."""
    check_network(document, chain.genesis.network_id)
    closed(document, "the receipt", "format network transaction status code detail result events height time proof")
    proof = closed(document["proof"], "proof", "receipt index path header certificate", "headers views")
    require(chain.genesis.format_2 or proof.get("views") != [], "views is an empty list")
    if "views" in proof or not chain.genesis.format_2:
        chain = follow_file(chain, proof.get("views", []), proof["certificate"])
    header = final_header(chain, proof)
    encoded = as_base64(proof["receipt"], "proof.receipt")
    entries = as_list(proof["path"], "path")
    require(len(entries) <= header.transactions.bit_length(), "the path is too long for its block")
    path = [as_hash(entry, "an entry of the path") for entry in entries]
    require(
        path_proves(encoded, as_count(proof["index"], "index"), header.transactions, path, header.receipt_root),
        "the path does not lead from the receipt to the receipt root",
    )
    t = _decode(encoded)
    _check_claims(document, {"transaction": t.id, **_outcome(t), "height": header.height, "time": header.time_text})
    recoveries = chain.recoveries(view_named_by(proof["certificate"]))
    sole = sole_signer(chain, proof["certificate"]), sole_link_signer(chain, proof.get("views", []))
    receipt = Receipt(
        t.id, t.status, t.code, t.detail, t.result, t.events, header.height, header.time_ms, recoveries, text, *sole
    )
    return receipt, chain


def prove_block(chain: Chain, document: dict[str, Any]) -> Block:
    kind_of(document, "block")
    check_network(document, chain.genesis.network_id)
    closed(document, "the block", "format network height time hash transactions proof")
    proof = closed(document["proof"], "proof", "header certificate receipts", "headers")
    header = final_header(chain, proof)
    entries = as_list(proof["receipts"], "receipts")
    require(len(entries) == header.transactions, "the receipts are not those of the header")
    encoded = [as_base64(entry, "a receipt") for entry in entries]
    require(list_root(encoded) == header.receipt_root, "the receipts are not those of the header")
    block = Block(header.height, header.hash.hex(), header.time_ms, tuple(map(_decode, encoded)))
    outcomes = [{"id": transaction.id, **_outcome(transaction)} for transaction in block.transactions]
    _check_claims(
        document, {"height": block.height, "time": header.time_text, "hash": block.hash, "transactions": outcomes}
    )
    return block


def _decode(encoded: bytes) -> BlockTransaction:
    m = decode("Receipt", encoded)
    require(len(m.transaction) == 32 and m.status in (0, 1), "a receipt has an invalid id or status")
    events = tuple(Event(event.name, readable(event.data)) for event in m.events)
    return BlockTransaction(
        m.transaction.hex(), "refused" if m.status else "done", m.code, m.detail, readable(m.result), events
    )


def _outcome(t: BlockTransaction) -> dict[str, Any]:
    events = [event._asdict() for event in t.events]
    return {"status": t.status, "code": t.code, "detail": t.detail, "result": t.result, "events": events}


def _check_claims(document: dict[str, Any], proven: dict[str, Any]) -> None:
    for name, value in proven.items():
        require(same(value, document[name]), f"the member {name} differs from what the proof says")
