"""Signatures of instruments, in their three encodings."""

from dataclasses import dataclass
from typing import Literal

from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature

from .curves import CURVES, in_range, order_of, verify_ecdsa
from .signatures import verify_ed25519

Encoding = Literal["compact", "der", "loose"]


@dataclass(frozen=True)
class InstrumentSignature:
    message: bytes
    signature: bytes | None
    """None if its base64 is invalid."""
    encoding: Encoding
    curve: str | None = None
    """The curve or algorithm that the record names, if any."""
    hash_bits: int | None = None
    """None for the SHA-2 that fits the curve."""

    def judge(self, curve: str, key: bytes) -> Literal["good", "bad", "malformed"]:
        if self.signature is None:
            return "malformed"
        if self.curve not in (None, curve):
            return "bad"
        if curve == "ed25519":
            if len(self.signature) != 64:
                return "malformed"
            return "good" if verify_ed25519(key, self.message, self.signature) else "bad"
        if curve not in CURVES:
            return "bad"
        bits = order_of(curve).bit_length()
        pair = _decode(self.signature, self.encoding, (bits + 7) // 8)
        if pair is None or not in_range(curve, *pair):
            return "malformed"
        hash_bits = self.hash_bits or (256 if bits <= 256 else 384 if bits == 384 else 512)
        return "good" if verify_ecdsa(curve, hash_bits, key, self.message, *pair) else "bad"


def _decode(data: bytes, encoding: Encoding, size: int) -> tuple[int, int] | None:
    if encoding == "compact":
        return _compact(data, size)
    if encoding == "der":
        return _der(data)
    return _der(data) or _compact(data, size) or _padded(data)


def _compact(data: bytes, size: int) -> tuple[int, int] | None:
    if len(data) != 2 * size:
        return None
    return int.from_bytes(data[:size], "big"), int.from_bytes(data[size:], "big")


def _der(data: bytes) -> tuple[int, int] | None:
    try:
        return decode_dss_signature(data)
    except ValueError:
        return None


def _padded(data: bytes) -> tuple[int, int] | None:
    """Reads what looks like DER, with integers that are unsigned and have any number of leading zeros."""
    start = 3 if data[1:2] == b"\x81" else 2
    if len(data) < start or data[0] != 0x30 or data[start - 1] != len(data) - start:
        return None
    rest, numbers = data[start:], []
    for _ in range(2):
        if len(rest) < 2 or rest[0] != 2 or len(rest) < 2 + rest[1]:
            return None
        numbers.append(int.from_bytes(rest[2 : 2 + rest[1]], "big"))
        rest = rest[2 + rest[1] :]
    return None if rest else (numbers[0], numbers[1])
