"""Texts that instruments and vehicles sign. Each function returns the UTF-8 bytes."""

import hashlib
import json
from collections.abc import Mapping
from typing import Literal

from .errors import EtalonError

Clock = Literal["unknown", "informative", "relative", "synchronized"]

SALT_BYTES = 32


def _lines(*fields: str | int) -> bytes:
    return "\n".join(str(field) for field in fields).encode()


def possession(organization: str, instrument: str, key: str) -> bytes:
    """The new key of an instrument signs this. `key` is the hex of its uncompressed point, or of its Ed25519 key."""
    return _lines("etalon pki possession 2", organization, instrument, key)


def record(instrument: str, counter: int, time_ms: int, clock: Clock, message: str) -> bytes:
    """An instrument signs this for a record of the format `etalon-2`."""
    return _lines("etalon pki record 2", instrument, counter, time_ms, clock, message)


def _ordered(value: object) -> object:
    """Canonical JSON orders names by their UTF-16 code units, and Python by their code points."""
    if isinstance(value, Mapping):
        return {name: _ordered(value[name]) for name in sorted(value, key=lambda name: name.encode("utf-16-be"))}
    return [_ordered(item) for item in value] if isinstance(value, (list, tuple)) else value


def raw_data(network: str, instrument: str, system: str, counter: int, inputs: Mapping[str, object]) -> bytes:
    """An instrument signs this for `measuring`. `network` is the hex of its id, and all numbers are integers."""
    text = json.dumps(_ordered(inputs), separators=(",", ":"), ensure_ascii=False)
    return _lines("etalon measuring raw data 1", network, instrument, system, counter, text)


def salted_input_hash(salt: bytes, data: bytes) -> str:
    """Returns the hash under which a program's raw data appears on the ledger, in hex. `salt` is 32 random bytes."""
    if not isinstance(salt, bytes | bytearray) or len(salt) != SALT_BYTES:
        error = EtalonError("client/bad-arguments", f"the salt is not {SALT_BYTES} bytes")
        error.remedy = f"Use `secrets.token_bytes({SALT_BYTES})`."
        raise error
    return hashlib.sha256(b"etalon measuring input 2\n" + salt + data).hexdigest()


def input_hash(network: str, instrument: str, system: str, counter: int, salted_hash: str) -> bytes:
    """An instrument signs this if a program evaluates its raw data. `salted_hash` is from `salted_input_hash`."""
    return _lines("etalon measuring raw data 2", network, instrument, system, counter, salted_hash)


def fuel_commitment(
    vehicle: str,
    dispenser: str,
    sequence: int,
    *,
    volume_microlitre: int,
    samples: int,
    stationary: bool,
    nonce: str,
    level_after_ppm: int | None = None,
) -> str:
    """Returns the hash by which a vehicle commits to a reading. `nonce` is the hex of 32 random bytes."""
    level = [] if level_after_ppm is None else [level_after_ppm]
    reading = [vehicle, dispenser, str(sequence), str(volume_microlitre), str(samples), str(stationary).lower()]
    return hashlib.sha256(_lines("etalon fuel reading 1", *reading, *level, nonce)).hexdigest()


def fuel_commit(vehicle: str, dispenser: str, sequence: int, commitment: str) -> bytes:
    """A vehicle signs this with its Ed25519 key for `fuel.commit`."""
    return _lines("etalon fuel commit 1", vehicle, dispenser, sequence, commitment)
