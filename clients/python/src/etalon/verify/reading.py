"""A record as a batch holds it, and what its format says about it."""

from dataclasses import dataclass, field
from typing import Any

from .instrument_signatures import InstrumentSignature


@dataclass(frozen=True)
class Record:
    format: str
    message: str
    signature: str | None = None
    counter: int | None = None
    time_ms: int | None = None
    clock: str | None = None


@dataclass(frozen=True)
class Reading:
    signature: InstrumentSignature
    counter: int | None
    counter_signed: bool
    time_ms: int | None = None
    """None also if the clock is unknown."""
    content: dict[str, Any] = field(default_factory=dict)
    """The members of the payload of OCMF or JWS."""
