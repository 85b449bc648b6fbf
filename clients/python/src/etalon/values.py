"""JSON as contracts take it, and measured values as `Decimal`."""

import json
import re
from collections.abc import Mapping
from decimal import Decimal
from numbers import Integral
from typing import Any

from .errors import EtalonError

INTEGER_MAX = 2**53 - 1
"""Largest integer that JSON carries exactly."""
DEPTH_MAX = 8
"""Lists and objects around a value of the arguments."""
DECIMAL_LENGTH_MAX = 64
"""Characters of a decimal number that a contract reads."""

_DECIMAL = re.compile(r"[+-]?[0-9]+(\.[0-9]+)?([eE][+-]?[0-9]{1,3})?")
# The members that are decimal numbers, by the member that says what they measure.
_MEASURED = {"unit": ("value", "uncertainty", "coverageFactor", "coverageProbability"), "currency": ("amount",)}


def to_json(value: object) -> str:
    """Returns compact JSON in which each `Decimal` is a text with all its digits.

    Raises `client/bad-arguments` for a `float`, and for anything else that JSON cannot carry exactly.

    >>> to_json({"value": Decimal("12.50")})
    '{"value":"12.50"}'
    """
    return json.dumps(_plain(value, "args", 0), ensure_ascii=False, separators=(",", ":"))


def _plain(value: object, place: str, depth: int) -> object:
    def refusal(reason: str) -> EtalonError:
        return EtalonError("client/bad-arguments", f"{place} {reason}")

    if depth > DEPTH_MAX:
        error = refusal(f"lies {depth} levels deep, and the limit is {DEPTH_MAX}")
        error.remedy = "Pass the value in fewer lists and objects, or as a text."
        raise error
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, str):
        if re.search("[\ud800-\udfff]", value):
            raise refusal("contains half of a surrogate pair")
        return value
    if isinstance(value, Integral):
        if abs(int(value)) > INTEGER_MAX:
            raise refusal("is an integer beyond 2^53 - 1; pass it as a text")
        return int(value)
    if isinstance(value, float):
        error = refusal(f"is the float {value}, which does not keep the digits of a measured value")
        error.remedy = 'Pass a Decimal that is made from a text, such as Decimal("12.50"), or an int.'
        raise error
    if isinstance(value, Decimal):
        exponent = value.as_tuple().exponent
        if not isinstance(exponent, int):
            raise refusal(f"is {value}, not a finite number")
        # 1.2E+3 states fewer digits than 1200, so it keeps its exponent.
        text = format(value, "f" if -DECIMAL_LENGTH_MAX < exponent <= 0 else "e")
        if len(text) > DECIMAL_LENGTH_MAX:
            raise refusal(f"has more than {DECIMAL_LENGTH_MAX} characters")
        return text
    if isinstance(value, Mapping):
        if not all(isinstance(name, str) for name in value):
            raise refusal("has a name that is not a text")
        return {_plain(name, place, depth): _plain(it, f"{place}.{name}", depth + 1) for name, it in value.items()}
    if isinstance(value, list | tuple):
        return [_plain(it, f"{place}[{index}]", depth + 1) for index, it in enumerate(value)]
    raise refusal(f"is of the type {type(value).__name__}, which has no JSON form")


def with_decimals(value: Any) -> Any:
    """Returns a copy of JSON in which measured values are `Decimal`. Trailing zeros are kept.

    These are `value`, `uncertainty`, `coverageFactor` and `coverageProbability` of an object with a `unit`, and
    `amount` of one with a `currency`. A text that is not a decimal number stays a text.

    >>> with_decimals({"value": "12.50", "unit": "kWh"})["value"]
    Decimal('12.50')
    """
    if isinstance(value, list):
        return [with_decimals(it) for it in value]
    if not isinstance(value, dict):
        return value
    measured = {name for marker, names in _MEASURED.items() if marker in value for name in names}
    return {
        name: Decimal(it) if name in measured and isinstance(it, str) and _DECIMAL.fullmatch(it) else with_decimals(it)
        for name, it in value.items()
    }
