"""Records in the Open Charge Metering Format."""

import re
from datetime import datetime, timedelta, timezone
from typing import Any

from .faults import Fault, require
from .header import EPOCH
from .instrument_signatures import InstrumentSignature
from .message_json import message_object
from .reading import Reading
from .shape import COUNT_MAX, as_base64, as_hex, as_object, as_text
from .text import BLANKS, length, utf8

MESSAGE_LENGTH_MAX = 32_768
READINGS_MAX = 512
TIME_LENGTH_MAX = 64

_CURVES = {
    **{name: name for name in ("secp192k1", "secp256k1", "secp192r1")},
    **{f"secp{bits}r1": f"p{bits}" for bits in (256, 384, 521)},
    **{f"brainpool{p}{bits}r1": f"brainpoolP{bits}r1" for p in ("", "P") for bits in (256, 384, 512)},
}
_ALGORITHM = re.compile(f"ECDSA-({'|'.join(_CURVES)})-SHA(256|384|512)")
_SEAL_DEFAULTS = {"SA": "ECDSA-secp256r1-SHA256", "SE": "hex", "SM": "application/x-der"}
_PAGE = re.compile("[TF](0|[1-9][0-9]{0,15})")
_TIME_WITH_CLOCK = re.compile("([^ ]*) [IRS]")
_TIME = re.compile(
    r"(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(?:Z|([+-])(0\d|1[0-4])(?::?([0-5]\d))?)",
    re.ASCII,
)


def read_ocmf(message: str) -> Reading:
    require(length(message) <= MESSAGE_LENGTH_MAX, "the OCMF message is too long")
    head, _, rest = message.strip(BLANKS).partition("|")
    payload, bar, seal = rest.rpartition("|")
    require(head == "OCMF" and bar, "the message is not OCMF|payload|seal")
    members = message_object(payload) or {}
    return Reading(_signature(payload, seal), _counter(members.get("PG")), True, _time_ms(members.get("RD")), members)


def _signature(payload: str, text: str) -> InstrumentSignature:
    members = as_object(message_object(text), "the seal")
    seal: dict[str, Any] = _SEAL_DEFAULTS | {name: value for name, value in members.items() if value is not None}
    algorithm = _ALGORITHM.fullmatch(as_text(seal["SA"], "SA"))
    if algorithm is None or seal["SE"] not in ("hex", "base64") or seal["SM"] != "application/x-der":
        raise Fault("the seal has an unknown SA, SE or SM")
    data = as_text(seal.get("SD"), "SD")
    signature = as_hex(data.lower(), "SD") if seal["SE"] == "hex" else as_base64(data, "SD")
    require(signature, "SD is empty")
    return InstrumentSignature(utf8(payload), signature, "loose", _CURVES[algorithm[1]], int(algorithm[2]))


def _counter(page: object) -> int | None:
    match = _PAGE.fullmatch(page) if isinstance(page, str) else None
    return int(match[1]) if match and int(match[1]) <= COUNT_MAX else None


def _time_ms(readings: object) -> int | None:
    """Returns the time of the last reading, if the clock is known in all of them."""
    stamp, text = None, ""
    for reading in readings[:READINGS_MAX] if isinstance(readings, list) else []:
        if isinstance(reading, dict):
            stamp = reading.get("TM", stamp)
            fits = isinstance(stamp, str) and length(stamp) <= TIME_LENGTH_MAX
            match = _TIME_WITH_CLOCK.fullmatch(str(stamp)) if fits else None
            if match is None:
                return None
            text = match[1]
    return time_of(text)


def time_of(text: str) -> int | None:
    """Reads the part of `TM` before its space."""
    time = _TIME.fullmatch(text)
    if time is None:
        return None
    year, month, day, hour, minute, second = map(int, time.groups()[:6])
    decimals, sign, hours, minutes = time.groups("0")[6:]
    ms = int(decimals.ljust(3, "0")[:3])
    offset = timedelta(hours=int(sign + hours), minutes=int(sign + minutes))
    try:
        moment = datetime(year, month, day, hour, minute, second, ms * 1000, timezone(offset))
    except ValueError:
        return None
    return (moment - EPOCH) // timedelta(milliseconds=1)
