"""The billed register, and the amount on a bill."""

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from decimal import ROUND_DOWN, ROUND_HALF_UP, ROUND_UP, Decimal
from typing import Literal

from ..faults import Fault, require
from ..shape import as_text
from ..text import BLANKS
from .energy import GAPS, Energy
from .values import EXACT, obis_code, total

_AMOUNT = re.compile(rf"(\d{{1,15}}(?:[.,]\d{{1,9}})?)[{BLANKS}]*(Wh|[kK][wW][hH]|MWh)", re.ASCII)
_AMBIGUOUS = re.compile(r"[1-9]\d{0,2}[.,]\d{3}")
_POWERS = {"Wh": -3, "MWh": 3}
_TOTAL = re.compile(r"1-\w+:1\.8\.[0e]\*255")
_CHARGED = re.compile(r"1-\w+:17[6-9]\.8\.[0e]\*255")
_EXPORTED = re.compile(r"1-\w+:(?:2|19[2-5])\.")


@dataclass(frozen=True)
class BillVerdict:
    billed_kwh: Decimal
    verdict: Literal["matches", "differs", "undecided"]
    """`matches`: the bill has the signed energy, rounded half up to the places that it states, or the difference of the
    readings cut to those places. `differs`: no energy in the range gives the bill."""
    difference_kwh: Decimal | None
    """Billed minus signed, or minus the nearer end of the range if no energy is signed. None if undecided."""
    least_kwh: Decimal | None = None
    """The range of the energy in the whole period. None if the records give no such bound."""
    most_kwh: Decimal | None = None


@dataclass(frozen=True)
class Billed:
    kwh: Decimal
    """With the places that the bill states."""
    as_thousands: Decimal | None
    """What an amount such as 3.500 means where a point separates thousands."""


def parse_billed(text: str) -> Billed:
    match = _AMOUNT.fullmatch(as_text(text, "the billed amount").strip(BLANKS))
    if match is None:
        raise Fault(f"the billed amount {text[:64]!r} is not a number with Wh, kWh or MWh, such as '1234.5 kWh'")
    is_ambiguous = _AMBIGUOUS.fullmatch(match[1]) is not None
    require(not (is_ambiguous and "," in match[1]), f"the comma in {match[1]} may separate thousands or decimals")

    def in_kwh(number: str) -> Decimal:
        # Adding zero writes out a positive exponent, so 2 MWh is compared as 2000 kWh.
        return EXACT.add(EXACT.scaleb(Decimal(number), _POWERS.get(match[2], 0)), 0)

    return Billed(in_kwh(match[1].replace(",", ".")), in_kwh(match[1].replace(".", "")) if is_ambiguous else None)


def billed_energy(energies: list[Energy], register: str | None, billed: Billed | None) -> Energy | None:
    if register is not None:
        code = obis_code(register)
        named = [it for it in energies if it.register == code or it.register.endswith(f":{register}*255")]
        return named[0] if len(named) == 1 else None
    usual = _usual_registers(energies)
    # A station may sign its energy with and without the loss in its cable, and a bill does not say which it means.
    order = ("matches", "undecided", "differs")
    return min(
        usual, key=lambda it: order.index(compare_bill(billed, [it], True).verdict) if billed else 0, default=None
    )


def unless_import_is_lost(energy: Energy | None, codes: Iterable[str]) -> Energy | None:
    """Drops an export that nobody named while records are missing, because the import may be in those."""
    return None if energy and _EXPORTED.match(energy.register) and not GAPS.isdisjoint(codes) else energy


def _usual_registers(energies: list[Energy]) -> list[Energy]:
    if len(energies) == 1:
        return energies
    imported = [it for it in energies if _TOTAL.fullmatch(it.register)]
    if len(imported) > 1:
        return []
    totals = imported + [it for it in energies if _CHARGED.fullmatch(it.register)]
    others = [it for it in energies if not _EXPORTED.match(it.register)]
    return totals or (others if len(others) == 1 else [])


def total_of(energies: Sequence[Energy | None], figure: Callable[[Energy], Decimal | None]) -> Decimal | None:
    """Adds up one figure of all energies. Returns None if one lacks it."""
    figures = [figure(it) if it else None for it in energies]
    known = [it for it in figures if it is not None]
    return total(known) if len(known) == len(figures) else None


def compare_bill(billed: Billed, energies: Sequence[Energy | None], is_covered: bool) -> BillVerdict:
    """Compares a bill with the sum of its meters. `is_covered` is false if they leave out a part of the period."""
    signed = total_of(energies, lambda it: it.kwh)
    least = total_of(energies, lambda it: it.range.least_kwh if it.range else None)
    most = total_of(energies, lambda it: it.range.most_kwh if it.range else None) if is_covered else None

    def judge(amount: Decimal) -> Literal["matches", "differs", "undecided"]:
        def written(exact: Decimal, cut: Callable[[Energy], Decimal]) -> list[Decimal]:
            totals = exact, total(cut(it) for it in energies if it)
            return [it.quantize(amount, ROUND_HALF_UP, EXACT) for it in totals]

        if signed is not None and amount in written(signed, lambda it: _from_cut_readings(it, amount)):
            return "matches"
        is_below = least is not None and amount < min(written(least, lambda it: _cut_bound(it, ROUND_DOWN, amount)))
        is_above = most is not None and amount > max(written(most, lambda it: _cut_bound(it, ROUND_UP, amount)))
        return "differs" if is_below or is_above else "undecided"

    verdict = judge(billed.kwh)
    if verdict == "differs" and billed.as_thousands is not None and judge(billed.as_thousands) != "differs":
        verdict = "undecided"
    nearest = signed
    if nearest is None:
        nearest = least if least is not None and billed.kwh < least else most
    difference = None if verdict == "undecided" or nearest is None else EXACT.subtract(billed.kwh, nearest)
    return BillVerdict(billed.kwh, verdict, difference, least, most)


def _from_cut_readings(energy: Energy, places: Decimal) -> Decimal:
    if energy.basis != "register" or energy.first is None or energy.last is None:
        return energy.kwh or Decimal(0)
    first, last = (kwh.quantize(places, ROUND_DOWN, EXACT) for _, kwh in (energy.first, energy.last))
    return EXACT.subtract(last, first)


def _cut_bound(energy: Energy, rounding: str, places: Decimal) -> Decimal:
    """Returns the least or the most that cut readings can give."""
    if energy.range and energy.kwh == energy.range.least_kwh == energy.range.most_kwh:
        return _from_cut_readings(energy, places)
    ends = (energy.range.least_kwh, energy.range.most_kwh) if energy.range else (None, None)
    bound = ends[rounding == ROUND_UP] or Decimal(0)
    return bound.quantize(places, rounding, EXACT) if energy.basis == "register" else bound
