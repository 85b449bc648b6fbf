"""The proof that a record is in an anchored batch."""

from dataclasses import dataclass
from typing import Any

from .faults import Fault, require
from .key_status import operators_since
from .lists import path_proves
from .reading import Reading, Record
from .receipts import Receipt
from .record_formats import parse_record
from .shape import as_base64, as_count, as_hash, as_list, as_object, as_text
from .text import utf8


@dataclass(frozen=True)
class Anchored:
    """A record in the batch of `receipt`."""

    record: Record
    instrument: str
    key: int
    fleet: bool
    receipt: Receipt
    event: dict[str, Any]

    def check_admissible(self, reading: Reading, instrument: dict[str, Any]) -> None:
        """Checks what the network could not, because it has not seen the record."""
        if self.fleet:
            sender = as_text(self.event.get("organization"), "the organization of the batch")
            parties = (instrument.get("organization"), *operators_since(instrument, self.receipt.height))
            require(
                reading.counter_signed or sender in parties,
                f"the counter is not signed, and {sender} is neither the organization nor the operator of the "
                "instrument",
            )
        else:
            first, last = (as_count(self.event.get(name), name) for name in ("firstCounter", "lastCounter"))
            require(
                reading.counter is not None and first <= reading.counter <= last,
                f"the record has no counter from {first} to {last}, as its batch claims",
            )


def prove_anchored(document: dict[str, Any], receipt: Receipt, fleet: bool) -> Anchored:
    record = parse_record(document["record"])
    name = "pki/records-anchored" if fleet else "pki/batch-anchored"
    data = next((event.data for event in receipt.events if event.name == name), None)
    if data is None:
        raise Fault(f"the receipt has no event {name}")
    event = as_object(data, name)
    source = document if fleet else event
    instrument, key = as_text(source.get("instrument"), "instrument"), as_count(source.get("key"), "key")
    leaf = fleet_leaf(instrument, key, record) if fleet else _leaf(record, "etalon pki leaf 1")
    path = [as_base64(entry, "an entry of the path") for entry in as_list(document["path"], "path")]
    index, size = as_count(document["index"], "index"), as_count(event.get("count"), "count")
    require(path_proves(leaf, index, size, path, as_hash(event.get("root"), "root")), "the record is not in the batch")
    return Anchored(record, instrument, key, fleet, receipt, event)


def fleet_leaf(instrument: str, key: int, record: Record) -> bytes:
    """Returns the data of the leaf of a record in a fleet batch."""
    require(key >= 1, "the key number is 0")
    for line in (instrument, record.signature):
        require(line is None or (line and "\n" not in line), "instrument or signature is empty or has a line feed")
    return _leaf(record, "etalon pki fleet leaf 1", instrument, key)


def _leaf(record: Record, *head: str | int) -> bytes:
    # Line feeds separate the fields, so only the last field may contain one.
    require("\n" not in (record.signature or ""), "the signature is not one line of text")
    lines = (*head, record.format, record.counter, record.time_ms, record.clock, record.signature, record.message)
    return utf8("\n".join("" if line is None else str(line) for line in lines))
