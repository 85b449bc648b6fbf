"""The energy of each register in a period."""

from dataclasses import dataclass, field
from decimal import Decimal
from typing import Literal

from .charges import Charge, charges_of, is_firm
from .findings import INVALID, SeriesFinding
from .increase import Bounds, bounds_of_increase, increase
from .line import Line, most_across_gaps
from .records import Counted
from .sources import Placed, Source, Step, error_in, rise, sources_of
from .values import total

_UNDECIDING = INVALID | {
    *("not-signed", "counter-conflict", "other-archive", "proof-too-old"),
    *("serial-differs", "other-meter", "rejected", "seal-broken", "suspended"),
}
_UNDECIDING_AN_INCREASE = _UNDECIDING | {"record-hidden", "closings-missing"}
_KEEP_RANGE = {"boundary-apart", "begin-missing", "end-missing"}
GAPS = {"counter-gap", "counter-restarted", "begin-unproven", "end-unproven", "record-hidden", "closings-missing"}


@dataclass(frozen=True)
class EnergyRange:
    """What the records prove of the true energy."""

    least_kwh: Decimal
    most_kwh: Decimal | None
    """None if they give no upper bound."""


@dataclass(frozen=True)
class SeriesCharge:
    """A charge that a bill may cover, as the meter signed it. A member is None if the records do not show it."""

    serial: str | None
    outlet: str | None
    user: str | None
    begin_ms: int | None
    end_ms: int | None
    whole: bool
    """Whether the signatures show its begin and its end, and that they belong together."""
    kwh: Decimal | None
    """What it adds to the signed energy. The next two are what it adds to the ends of the range."""
    least_kwh: Decimal
    most_kwh: Decimal | None


@dataclass(frozen=True)
class Energy:
    register: str
    """The OBIS code with all its groups. Empty if the meter does not name the register."""
    basis: Literal["register", "transactions"]
    kwh: Decimal | None
    """None if the series does not decide it."""
    undecided: str | None
    """The code of the finding that leaves it undecided."""
    first: tuple[int, Decimal] | None = None
    """The time and the kWh of the first value that counts."""
    last: tuple[int, Decimal] | None = None
    steps: tuple[tuple[int, Decimal], ...] = field(default=(), repr=False)
    """What was measured until each time, since the value before it or the begin of its transaction."""
    range: EnergyRange | None = None
    """None if the readings cannot be trusted."""
    charges: tuple[SeriesCharge, ...] = field(default=(), repr=False)
    missing_records: int | None = 0
    """None if a counter restarts, so that the number is unknown."""


class Register:
    """The steps of one register, and the findings on its values."""

    def __init__(self, name: str, source: Source, line: Line) -> None:
        self.name = name
        self.findings: list[SeriesFinding] = []
        self._source = source
        self._line = line
        self._of_meter = [it for it in source.values if line.is_of_meter(it)]
        self.has_transactions = source.has_transactions or line.session is not None
        self._all = charges_of(source.values) if self.has_transactions else []
        self.charges = self._selected() if self.has_transactions else []
        found: list[Step] | str = sorted(
            (it for c in self.charges for it in line.steps_of(c)), key=lambda it: it[1].place
        )
        if not self.has_transactions:
            found = increase(self._of_meter, line.asked, line.in_place, self._report)
        self.steps = [] if isinstance(found, str) else found
        self._lacks = [found] if isinstance(found, str) else []
        spans = [(it.first, it.last) for it in self.charges if line.has_ended(it)] or self.steps
        for record in [it for it in map(error_in, spans) if it][:1]:
            self.findings.append(SeriesFinding("meter-error", record.time_ms, record.counter, register=name))
        for it in [it for before, it in self.steps if it.meter != before.meter][:1]:
            self._report("serial-differs", it)
        for before, it in self.steps:
            if it.value.kwh < before.value.kwh:
                self._report("value-decreasing", it)

    def _selected(self) -> list[Charge]:
        own = self._line.of_party(self._all)
        charges = self._line.of_time(own)
        if self._all and not own:
            self.findings.append(SeriesFinding("other-charges", None, register=self.name))
        if self._line.session is not None and len(charges) != 1:
            self.findings.append(SeriesFinding("session-unclear", None, count=len(charges), register=self.name))
            return []
        ended = [it for it in charges if self._line.has_ended(it)]
        for code, values in (
            ("begin-missing", [it.last for it in ended if not it.is_connected]),
            ("end-missing", [it.first for it in charges if it.last.value.mark != "end"]),
            ("value-decreasing", list(dict.fromkeys(it.overlap for it in ended if it.overlap))),
        ):
            for it in values:
                self._report(code, it)
        return charges

    def energy(self, codes: list[str], missing: int | None, own: list[SeriesFinding]) -> Energy:
        """`codes` are those of the findings that concern no single register, and `own` the findings on this one."""
        undeciding = _UNDECIDING if self.has_transactions else _UNDECIDING_AN_INCREASE
        reasons = [code for code in codes if code in undeciding] + self._lacks
        reasons += [it.code for it in own if it.code != "end-missing" or not self.steps]
        basis: Literal["register", "transactions"] = "transactions" if self.has_transactions else "register"
        is_trusted = _UNDECIDING.isdisjoint(codes) and all(it.code in _KEEP_RANGE for it in own)
        bounds = self._bounds(not GAPS.isdisjoint(codes)) if is_trusted else None
        common = EnergyRange(*bounds) if bounds else None, tuple(map(self._shown, self.charges)), missing
        if reasons:
            return Energy(self.name, basis, None, reasons[0], None, None, (), *common)
        steps = tuple((step[1].value.time_ms, rise(step)) for step in self.steps)
        ends = (self.steps[0][0], self.steps[-1][1]) if steps else ()
        first, last = [(it.value.time_ms, it.value.kwh) for it in ends] or (None, None)
        return Energy(self.name, basis, total(it for _, it in steps), None, first, last, steps, *common)

    def _bounds(self, has_gaps: bool) -> Bounds | None:
        line, source = self._line, self._source
        if line.session is None and any(it.record.clock != "set" for it in source.values):
            return Decimal(0), None
        if not self.has_transactions:
            return bounds_of_increase(self._of_meter, line.in_place)
        limits = [
            most_across_gaps(self._all, line.in_place) if has_gaps else total_if_known([it.most for it in self.charges])
        ]
        if source.plain and line.session is None:
            limits.append((bounds_of_increase(source.plain, line.in_place) or (None, None))[1])
        known = [it for it in limits if it is not None]
        return total(map(line.least_of, self.charges)), max(known) if len(known) == len(limits) else None

    def _shown(self, it: Charge) -> SeriesCharge:
        steps = self._line.steps_of(it)
        return SeriesCharge(
            serial=it.last.record.serials[-1] if it.last.record.serials else None,
            outlet=it.outlet,
            user=it.user,
            begin_ms=it.first.value.time_ms if it.begin else None,
            end_ms=it.last.value.time_ms if it.last.value.mark == "end" else None,
            whole=it.is_connected and is_firm(it.first) and is_firm(it.last),
            kwh=total(map(rise, steps)) if steps else None,
            least_kwh=self._line.least_of(it),
            most_kwh=it.most,
        )

    def _report(self, code: str, it: Placed) -> None:
        self.findings.append(SeriesFinding(code, it.value.time_ms, it.record.counter, register=self.name))


def total_if_known(figures: list[Decimal | None]) -> Decimal | None:
    known = [it for it in figures if it is not None]
    return total(known) if len(known) == len(figures) else None


def registers_of(streams: list[list[Counted]], line: Line) -> list[Register]:
    """Returns the registers in the order of their names."""
    sources = sources_of(streams, line.in_place)
    return [Register(name, sources[name], line) for name in sorted(sources)]


def times_used(streams: list[list[Counted]], registers: list[Register]) -> list[int]:
    """Returns the times of the records of each stream from the first one in a step to the last."""
    used = {it.record for register in registers for step in register.steps for it in step}
    times = []
    for stream in streams:
        if positions := [at for at, it in enumerate(stream) if it in used]:
            times += [it.time_ms for it in stream[positions[0] : positions[-1] + 1]]
    return times
