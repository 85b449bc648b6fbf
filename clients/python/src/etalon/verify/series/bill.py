"""The billed register, and the amount on a bill."""

import re
from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Decimal
from typing import Literal

from ..faults import Fault, require
from ..shape import as_text
from ..text import BLANKS
from .energy import Energy
from .values import EXACT, obis_code

_AMOUNT = re.compile(rf"(\d{{1,15}}(?:[.,]\d{{1,9}})?)[{BLANKS}]*(Wh|[kK][wW][hH]|MWh)", re.ASCII)
_AMBIGUOUS = re.compile(r"[1-9]\d{0,2},\d{3}")
_POWERS = {"Wh": -3, "MWh": 3}
_TOTAL = re.compile(r"1-\w+:1\.8\.[0e]\*255")


@dataclass(frozen=True)
class BillVerdict:
    billed_kwh: Decimal
    verdict: Literal["matches", "differs", "undecided"]
    """`matches`: the bill has the signed energy, rounded half up to the places that it states."""
    difference_kwh: Decimal | None
    """Billed minus signed. None if the energy is undecided."""


def parse_billed(text: str) -> Decimal:
    """Returns the amount in kWh, with the places that it states."""
    match = _AMOUNT.fullmatch(as_text(text, "the billed amount").strip(BLANKS))
    if match is None:
        raise Fault(f"the billed amount {text[:64]!r} is not a number with Wh, kWh or MWh, such as '1234.5 kWh'")
    require(not _AMBIGUOUS.fullmatch(match[1]), f"the comma in {match[1]} may separate thousands or decimals")
    # Adding zero writes out a positive exponent, so 2 MWh is compared as 2000 kWh.
    return EXACT.add(EXACT.scaleb(Decimal(match[1].replace(",", ".")), _POWERS.get(match[2], 0)), 0)


def billed_energy(energies: list[Energy], register: str | None) -> Energy | None:
    if register is not None:
        code = obis_code(register)
        energies = [it for it in energies if it.register == code or it.register.endswith(f":{register}*255")]
    elif len(energies) > 1:
        energies = [it for it in energies if _TOTAL.fullmatch(it.register)]
    return energies[0] if len(energies) == 1 else None


def compare_bill(billed: Decimal, signed: Decimal | None) -> BillVerdict:
    if signed is None:
        return BillVerdict(billed, "undecided", None)
    matches = signed.quantize(billed, ROUND_HALF_UP, EXACT) == billed
    return BillVerdict(billed, "matches" if matches else "differs", EXACT.subtract(billed, signed))
