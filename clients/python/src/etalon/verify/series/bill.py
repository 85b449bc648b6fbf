"""The billed register, and the amount on a bill."""

import re
from dataclasses import dataclass
from decimal import ROUND_DOWN, ROUND_HALF_UP, ROUND_UP, Decimal
from typing import Literal

from ..faults import Fault, require
from ..shape import as_text
from ..text import BLANKS
from .energy import Energy
from .values import EXACT, obis_code

_AMOUNT = re.compile(rf"(\d{{1,15}}(?:[.,]\d{{1,9}})?)[{BLANKS}]*(Wh|[kK][wW][hH]|MWh)", re.ASCII)
_AMBIGUOUS = re.compile(r"[1-9]\d{0,2}[.,]\d{3}")
_POWERS = {"Wh": -3, "MWh": 3}
_TOTAL = re.compile(r"1-\w+:1\.8\.[0e]\*255")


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


def billed_energy(energies: list[Energy], register: str | None) -> Energy | None:
    if register is not None:
        code = obis_code(register)
        energies = [it for it in energies if it.register == code or it.register.endswith(f":{register}*255")]
    elif len(energies) > 1:
        energies = [it for it in energies if _TOTAL.fullmatch(it.register)]
    return energies[0] if len(energies) == 1 else None


def compare_bill(billed: Billed, energy: Energy | None, is_covered: bool) -> BillVerdict:
    """`is_covered` is false if the meter was in place only for a part of the period."""
    if energy is None:
        return BillVerdict(billed.kwh, "undecided", None)
    least = energy.range.least_kwh if energy.range else None
    most = energy.range.most_kwh if energy.range and is_covered else None

    def judge(amount: Decimal) -> Literal["matches", "differs", "undecided"]:
        def written(*totals: Decimal) -> list[Decimal]:
            return [it.quantize(amount, ROUND_HALF_UP, EXACT) for it in totals]

        if energy.kwh is not None and amount in written(energy.kwh, _from_cut_readings(energy, amount)):
            return "matches"
        is_below = least is not None and amount < min(written(least, _cut_bound(energy, least, ROUND_DOWN, amount)))
        is_above = most is not None and amount > max(written(most, _cut_bound(energy, most, ROUND_UP, amount)))
        return "differs" if is_below or is_above else "undecided"

    verdict = judge(billed.kwh)
    if verdict == "differs" and billed.as_thousands is not None and judge(billed.as_thousands) != "differs":
        verdict = "undecided"
    nearest = energy.kwh
    if nearest is None:
        nearest = least if least is not None and billed.kwh < least else most
    difference = None if verdict == "undecided" or nearest is None else EXACT.subtract(billed.kwh, nearest)
    return BillVerdict(billed.kwh, verdict, difference, least, most)


def _from_cut_readings(energy: Energy, places: Decimal) -> Decimal:
    if energy.basis != "register" or energy.first is None or energy.last is None:
        return energy.kwh or Decimal(0)
    first, last = (kwh.quantize(places, ROUND_DOWN, EXACT) for _, kwh in (energy.first, energy.last))
    return EXACT.subtract(last, first)


def _cut_bound(energy: Energy, bound: Decimal, rounding: str, places: Decimal) -> Decimal:
    """Returns the least or the most that cut readings can give."""
    if energy.range and energy.kwh == energy.range.least_kwh == energy.range.most_kwh:
        return _from_cut_readings(energy, places)
    return bound.quantize(places, rounding, EXACT) if energy.basis == "register" else bound
