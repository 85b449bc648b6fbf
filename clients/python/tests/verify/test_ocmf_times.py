"""The forms of a time in OCMF."""

import pytest

from etalon.verify.ocmf import time_of

START_MS = 1_772_323_200_000


@pytest.mark.parametrize(
    ("text", "time_ms"),
    [
        ("2026-02-28T23:30:00,000-00:30", START_MS),
        ("2026-03-01T00:00:00Z", START_MS),
        ("2026-03-01T01:00:00.5+01", START_MS + 500),
        ("2026-03-01T00:00:00.123999+0000", START_MS + 123),
        ("2026-03-01T00:00:00,000", None),
        ("2026-03-01T00:00:00,000+15:00", None),
    ],
)
def test_reads_the_forms_of_iso_8601(text: str, time_ms: int | None) -> None:
    assert time_of(text) == time_ms
