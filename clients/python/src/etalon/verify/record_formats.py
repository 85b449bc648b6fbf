"""What each format of records signs."""

from dataclasses import replace

from .faults import require
from .instrument_signatures import InstrumentSignature
from .jws import read_jws
from .ocmf import read_ocmf
from .reading import Reading, Record
from .shape import as_count, as_text, closed
from .text import from_base64, utf8

READ_FORMATS = ("etalon-1", "etalon-2", "fabpki", "ocmf", "jws")
_OTHER_FORMATS = ("alfen", "pcdf", "sml", "mennekes", "signed-meter-value")
_CLOCKS = ("unknown", "informative", "relative", "synchronized")


def parse_record(member: object) -> Record:
    record = closed(member, "the record", "format message", "signature counter timeMs clock")
    require(record["format"] in READ_FORMATS + _OTHER_FORMATS, "the record has an unknown format")
    require(record.get("clock", "unknown") in _CLOCKS, "the record has an unknown clock")
    return Record(
        record["format"],
        as_text(record["message"], "message"),
        as_text(record["signature"], "signature") if "signature" in record else None,
        as_count(record["counter"], "counter") if "counter" in record else None,
        as_count(record["timeMs"], "timeMs") if "timeMs" in record else None,
        record.get("clock"),
    )


def read_record(record: Record, instrument: str) -> Reading:
    """Reads a record of one of `READ_FORMATS`. A fault means that it is unreadable."""
    if record.format not in ("ocmf", "jws"):
        return _read_detached(record, instrument)
    require(
        (record.signature, record.time_ms, record.clock) == (None, None, None),
        "this format has its signature and time in the message",
    )
    reading = read_ocmf(record.message) if record.format == "ocmf" else read_jws(record.message, instrument)
    if reading.counter is None:
        return replace(reading, counter=record.counter) if record.format == "jws" else reading
    require(record.counter in (None, reading.counter), "the message has another counter")
    return reading


def _read_detached(record: Record, instrument: str) -> Reading:
    signature = from_base64(as_text(record.signature, "the signature of the record"))
    timed = record.format == "etalon-2"
    require(
        (record.time_ms is not None) == timed and (record.clock is not None) == timed,
        "etalon-2, and no other format, has timeMs and clock",
    )
    if record.format == "fabpki":
        return Reading(InstrumentSignature(utf8(record.message), signature, "der"), record.counter, False)
    counter = record.counter or 0
    if timed:
        signed = f"etalon pki record 2\n{instrument}\n{counter}\n{record.time_ms}\n{record.clock}\n{record.message}"
    else:
        signed = f"etalon pki record 1\n{instrument}\n{counter}\n{record.message}"
    time_ms = None if record.clock == "unknown" else record.time_ms
    return Reading(InstrumentSignature(utf8(signed), signature, "der"), record.counter, True, time_ms)
