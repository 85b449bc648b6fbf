"""The verdict on a record of a batch."""

from dataclasses import dataclass, replace
from typing import Any, Literal

from .batch import Anchored, prove_anchored
from .certificate import Chain
from .coverage import LASTING, is_after_proof
from .document import open_file
from .faults import Fault, OtherKind, require
from .key_status import is_verification_over, key_status, measures
from .reading import Record
from .receipts import Receipt, prove_receipt
from .record_formats import READ_FORMATS, read_record
from .shape import as_hex, as_list, as_object, as_text, closed
from .state import State, prove_state_file
from .type_approval import UncheckedApproval, unchecked_approval

Outcome = Literal["valid", "invalid", "undecided", "not-checked"]


@dataclass(frozen=True)
class RecordVerdict:
    """The record is in the batch of `receipt`. Only the outcome `valid` says that the instrument made it."""

    outcome: Outcome
    signature: Literal["good", "bad", "malformed", "not-checked"]
    instrument: str
    key: int
    record: Record
    receipt: Receipt
    fleet: bool
    """In a fleet batch the ledger did not check the counter, so the record may be a repetition. Tell the reader."""
    state: State | None
    """The state of the instrument by which the record was judged."""
    key_status: str | None = None
    """None if the key was not judged."""
    entitled: bool | None = None
    counter: int | None = None
    counter_signed: bool = False
    time_ms: int | None = None
    """The time that the record claims, unless its clock is unknown."""
    detail: str = ""
    """Why the record is unreadable or was not checked."""
    verification_expired: bool = False
    """The finding `verification-expired`: the record is from after the period of verification. Tell the reader."""

    @property
    def type_approval(self) -> UncheckedApproval | None:
        """The instrument's type approval, if it has one. Tell the reader that its status was not checked."""
        return unchecked_approval(self.state)


def prove_record(chain: Chain, document: dict[str, Any], newer_state: object) -> tuple[RecordVerdict, Chain]:
    """Returns the verdict, and the chain with the links of the files."""
    fleet = document["format"] == "etalon-fleet-record-1"
    member = "state" if fleet else "instrument"
    closed(document, "the file", "format record index path receipt" + (" instrument key" if fleet else ""), member)
    files: list[object] = [as_text(document[member], member)] if member in document else []
    files += [] if newer_state is None else [newer_state]
    anchored, states, learned = _prove_parts(chain, document, files, fleet)
    if len(learned.views) > len(chain.views):
        # A later part may contain the recovery that left an earlier one behind.
        _prove_parts(learned, document, files, fleet)
    return _judge(anchored, max(states, key=lambda state: state.height, default=None)), learned


def _prove_parts(
    chain: Chain, document: dict[str, Any], files: list[object], fleet: bool
) -> tuple[Anchored, list[State], Chain]:
    receipt, chain = prove_receipt(chain, *open_part(as_text(document["receipt"], "receipt"), "receipt"))
    anchored = prove_anchored(document, receipt, fleet)
    states = []
    for file in files:
        state, chain = prove_state_file(chain, *open_part(file, "state"))
        states.append(state)
        require(
            state.exists and state.key == f"pki/instruments/{anchored.instrument}",
            f"the state file has no value for the instrument {anchored.instrument[:64]!r}",
        )
    return anchored, states, chain


def open_part(file: object, kind: str) -> tuple[str, dict[str, Any]]:
    try:
        return open_file(file, kind)
    except OtherKind as fault:
        raise Fault(f"the {kind} file: {fault}") from None


def _judge(anchored: Anchored, state: State | None) -> RecordVerdict:
    record, number, receipt = anchored.record, anchored.key, anchored.receipt
    verdict = RecordVerdict(
        "not-checked", "not-checked", anchored.instrument, number, record, receipt, anchored.fleet, state
    )
    if state is None:
        return replace(verdict, detail="there is no state file of the instrument")
    if record.format not in READ_FORMATS:
        return replace(verdict, detail=f"this verifier does not read the format {record.format}")
    instrument = as_object(state.value, "the state of the instrument")
    keys = as_list(instrument.get("keys"), "keys")
    try:
        require(1 <= number <= len(keys), f"the instrument has no key {number}")
        reading = read_record(record, anchored.instrument)
    except Fault as fault:
        return replace(verdict, outcome="invalid", signature="malformed", detail=str(fault))
    anchored.check_admissible(reading, instrument)

    key = as_object(keys[number - 1], "a key")
    signature = reading.signature.judge(as_text(key.get("curve"), "curve"), as_hex(key.get("key"), "a key"))
    status = key_status(instrument, number, key, receipt.time_ms)
    if status != "revoked" and reading.time_ms is not None:
        status = key_status(instrument, number, key, reading.time_ms)
    judged_ms = receipt.time_ms if reading.time_ms is None else reading.time_ms
    entitled = status == "active" and measures(key)
    outcome: Outcome = "valid" if entitled else "invalid"
    if signature != "good" or status == "revoked":
        outcome = "invalid"
    elif state.height < receipt.height:
        outcome = "undecided"
    elif is_after_proof(state, judged_ms) and status not in LASTING and measures(key):
        outcome, entitled = "undecided", False
    return replace(
        verdict,
        outcome=outcome,
        signature=signature,
        key_status=status,
        entitled=entitled,
        counter=reading.counter,
        counter_signed=reading.counter_signed,
        time_ms=reading.time_ms,
        verification_expired=is_verification_over(instrument, judged_ms),
    )
