"""The verdict on a series whose proofs hold."""

from dataclasses import dataclass

from ..key_status import key_status
from ..state import State
from .bill import Billed, BillVerdict, billed_energy, compare_bill
from .counters import Segment, judge_counters
from .energy import Energy, registers_of, times_used
from .findings import HOUR_MS, INVALID, Period, SeriesFinding
from .proof import Archive, ProvenSeries
from .records import Counted, Instrument, judge_records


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


def judge_series(series: ProvenSeries, asked: Period, register: str | None, billed: Billed | None) -> SeriesVerdict:
    instrument = Instrument(series.state.value)
    counted, findings = judge_records(series, instrument)
    period, moves = _in_place(instrument, asked)
    counters = judge_counters(counted, period)
    registers = registers_of(counters.streams, asked, period)
    used = times_used(counters.streams, registers)
    times = [max(counters.opening_ms), min(counters.closing_ms), *used]
    findings += counters.findings + _hidden(series, min(times), max(times))
    findings += _range(series, instrument, counted, period) + moves
    if not any(it.code == "not-entitled" for it in findings):
        findings += _life(instrument, counted, min([period.from_ms, *used]), period.to_ms)
    codes = list(dict.fromkeys(it.code for it in findings))
    energies = [it.energy(codes) for it in registers]
    energy = billed_energy(energies, register)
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
        findings=(*findings, *(finding for it in registers for finding in it.findings)),
        energy=energy,
        registers=tuple(energies),
        bill=None if billed is None else compare_bill(billed, energy, not moves),
        in_place=period,
    )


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
