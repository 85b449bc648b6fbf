"""The verdict on a series whose proofs hold."""

import re
from dataclasses import dataclass

from ..key_status import key_status
from ..state import State
from .bill import Billed, BillVerdict, billed_energy, compare_bill, unless_import_is_lost
from .counters import Segment, judge_counters
from .energy import Energy, Register, registers_of, times_used
from .findings import HOUR_MS, INVALID, Period, SeriesFinding
from .proof import Archive, ProvenSeries
from .records import Counted, Instrument, judge_records

SERIAL_END_LENGTH_MIN = 6
_ONLY_OF_PERIODS = {
    *("begin-unproven", "end-unproven", "counter-gap", "counter-restarted", "record-repeated"),
    *("record-hidden", "closings-missing", "other-archive", "installed", "exchanged"),
}


@dataclass(frozen=True)
class Question:
    period: Period
    register: str | None
    billed: Billed | None
    serial: str | None
    session: int | None
    """`True`, or a time."""


@dataclass(frozen=True)
class SeriesVerdict:
    """It does not prove that the meter measured correctly, or exclude one consistent forgery with its key."""

    valid: bool
    """Every shown record has a good signature by a key that was entitled to make it."""
    complete: bool
    """It is valid, and no record of the period is missing, hidden or contradicted."""
    instrument: str
    serial: str | None
    from_ms: int
    to_ms: int
    archive: Archive
    state: State
    """The state of the instrument by which the series was judged."""
    records: int
    """The number of records that the file shows."""
    segments: tuple[Segment, ...]
    findings: tuple[SeriesFinding, ...]
    energy: Energy | None
    """That of the billed register. None if the series has no such register, or several that could be meant."""
    registers: tuple[Energy, ...]
    bill: BillVerdict | None
    in_place: Period | None = None
    """The part of the period between the exchanges of the instrument. The energy is that of this part."""
    network: str = ""
    """The id of the network whose genesis the proofs hold for."""
    of_session: bool = False
    """Whether the verdict is on one session, and not on the whole period."""


def judge_series(series: ProvenSeries, question: Question) -> SeriesVerdict:
    asked, billed, session = question.period, question.billed, question.session
    instrument = Instrument(series.state.value)
    counted, findings = judge_records(series, instrument)
    period, moves = _in_place(instrument, asked)
    counters = judge_counters(counted, period)
    registers = registers_of(counters.streams, asked, period, session)
    used = times_used(counters.streams, registers)
    times = [max(counters.opening_ms), min(counters.closing_ms), *used]
    findings += counters.findings + _hidden(series, min(times), max(times))
    findings += _range(series, instrument, counted, period) + moves
    span = period if session is None else _span(registers)
    if not any(it.code == "not-entitled" for it in findings):
        findings += _life(instrument, counted, min([span.from_ms, *used]), span.to_ms)
    findings += _parties(series, instrument, counted, registers, question.serial)
    if session is not None:
        findings = [it for it in findings if it.code not in _ONLY_OF_PERIODS and not it.is_only_time]
    codes = list(dict.fromkeys(it.code for it in findings if not it.is_only_time))
    energies = [it.energy(codes) for it in registers]
    energy = billed_energy(energies, question.register, billed)
    if billed is not None and question.register is None:
        energy = unless_import_is_lost(energy, codes)
    reported = [it for it in registers if session is None or energy is None or it.name == energy.register]
    findings += [finding for it in reported for finding in it.findings]
    return SeriesVerdict(
        valid=INVALID.isdisjoint(codes),
        complete=not any(it.makes_incomplete for it in findings),
        instrument=series.instrument,
        serial=instrument.members.get("serial"),
        from_ms=asked.from_ms,
        to_ms=asked.to_ms,
        archive=series.archive,
        state=series.state,
        records=len(series.shown),
        segments=tuple(counters.segments),
        findings=tuple(findings),
        energy=energy,
        registers=tuple(energies),
        bill=None if billed is None else compare_bill(billed, [energy], session is not None or not moves),
        in_place=period,
        of_session=session is not None,
    )


def _span(registers: list[Register]) -> Period:
    times = [it.value.time_ms for register in registers for step in register.steps for it in step]
    return Period(min(times, default=0), max(times, default=0))


def _parties(
    series: ProvenSeries, instrument: Instrument, counted: list[Counted], registers: list[Register], serial: str | None
) -> list[SeriesFinding]:
    """Finds a bill for another meter, and transactions of several users."""
    findings = []
    if serial is not None:
        signed = [name for it in counted for name in it.serials]
        names = {
            _plain(it) for it in (series.instrument, instrument.members.get("serial") or series.instrument, *signed)
        }
        billed = _plain(serial)
        if not any(it.endswith(billed) if len(billed) >= SERIAL_END_LENGTH_MIN else it == billed for it in names):
            findings.append(SeriesFinding("other-meter", None, serial=serial))
    users = {end.record.user for it in registers if it.has_transactions for _, end in it.steps} - {None}
    if len(users) > 1:
        findings.append(SeriesFinding("several-users", None, count=len(users)))
    return findings


def _plain(serial: str) -> str:
    return re.sub("[^A-Za-z0-9]", "", serial).upper()


def _in_place(instrument: Instrument, period: Period) -> tuple[Period, list[SeriesFinding]]:
    moves = []
    for it in instrument.events("installed", "exchanged"):
        since_ms, is_installed = it["sinceMs"], it["event"] == "installed"
        if period.from_ms < since_ms < period.to_ms:
            period = Period(since_ms, period.to_ms) if is_installed else Period(period.from_ms, since_ms)
            other = it.get("predecessor" if is_installed else "successor")
            moves.append(SeriesFinding(it["event"], since_ms, instrument=other))
    return period, moves


def _life(instrument: Instrument, counted: list[Counted], first_ms: int, to_ms: int) -> list[SeriesFinding]:
    """Finds a broken seal or a suspension between the readings."""
    times = [first_ms, *sorted(it["sinceMs"] for it in instrument.history if first_ms < it["sinceMs"] < to_ms)]
    keys = [(number, instrument.keys[number - 1]) for number in {it.key for it in counted}]
    statuses = [(key_status(instrument.members, *key, time_ms), time_ms) for time_ms in times for key in keys]
    first_times = dict(reversed(statuses))
    return [SeriesFinding(code, first_times[code]) for code in ("seal-broken", "suspended") if code in first_times]


def _hidden(series: ProvenSeries, first_ms: int, last_ms: int) -> list[SeriesFinding]:
    times = [it for it in series.hidden if it is None or first_ms <= it <= last_ms]
    return [SeriesFinding("record-hidden", times[0], count=len(times))] if times else []


def _range(series: ProvenSeries, instrument: Instrument, counted: list[Counted], period: Period) -> list[SeriesFinding]:
    findings, archive = [], series.archive
    earliest_ms = min([period.from_ms, *(it.time_ms for it in counted)])
    if series.start_ms is not None and series.start_ms + HOUR_MS >= earliest_ms:
        findings.append(SeriesFinding("closings-missing", series.start_ms))
    later = [it for it in instrument.events("transferred") if it["sinceMs"] > period.from_ms]
    operators = [later[0].get("from") if later else instrument.members.get("operator")]
    operators += [it.get("to") for it in later if it["sinceMs"] < period.to_ms]
    is_younger = archive.archive > 1 and archive.opened_ms > period.from_ms
    if is_younger or any(it != archive.organization for it in operators):
        findings.append(SeriesFinding("other-archive", None))
    if series.state.height < series.closing_height:
        findings.append(SeriesFinding("proof-too-old", None))
    return findings
