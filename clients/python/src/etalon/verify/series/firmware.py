"""Changes in the firmware versions that records sign. A change is a notice, and affects no verdict."""

from dataclasses import dataclass

from .records import Counted


@dataclass(frozen=True)
class FirmwareChange:
    """A change in the firmware version that an instrument signs. It may be a lawful update."""

    component: str
    """`gateway`, `meter` or `controller`."""
    from_version: str
    to_version: str
    counter: int
    """Counter of the first record with the new version."""
    time_ms: int | None
    """Time of that record, or None if it has no reliable time."""


def firmware_changes(streams: list[list[Counted]]) -> tuple[FirmwareChange, ...]:
    versions: dict[object, str] = {}
    changes = []
    for it in sorted((it for stream in streams for it in stream), key=lambda it: it.time_ms):
        for component, device, version in it.firmware:
            before = versions.get((component, device), version)
            if before != version:
                time_ms = it.time_ms if it.clock == "set" else None
                changes.append(FirmwareChange(component, before, version, it.counter, time_ms))
            versions[component, device] = version
    return tuple(changes)
