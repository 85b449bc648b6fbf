"""Records that are a compact JSON Web Signature (RFC 7515)."""

from fractions import Fraction

from .faults import Fault, require
from .instrument_signatures import InstrumentSignature
from .message_json import Number, message_object
from .reading import Reading
from .shape import COUNT_MAX, as_object, as_text
from .text import from_base64url

HEADER_LENGTH_MAX = 1024
NUMBER_LENGTH_MAX = 64
EXPONENT_MAX = 60

_CURVES = {
    **{"ES256": "p256", "ES384": "p384", "ES512": "p521", "ES256K": "secp256k1"},
    **dict.fromkeys(("EdDSA", "Ed25519"), "ed25519"),
    **dict.fromkeys(("RS256", "RS384", "RS512"), "rsa"),
}


def read_jws(message: str, instrument: str) -> Reading:
    parts = message.split(".")
    require(len(parts) == 3, "the JWS does not have three parts")
    require(len(parts[0]) <= HEADER_LENGTH_MAX, "the header of the JWS is too long")
    header = as_object(message_object(_text(parts[0])), "the header of the JWS")
    algorithm = as_text(header.get("alg"), "alg")
    require(algorithm in _CURVES and header.keys().isdisjoint(("crit", "b64")), "the JWS needs an unknown feature")
    payload = _text(parts[1])
    claims = (message_object(payload) if payload.startswith("{") else None) or {}
    subject = claims.get("sub")
    require(not isinstance(subject, str) or subject == instrument, "the JWS is about another instrument")
    signed = f"{parts[0]}.{parts[1]}".encode()
    signature = InstrumentSignature(signed, _bytes(parts[2]), "compact", _CURVES[algorithm])
    counter = _count(claims.get("counter"), 1, whole=True)
    return Reading(signature, counter, counter is not None, _count(claims.get("iat"), 1000, whole=False), claims)


def _bytes(part: str) -> bytes:
    data = from_base64url(part)
    if data is None:
        raise Fault("a part of the JWS is not base64url")
    return data


def _text(part: str) -> str:
    try:
        return _bytes(part).decode()
    except UnicodeDecodeError:
        raise Fault("a part of the JWS is not UTF-8") from None


def _count(claim: object, factor: int, *, whole: bool) -> int | None:
    """Returns the claim times `factor`, cut off toward zero. With `whole`, it must be written as an integer."""
    if not isinstance(claim, Number) or len(claim.literal) > NUMBER_LENGTH_MAX:
        return None
    digits, _, power = claim.literal.lower().partition("e")
    exponent = int(power or 0)
    if abs(exponent) > EXPONENT_MAX or (whole and len(digits.partition(".")[2]) > exponent):
        return None
    count = int(Fraction(claim.literal) * factor)
    return count if 0 <= count <= COUNT_MAX else None
