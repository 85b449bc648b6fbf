"""The billed register, and the amount on a bill."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from decimal import ROUND_DOWN, ROUND_HALF_UP, ROUND_UP, Decimal
from typing import Literal

from ..faults import Fault, require
from ..shape import as_text
from ..text import BLANKS
from .energy import GAPS, Energy, total_if_known
from .values import EXACT, obis_code, total

_AMOUNT = re.compile(rf"(\d{{1,15}}(?:[.,]\d{{1,24}})?)[{BLANKS}]*(Wh|[kK][wW][hH]|MWh)", re.ASCII)
_AMBIGUOUS = re.compile(r"[1-9]\d{0,2}[.,]\d{3}")
_ROUNDINGS = {"kwh": ROUND_HALF_UP, "least_kwh": ROUND_DOWN, "most_kwh": ROUND_UP}
_POWERS = {"Wh": -3, "MWh": 3}
_TOTAL = re.compile(r"1-\w+:1\.8\.[0e]\*255")
_CHARGED = re.compile(r"1-\w+:17[6-9]\.8\.[0e]\*255")
_EXPORTED = re.compile(r"1-\w+:(?:2|19[2-5])\.")


@dataclass(frozen=True)
class BillVerdict:
    billed_kwh: Decimal
    verdict: Literal["matches", "differs", "undecided"]
    """`matches`: the bill has the signed energy, rounded half up to the places that it states, the sum of the
    charges so rounded, or the difference of the readings cut to those places (for one charge, those in whole Wh).
    `differs`: no energy in the range gives the bill."""
    difference_kwh: Decimal | None
    """Billed minus signed, or minus the nearer end of the range if no energy is signed. None if undecided."""
    least_kwh: Decimal | None = None
    """The range of the energy in the whole period. None if the records give no such bound."""
    most_kwh: Decimal | None = None
    as_thousands_kwh: Decimal | None = None
    """The value of an amount such as 3.900 if its point is a thousands separator. None unless that seems intended."""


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

    amount = in_kwh(match[1].replace(",", "."))
    if _places(amount) > 9:
        amount = _plain(_rounded(amount, 6))
    return Billed(amount, in_kwh(match[1].replace(".", "")) if is_ambiguous else None)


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
    return None if energy and is_export(energy.register) and not GAPS.isdisjoint(codes) else energy


def is_export(register: str) -> bool:
    return _EXPORTED.match(register) is not None


def _usual_registers(energies: list[Energy]) -> list[Energy]:
    if len(energies) == 1:
        return energies
    imported = [it for it in energies if _TOTAL.fullmatch(it.register)]
    if len(imported) > 1:
        return []
    totals = imported + [it for it in energies if _CHARGED.fullmatch(it.register)]
    others = [it for it in energies if not _EXPORTED.match(it.register)]
    return totals or (others if len(others) == 1 else [])


def _places(number: Decimal) -> int:
    return -int(number.as_tuple().exponent)


def _plain(number: Decimal) -> Decimal:
    """Drops the zeros at the end of the fraction."""
    return EXACT.add(EXACT.normalize(number), 0)


def _rounded(number: Decimal, places: int, rounding: str = ROUND_HALF_UP) -> Decimal:
    return number.quantize(Decimal(1).scaleb(-places), rounding, EXACT)


def _figure(energy: Energy | None, figure: str) -> Decimal | None:
    return getattr(energy if energy is None or figure == "kwh" else energy.range, figure, None)


def total_of(energies: Sequence[Energy | None], figure: str) -> Decimal | None:
    """Adds up `kwh`, `least_kwh` or `most_kwh` of all energies. Returns None if one lacks it."""
    return total_if_known([_figure(it, figure) for it in energies])


def compare_bill(billed: Billed, energies: Sequence[Energy | None], is_covered: bool) -> BillVerdict:
    """Compares a bill with the sum of its meters. `is_covered` is false if they leave out a part of the period."""
    signed, least = total_of(energies, "kwh"), total_of(energies, "least_kwh")
    most = total_of(energies, "most_kwh") if is_covered else None

    def judge(stated: Decimal) -> Literal["matches", "differs", "undecided"]:
        places = min(_places(stated), max(3, _places(stated if signed is None else _plain(signed))))
        amount = _rounded(stated, places)

        def written(exact: Decimal, figure: str) -> list[Decimal]:
            of_parts = [
                total(_from_rounded_parts(it, figure, places, readings) for it in energies if it)
                for readings in (ROUND_DOWN, ROUND_HALF_UP)
            ]
            return [_rounded(it, places) for it in (exact, *of_parts)]

        if signed is not None and amount in written(signed, "kwh"):
            return "matches"
        if places == 3 and _is_in_whole_wh(amount, energies):
            return "matches"
        is_below = least is not None and amount < min(written(least, "least_kwh"))
        is_above = most is not None and amount > max(written(most, "most_kwh"))
        return "differs" if is_below or is_above else "undecided"

    as_decimal = judge(billed.kwh)
    verdict = as_decimal
    if verdict == "differs" and billed.as_thousands is not None and judge(billed.as_thousands) != "differs":
        verdict = "undecided"
    nearest = signed
    if nearest is None:
        nearest = least if least is not None and billed.kwh < least else most
    difference = None if verdict == "undecided" or nearest is None else EXACT.subtract(billed.kwh, nearest)
    is_far_too_low = least is not None and EXACT.multiply(billed.kwh, 10) < least
    intended = billed.as_thousands if verdict != as_decimal or is_far_too_low else None
    return BillVerdict(billed.kwh, verdict, difference, least, most, intended)


def _is_in_whole_wh(amount: Decimal, energies: Sequence[Energy | None]) -> bool:
    """OCPP carries the readings of a charge in whole Wh, truncated or rounded, and a backend bills their difference."""
    energy = energies[0] if len(energies) == 1 else None
    if not (energy and energy.basis == "transactions" and len(energy.steps) == 1 and energy.first and energy.last):
        return False
    first, last = energy.first[1], energy.last[1]
    return any(
        amount == EXACT.subtract(_rounded(last, 3, it), _rounded(first, 3, it)) for it in (ROUND_DOWN, ROUND_HALF_UP)
    )


def _from_rounded_parts(energy: Energy, figure: str, places: int, readings: str) -> Decimal:
    """A bill often rounds each charge, or subtracts readings that were truncated or rounded."""
    is_exact = figure == "kwh" or energy.kwh == _figure(energy, "least_kwh") == _figure(energy, "most_kwh")
    if energy.basis == "register" and is_exact and energy.first and energy.last:
        return EXACT.subtract(*(_rounded(kwh, places, readings) for _, kwh in (energy.last, energy.first)))
    parts = [getattr(it, figure) or Decimal(0) for it in energy.charges]
    rest = EXACT.subtract(_figure(energy, figure) or 0, total(parts))
    lost = _most_lost_records(energy) if energy.basis == "transactions" and figure == "most_kwh" else 0
    if lost > 0:
        unknown = lost - 1 + sum(not it.whole for it in energy.charges)
        rest = EXACT.add(rest, Decimal(unknown).scaleb(-places))
    rounding = _ROUNDINGS[figure]
    return _rounded(total([*(_rounded(it, places, rounding) for it in parts), rest]), places, rounding)


def _most_lost_records(energy: Energy) -> int:
    """If the counters do not tell the number, each watt hour that no known charge explains may be a charge."""
    if energy.missing_records is not None:
        return energy.missing_records
    known = total((it.most_kwh if it.whole else it.kwh) or Decimal(0) for it in energy.charges)
    unexplained = EXACT.subtract(_figure(energy, "most_kwh") or 0, known)
    return int(EXACT.scaleb(_rounded(unexplained, 3, ROUND_UP), 3))
