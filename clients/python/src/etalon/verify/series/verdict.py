"""The verdict on a series whose proofs hold."""

from dataclasses import dataclass, replace

from ..key_status import cause_of, key_status
from ..state import State
from ..type_approval import UncheckedApproval, unchecked_approval
from .bill import Billed, BillVerdict, billed_energy, compare_bill, is_export, unless_import_is_lost
from .counters import Segment, judge_counters
from .energy import Energy, Register, registers_of, times_used
from .findings import HOUR_MS, INVALID, Period, SeriesFinding
from .firmware import FirmwareChange, firmware_changes
from .line import Line, fits_name
from .proof import Archive, ProvenSeries
from .records import Counted, Instrument, judge_records
from .sources import Placed

_ONLY_OF_PERIODS = {
    *("begin-unproven", "end-unproven", "counter-gap", "counter-restarted", "record-repeated"),
    *("closings-missing", "other-archive", "installed", "exchanged"),
}


@dataclass(frozen=True)
class Question:
    period: Period
    register: str | None
    billed: Billed | None
    serial: str | None
    session: int | tuple[int, int] | None
    outlet: str | None
    user: str | None


@dataclass(frozen=True)
class SeriesVerdict:
    """It does not prove that the meter measured correctly, or exclude one consistent forgery with its key."""

    valid: bool
    """Every shown record has a good signature by a key that was entitled to make it.

    It is also false if the finding `proof-too-old` leaves that open."""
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
    successor: str | None = None
    """The instrument that replaced this one at the end of `in_place`."""
    firmware_changes: tuple[FirmwareChange, ...] = ()
    """Changes of the signed firmware version between the shown records, oldest first. They affect no verdict."""

    @property
    def type_approval(self) -> UncheckedApproval | None:
        """The instrument's type approval, if it has one. Tell the reader that its status was not checked."""
        return unchecked_approval(self.state)


def judge_series(series: ProvenSeries, question: Question) -> SeriesVerdict:
    asked, billed, session = question.period, question.billed, question.session
    instrument = Instrument(series.state.value)
    counted, findings = judge_records(series, instrument)
    period, moves = _in_place(instrument, asked)
    counters = judge_counters(counted, period)
    line = Line(asked, period, question.serial, question.outlet, question.user, session)
    is_signed = line.serial is not None and any(fits_name(name, line.serial) for it in counted for name in it.serials)
    registers = registers_of(counters.streams, line if is_signed else replace(line, serial=None))
    used = times_used(counters.streams, registers)
    times = used if session is not None else [max(counters.opening_ms), min(counters.closing_ms), *used]
    findings += counters.findings + _hidden(series, times, session is None)
    findings += _range(series, instrument, counted, period) + moves
    span = period if session is None else _span(registers)
    if not any(it.code == "not-entitled" for it in findings):
        findings += _life(instrument, counted, min([span.from_ms, *used]), span.to_ms)
    findings += _parties(series, instrument, registers, line, is_signed)
    if session is not None:
        findings = [it for it in findings if it.code not in _ONLY_OF_PERIODS and not it.is_only_time]
    codes = list(dict.fromkeys(it.code for it in findings if not it.is_only_time))
    in_gaps = sum(it.count or 0 for it in findings if it.code == "counter-gap")
    missing = None if "counter-restarted" in codes else in_gaps
    energies = [it.energy(codes, missing, it.findings) for it in registers]
    energy = billed_energy(energies, question.register, billed)
    own = next((it for it in registers if energy and it.name == energy.register), None)
    findings += [finding for it in (registers if session is None or own is None else [own]) for finding in it.findings]
    if own and question.register is None and (changed := _change(own, registers)):
        findings += changed
        energy = own.energy(codes, missing, changed)
    if billed is not None and question.register is None:
        energy = unless_import_is_lost(energy, codes)
    exchanges = [it for it in instrument.events("exchanged") if it["sinceMs"] == period.to_ms]
    return SeriesVerdict(
        valid=INVALID.isdisjoint(codes) and "proof-too-old" not in codes,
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
        successor=exchanges[0].get("successor") if exchanges else None,
        firmware_changes=firmware_changes(counters.streams),
    )


def _span(registers: list[Register]) -> Period:
    times = [it.value.time_ms for register in registers for step in register.steps for it in step]
    return Period(min(times, default=0), max(times, default=0))


def _change(own: Register, registers: list[Register]) -> list[SeriesFinding]:
    """Finds a charge that ends in another register of import, and not in the billed one."""

    def ends(register: Register) -> list[Placed]:
        return [it.last for it in register.charges if it.last.value.mark == "end"]

    known = {key for it in ends(own) for key in (it.record, it.value.time_ms)}
    others = [end for it in registers if own.has_transactions and not is_export(it.name) for end in ends(it)]
    unknown = [it for it in others if known.isdisjoint((it.record, it.value.time_ms))][:1]
    return [SeriesFinding("register-changed", it.value.time_ms, it.record.counter, register=own.name) for it in unknown]


def _parties(
    series: ProvenSeries, instrument: Instrument, registers: list[Register], line: Line, is_signed: bool
) -> list[SeriesFinding]:
    """Finds a bill for another meter, and transactions of several users."""
    findings = []
    names = series.instrument, instrument.members.get("serial") or series.instrument
    if line.serial is not None and not is_signed and not any(fits_name(it, line.serial) for it in names):
        findings.append(SeriesFinding("other-meter", None, serial=line.serial))
    users = {it.user for register in registers for it in register.charges if line.steps_of(it)} - {None}
    if len(users) > 1:
        findings.append(SeriesFinding("several-users", None, count=len(users)))
    return findings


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
    """Finds a rejection, a broken seal or a suspension between the readings."""
    times = [first_ms, *sorted(it["sinceMs"] for it in instrument.history if first_ms < it["sinceMs"] < to_ms)]
    keys = [(number, instrument.keys[number - 1]) for number in {it.key for it in counted}]
    statuses = [(key_status(instrument.members, *key, time_ms), time_ms) for time_ms in times for key in keys]
    first_times = {cause_of(instrument.members, *it): it[1] for it in reversed(statuses)}
    codes = ("rejected", "seal-broken", "suspended")
    return [SeriesFinding(code, first_times[code]) for code in codes if code in first_times]


def _hidden(series: ProvenSeries, span: list[int], is_period: bool) -> list[SeriesFinding]:
    first_ms, last_ms = min(span, default=1), max(span, default=0)
    times = [it for it in series.hidden if (is_period if it is None else first_ms <= it <= last_ms)]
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
    is_dated_later = any(it.time_ms > series.state.time_ms + HOUR_MS for it in counted)
    if series.state.height < series.closing_height or is_dated_later:
        findings.append(SeriesFinding("proof-too-old", None))
    return findings
