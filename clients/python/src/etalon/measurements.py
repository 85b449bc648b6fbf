"""The outcome of a measurement by a program that voters run and attest."""

from dataclasses import dataclass, field
from typing import Any

from .errors import EtalonError
from .verify import Receipt


@dataclass(frozen=True)
class ReplicaAttestation:
    """A result with one voter's verified signature."""

    url: str
    replica: int
    view: int
    code_hash: str
    parameters_hash: str
    """Covers the version's parameters together with the device values."""
    result: dict[str, Any]
    """Exactly as it was signed, so measured values are strings."""
    signature: str
    """Base64."""


@dataclass(frozen=True)
class AttestationFailure:
    """An address that was asked, but did not sign."""

    url: str
    error: EtalonError


@dataclass(frozen=True)
class AttestedMeasurement:
    """What `Client.measure` returns. If a result was recorded, `receipt.result["attestation"]` names its attesters."""

    receipt: Receipt
    salt: bytes = field(repr=False)
    """Keep it with the raw data. Nobody can recompute the result without it."""
    dissent: tuple[ReplicaAttestation, ...]
    """Voters that signed a different result. They or the attesters are faulty, or the program is not deterministic."""
    failures: tuple[AttestationFailure, ...]
