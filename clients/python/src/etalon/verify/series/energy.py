"""The energy of each register in a period."""

from dataclasses import dataclass, field
from decimal import Decimal
from functools import reduce
from itertools import pairwise
from typing import Literal

from .counters import enclosing, follows, last_until
from .findings import HOUR_MS, INVALID, Period, SeriesFinding
from .records import Counted
from .values import EXACT, Value

_UNDECIDING = INVALID | {"not-signed", "counter-conflict", "other-archive", "proof-too-old"}
_UNDECIDING_AN_INCREASE = _UNDECIDING | {"record-hidden", "closings-missing"}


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


@dataclass(frozen=True)
class _Placed:
    value: Value
    record: Counted
    run: int
    """Values are connected if this number is the same."""


class Register:
    """The steps of one register, and the findings on its values."""

    def __init__(self, name: str, values: list[_Placed], asked: Period, in_place: Period) -> None:
        self.name = name
        self.findings: list[SeriesFinding] = []
        self._has_transactions = _rank(values, in_place)[1]
        self.steps: list[tuple[_Placed, _Placed]] = []
        self._lack: str | None = None
        if self._has_transactions:
            self._add_transactions(values, asked, in_place)
        else:
            self._add_increase(values, asked, in_place)
        faulty = [it for step in self.steps for it in step if it.value.has_error]
        for it in faulty[:1]:
            self._report("meter-error", it)
        for before, it in self.steps:
            if it.value.kwh < before.value.kwh:
                self._report("value-decreasing", it)

    def energy(self, codes: list[str]) -> Energy:
        """`codes` are those of the findings of steps 1 to 4."""
        undeciding = _UNDECIDING if self._has_transactions else _UNDECIDING_AN_INCREASE
        reasons = [code for code in codes if code in undeciding] + ([self._lack] if self._lack else [])
        reasons += [it.code for it in self.findings if it.code != "boundary-apart"]
        basis: Literal["register", "transactions"] = "transactions" if self._has_transactions else "register"
        if reasons:
            return Energy(self.name, basis, None, reasons[0])
        steps = tuple((b.value.time_ms, EXACT.subtract(b.value.kwh, a.value.kwh)) for a, b in self.steps)
        ends = (self.steps[0][0], self.steps[-1][1]) if steps else ()
        first, last = [(it.value.time_ms, it.value.kwh) for it in ends] or (None, None)
        return Energy(
            self.name, basis, reduce(EXACT.add, (it for _, it in steps), Decimal(0)), None, first, last, steps
        )

    def _report(self, code: str, it: _Placed) -> None:
        self.findings.append(SeriesFinding(code, it.value.time_ms, it.record.counter, register=self.name))

    def _add_transactions(self, values: list[_Placed], asked: Period, period: Period) -> None:
        begin, ended = None, None
        for it in values:
            if it.value.mark == "begin":
                begin = it
            elif it.value.mark == "end":
                is_due = period.has(it.value.time_ms) and it.value.time_ms < asked.to_ms
                if is_due and ended != (it.value.time_ms, it.value.kwh):
                    if begin is None or begin.run != it.run:
                        self._report("begin-missing", it)
                    else:
                        self.steps.append((begin, it))
                begin, ended = None, (it.value.time_ms, it.value.kwh)

    def _add_increase(self, values: list[_Placed], asked: Period, period: Period) -> None:
        first = _boundary(values, period.from_ms, "begin-unproven" if period.from_ms != asked.from_ms else "")
        last = _boundary(values, period.to_ms, "end-unproven" if period.to_ms != asked.to_ms else "")
        if isinstance(first, str) or isinstance(last, str):
            self._lack = first if isinstance(first, str) else str(last)
            return
        if any(period.has(it.value.time_ms) for it in values[last + 1 :]):
            self._lack = "counter-restarted"
            return
        self.steps = list(pairwise(values[first : last + 1]))
        for it, time_ms in ((values[first], period.from_ms), (values[last], period.to_ms)):
            if abs(it.value.time_ms - time_ms) > HOUR_MS:
                self._report("boundary-apart", it)


def _boundary(values: list[_Placed], time_ms: int, excused: str) -> int | str:
    """Returns the position of the value that is fixed for a boundary, or the lack."""
    at = last_until([it.value.time_ms for it in values], time_ms)
    if at < 0:
        return 0 if excused == "begin-unproven" else "begin-unproven"
    if values[at].value.time_ms == time_ms:
        return at
    if at + 1 == len(values):
        return at if excused == "end-unproven" else "end-unproven"
    return at if values[at].run == values[at + 1].run else "counter-gap"


def _rank(values: list[_Placed], period: Period) -> tuple[bool, bool]:
    """Returns whether a stream has a register within the period, and whether it has transactions for it."""
    within = [it for it in values if period.has(it.record.time_ms)]
    return bool(within), any(it.value.mark for it in within or values)


def registers_of(streams: list[list[Counted]], asked: Period, in_place: Period) -> list[Register]:
    """Returns the registers in the order of their names."""
    found: dict[str, list[list[_Placed]]] = {}
    for stream in streams:
        placed: dict[str, list[_Placed]] = {}
        opening, closing = enclosing(stream, in_place)
        run = 0
        for at, record in enumerate(stream):
            run += at > 0 and not follows(stream[at - 1], record)
            is_needed = opening <= at <= closing or in_place.has(record.time_ms)
            for value in record.values:
                if is_needed or not in_place.has(value.time_ms):
                    placed.setdefault(value.register, []).append(_Placed(value, record, run))
        for name, values in placed.items():
            found.setdefault(name, []).append(values)
    return [
        Register(name, max(found[name], key=lambda values: _rank(values, in_place)), asked, in_place)
        for name in sorted(found)
    ]


def times_used(streams: list[list[Counted]], registers: list[Register]) -> list[int]:
    """Returns the times of the records of each stream from the first one in a step to the last."""
    used = {it.record for register in registers for step in register.steps for it in step}
    times = []
    for stream in streams:
        if positions := [at for at, it in enumerate(stream) if it in used]:
            times += [it.time_ms for it in stream[positions[0] : positions[-1] + 1]]
    return times
