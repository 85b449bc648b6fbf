"""Python gives the verdict of TypeScript on every mutation."""

import json
import os
from pathlib import Path

import pytest
from proof_cases import Cases


def test_every_mutation_has_the_verdict_of_typescript() -> None:
    path = os.environ.get("ETALON_MUTATIONS")
    if not path:
        pytest.skip("ETALON_MUTATIONS names no file; test/vectors/proofs/README.md says how to make one")
    cases = Cases(json.loads(Path(path).read_bytes()))
    assert {"proven", "not-proven"} <= {case["verdict"] for case in cases.cases}
    found = cases.disagreements()
    if found:
        pytest.fail(f"{len(found)} of {len(cases.cases)} verdicts differ:\n" + "\n".join(found[:40]), pytrace=False)
