"""The energy of each register in a period."""

from dataclasses import dataclass, field
from decimal import Decimal
from typing import Literal

from .findings import INVALID, Period, SeriesFinding
from .increase import Bounds, bounds_of_increase, increase
from .records import Counted
from .sources import Placed, Source, Step, error_in, rise, sources_of
from .transactions import most_across_gaps, sessions_at, transactions
from .values import total

_UNDECIDING = INVALID | {
    *("not-signed", "counter-conflict", "other-archive", "proof-too-old"),
    *("serial-differs", "other-meter", "seal-broken", "suspended"),
}
_UNDECIDING_AN_INCREASE = _UNDECIDING | {"record-hidden", "closings-missing"}
GAPS = {"counter-gap", "counter-restarted", "begin-unproven", "end-unproven", "record-hidden", "closings-missing"}


@dataclass(frozen=True)
class EnergyRange:
    """What the records prove of the true energy."""

    least_kwh: Decimal
    most_kwh: Decimal | None
    """None if they give no upper bound."""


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


class Register:
    """The steps of one register, and the findings on its values."""

    def __init__(self, name: str, source: Source, asked: Period, in_place: Period, session: int | None) -> None:
        self.name = name
        self.findings: list[SeriesFinding] = []
        self._source = source
        self._period = in_place
        self._bounds: Bounds | None
        found: list[Step] | str
        self._is_session = session is not None
        self.has_transactions = source.has_transactions or self._is_session
        if session is not None:
            found = self._session(
                sessions_at(transactions(source.values, asked, in_place, lambda *_: None)[2], session)
            )
        elif source.has_transactions:
            found, self._bounds, _ = transactions(source.values, asked, in_place, self._report)
        else:
            found = increase(source.values, asked, in_place, self._report)
            self._bounds = bounds_of_increase(source.values, in_place)
        self.steps = [] if isinstance(found, str) else found
        self._lacks = [found] if isinstance(found, str) else []
        for record in [it for it in map(error_in, self.steps) if it][:1]:
            self.findings.append(SeriesFinding("meter-error", record.time_ms, record.counter, register=name))
        for it in [it for before, it in self.steps if it.meter != before.meter][:1]:
            self._report("serial-differs", it)
        for before, it in self.steps:
            if it.value.kwh < before.value.kwh:
                self._report("value-decreasing", it)

    def _session(self, meant: list[Step]) -> list[Step]:
        if len(meant) != 1:
            self.findings.append(SeriesFinding("session-unclear", None, count=len(meant), register=self.name))
            self._bounds = None
            return []
        least = rise(meant[0])
        self._bounds = least, None if meant[0][1].value.is_interrupted else least
        return meant

    def energy(self, codes: list[str]) -> Energy:
        """`codes` are those of the findings on the series that concern no single register."""
        has_transactions = self.has_transactions
        undeciding = _UNDECIDING if has_transactions else _UNDECIDING_AN_INCREASE
        reasons = [code for code in codes if code in undeciding] + self._lacks + [it.code for it in self.findings]
        basis: Literal["register", "transactions"] = "transactions" if has_transactions else "register"
        if reasons:
            return Energy(self.name, basis, None, reasons[0], range=self._range(codes))
        steps = tuple((step[1].value.time_ms, rise(step)) for step in self.steps)
        ends = (self.steps[0][0], self.steps[-1][1]) if steps else ()
        first, last = [(it.value.time_ms, it.value.kwh) for it in ends] or (None, None)
        return Energy(self.name, basis, total(it for _, it in steps), None, first, last, steps, self._range(codes))

    def _range(self, codes: list[str]) -> EnergyRange | None:
        is_trusted = _UNDECIDING.isdisjoint(codes) and all(it.code == "boundary-apart" for it in self.findings)
        if is_trusted and not self._is_session and any(it.record.clock != "set" for it in self._source.values):
            return EnergyRange(Decimal(0), None)
        if not is_trusted or self._bounds is None:
            return None
        least, most = self._bounds
        if self._is_session:
            return EnergyRange(least, most)
        limits = [most]
        if self._source.has_transactions and not GAPS.isdisjoint(codes):
            limits.append(most_across_gaps(self._source.values, self._period))
        if self._source.has_transactions and self._source.plain:
            of_register = bounds_of_increase(self._source.plain, self._period)
            limits.append(of_register[1] if of_register else None)
        known = [it for it in limits if it is not None]
        return EnergyRange(least, max(known) if len(known) == len(limits) else None)

    def _report(self, code: str, it: Placed) -> None:
        self.findings.append(SeriesFinding(code, it.value.time_ms, it.record.counter, register=self.name))


def registers_of(streams: list[list[Counted]], asked: Period, in_place: Period, session: int | None) -> list[Register]:
    """Returns the registers in the order of their names."""
    sources = sources_of(streams, in_place)
    return [Register(name, sources[name], asked, in_place, session) for name in sorted(sources)]


def times_used(streams: list[list[Counted]], registers: list[Register]) -> list[int]:
    """Returns the times of the records of each stream from the first one in a step to the last."""
    used = {it.record for register in registers for step in register.steps for it in step}
    times = []
    for stream in streams:
        if positions := [at for at, it in enumerate(stream) if it in used]:
            times += [it.time_ms for it in stream[positions[0] : positions[-1] + 1]]
    return times
