"""Step 1: which of the shown records count."""

from dataclasses import dataclass, replace
from typing import Any, Literal

from ..faults import Fault, require
from ..key_status import is_verification_over, key_status, measures
from ..message_json import Number
from ..reading import Reading
from ..record_formats import READ_FORMATS, read_record
from ..shape import as_hex, as_list, as_object, as_text
from ..text import BLANKS, length
from .findings import HOUR_MS, SeriesFinding
from .proof import ProvenSeries, Shown
from .values import TEXT_LENGTH_MAX, Content, content_of

DELAY_MS_MAX = 48 * HOUR_MS
PLAUSIBLE_MS_MIN = 1_262_304_000_000
"""The year 2010. Clocks that were never set count from 1970 or from 2000."""


@dataclass(frozen=True, eq=False)
class Counted:
    stream: str
    key: int
    counter: int
    time_ms: int
    signed: bytes
    content: Content
    serials: tuple[str, ...]
    user: str | None
    outlet: str | None
    firmware: tuple[tuple[str, object, str], ...]
    """The component, the device and the version of each firmware that the record states."""
    clock: Literal["set", "unset", "undated"] = "set"
    """`undated`: it was not set, and its times are impossible. All values then have `time_ms`."""


class Instrument:
    """The state of an instrument."""

    def __init__(self, value: object) -> None:
        self.members = as_object(value, "the state of the instrument")
        self.keys = [as_object(key, "a key") for key in as_list(self.members.get("keys"), "keys")]
        self.history = [as_object(it, "an event") for it in as_list(self.members.get("history"), "history")]

    def events(self, *names: str) -> list[dict[str, Any]]:
        return [it for it in self.history if it.get("event") in names]

    def is_entitled(self, number: int, time_ms: int, closed_ms: int) -> bool:
        key = self.keys[number - 1]
        if key_status(self.members, number, key, closed_ms) == "revoked":
            return False
        return key_status(self.members, number, key, time_ms or closed_ms) == "active" and measures(key)


def judge_records(series: ProvenSeries, instrument: Instrument) -> tuple[list[Counted], list[SeriesFinding]]:
    counted: list[Counted] = []
    findings: dict[str, SeriesFinding] = {}

    def report(code: str, shown: Shown, serial: str | None = None) -> None:
        known = findings.get(code) or SeriesFinding(code, shown.time_ms or None, count=0, serial=serial)
        delay_ms = max(known.delay_ms or 0, shown.closed_ms - shown.time_ms) if code == "closed-late" else None
        findings[code] = replace(known, count=(known.count or 0) + 1, delay_ms=delay_ms)

    for shown in series.shown:
        judged = _judge(shown, series.instrument, instrument)
        if isinstance(judged, str):
            report(judged, shown)
            continue
        if shown.time_ms == 0:
            report("not-signed", shown)
            judged = _at_likely_time(judged, shown.closed_ms, series.to_ms)
            shown = replace(shown, time_ms=judged.time_ms)
        elif shown.time_ms > shown.closed_ms + HOUR_MS:
            report("time-in-future", shown)
        counted.append(judged)
        if judged.clock != "undated" and shown.closed_ms > shown.time_ms + DELAY_MS_MAX:
            report("closed-late", shown)
        if is_verification_over(instrument.members, shown.time_ms):
            report("verification-expired", shown)
        if judged.content.has_time_flag:
            report("time-flagged", shown)
        if judged.serials and instrument.members.get("serial") not in (None, *judged.serials):
            report("serial-differs", shown, judged.serials[-1])
    if placed := sum(it.clock != "set" for it in counted):
        findings["not-signed"] = replace(findings["not-signed"], placed=placed)
    return _before_successors(counted), list(findings.values())


def _at_likely_time(record: Counted, closed_ms: int, until_ms: int) -> Counted:
    """Gives a time to a record whose clock was not set. `until_ms` is the end of the period of the file."""
    values = record.content.values
    if values and PLAUSIBLE_MS_MIN <= values[-1].time_ms <= closed_ms + HOUR_MS:
        return replace(record, time_ms=values[-1].time_ms, clock="unset")
    return replace(record, time_ms=min(closed_ms, until_ms - 1), clock="undated")


def _before_successors(counted: list[Counted]) -> list[Counted]:
    """A record without a date takes the time of the next one of its stream, if that is earlier."""
    next_ms: dict[str, int] = {}
    moved = {}
    for it in reversed(sorted(counted, key=lambda it: (it.key, it.counter, it.time_ms))):
        if it.clock == "undated":
            moved[it] = replace(it, time_ms=min(it.time_ms, next_ms.get(it.stream, it.time_ms)))
        next_ms[it.stream] = moved.get(it, it).time_ms
    return [moved.get(it, it) for it in counted]


def _judge(shown: Shown, name: str, instrument: Instrument) -> Counted | str:
    """Returns the record, or the code of the finding that excludes it."""
    if shown.record.format not in READ_FORMATS:
        return "not-checked"
    reading = _read(shown, name) if shown.key <= len(instrument.keys) else None
    if reading is None:
        return "bad-signature"
    require(shown.time_ms in (0, reading.time_ms), "a record does not have the time of its entry")
    key = instrument.keys[shown.key - 1]
    if reading.signature.judge(as_text(key.get("curve"), "curve"), as_hex(key.get("key"), "a key")) != "good":
        return "bad-signature"
    if not instrument.is_entitled(shown.key, shown.time_ms, shown.closed_ms):
        return "not-entitled"
    if reading.counter is None or not reading.counter_signed:
        return "not-signed"
    stream = f"ocmf-{reading.content['PG'][0]}" if shown.record.format == "ocmf" else "record"
    named = [reading.content.get(name) for name in ("GS", "MS")] if shown.record.format == "ocmf" else []
    serials = tuple(it for it in named if isinstance(it, str) and 0 < length(it) <= TEXT_LENGTH_MAX)
    content = content_of(shown.record, reading)
    user, outlet = (_name(reading.content.get(it)) if shown.record.format == "ocmf" else None for it in ("ID", "CI"))
    firmware = _firmware(reading) if shown.record.format == "ocmf" else ()
    signed = reading.signature.message
    return Counted(stream, shown.key, reading.counter, shown.time_ms, signed, content, serials, user, outlet, firmware)


def _firmware(reading: Reading) -> tuple[tuple[str, object, str], ...]:
    member = {it: _name(reading.content.get(it)) for it in ("GS", "GV", "VV", "MS", "MF", "CI", "CF")}
    stated = (
        ("gateway", member["GS"], member["GV"] or member["VV"]),
        ("meter", member["MS"], member["MF"]),
        ("controller", (member["GS"], member["CI"]), member["CF"]),
    )
    return tuple((component, device, version) for component, device, version in stated if version is not None)


def _name(member: object) -> str | None:
    if isinstance(member, Number):
        return member.literal
    return member if isinstance(member, str) and member.strip(BLANKS) else None


def _read(shown: Shown, name: str) -> Reading | None:
    try:
        return read_record(shown.record, name)
    except Fault:
        return None
