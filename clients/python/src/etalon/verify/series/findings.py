"""What is wrong with a series, or what its reader should know."""

from dataclasses import dataclass

HOUR_MS = 3_600_000

INVALID = frozenset(("bad-signature", "not-checked", "not-entitled"))
INCOMPLETE = INVALID | {
    *("not-signed", "time-in-future", "record-repeated", "counter-conflict", "counter-gap", "counter-restarted"),
    *("begin-unproven", "end-unproven", "record-hidden", "closings-missing", "other-archive", "proof-too-old"),
    "session-unclear",
}


@dataclass(frozen=True)
class SeriesFinding:
    """docs/reference/proofs.md lists the codes, and the members that each of them has."""

    code: str
    time_ms: int | None
    counter: int | None = None
    count: int | None = None
    register: str | None = None
    delay_ms: int | None = None
    instrument: str | None = None
    serial: str | None = None
    placed: int | None = None

    @property
    def makes_incomplete(self) -> bool:
        """False for a finding that concerns only the quality."""
        return self.code in INCOMPLETE

    @property
    def is_only_time(self) -> bool:
        """Whether a finding `not-signed` concerns only records whose energy counts."""
        return self.placed is not None and self.placed == self.count


@dataclass(frozen=True)
class Period:
    """From `from_ms` until just before `to_ms`."""

    from_ms: int
    to_ms: int

    def has(self, time_ms: int) -> bool:
        """Returns whether a time lies in the period or on one of its boundaries."""
        return self.from_ms <= time_ms <= self.to_ms
