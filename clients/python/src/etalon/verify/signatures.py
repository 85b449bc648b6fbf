"""Signatures of replicas and members."""

from functools import lru_cache

from nacl.exceptions import CryptoError
from nacl.signing import VerifyKey

from .curves import order_of, verify_ecdsa

SIGNATURES_CACHED_MAX = 4096
"""The receipts of a block share a certificate, and all files share the links, so each is verified once."""

_P = 2**255 - 19
_ORDER_8_Y = 0x05FC536D880238B13933C6D305ACDFD5F098EFF289F4C345B027B2C28F95E826
_SMALL_ORDER_YS = {0, 1, _P - 1, _ORDER_8_Y, _P - _ORDER_8_Y}


def is_acceptable_ed25519_key(key: bytes) -> bool:
    """Tells whether a key has a canonical y and is not of small order."""
    y = int.from_bytes(key, "little") & (2**255 - 1)
    return len(key) == 32 and y < _P and y not in _SMALL_ORDER_YS


def verify_ed25519(key: bytes, message: bytes, signature: bytes) -> bool:
    if len(key) != 32 or len(signature) != 64:
        return False
    try:
        VerifyKey(key).verify(message, signature)
    except CryptoError:
        return False
    return True


def verify_member(key_type: str, key: bytes, message: bytes, signature: bytes) -> bool:
    """Verifies by the rules for members: Ed25519, or P-256 with a compressed key and a low s."""
    if key_type == "ed25519":
        return verify_ed25519(key, message, signature)
    if key_type != "p256" or len(key) != 33 or len(signature) != 64:
        return False
    r, s = int.from_bytes(signature[:32], "big"), int.from_bytes(signature[32:], "big")
    return s <= order_of("p256") // 2 and verify_ecdsa("p256", 256, key, message, r, s)


_cached = lru_cache(SIGNATURES_CACHED_MAX)(verify_member)


def verify_cached(key_type: str, key: bytes, message: bytes, signature: bytes) -> bool:
    """Like `verify_member`, for the short messages of certificates and recoveries."""
    return len(key) <= 33 and len(signature) == 64 and _cached(key_type, key, message, signature)
