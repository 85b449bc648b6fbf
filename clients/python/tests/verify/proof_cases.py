"""Reads the vectors and the fixtures, and gives verdicts in the form of test/vectors/proofs/README.md."""

import json
from pathlib import Path
from typing import Any

from etalon.errors import EtalonError
from etalon.verify import Genesis, RecordVerdict, Verifier

TEST = Path(__file__).resolve().parents[4] / "test"


def vectors(name: str) -> Any:
    return json.loads((TEST / "vectors" / "proofs" / name).read_bytes())


def fixture(release: str, name: str) -> str:
    return (TEST / "fixtures" / release / name).read_text("utf-8")


def verifier_of(release: str) -> Verifier:
    return Verifier(Genesis.parse(fixture(release, "network/genesis.json")))


class Cases:
    """A document in the form of files.json."""

    def __init__(self, document: Any) -> None:
        self.cases = document["cases"]
        self._bases = document["bases"]
        self._networks = document["networks"]
        self._geneses = {name: Genesis.parse(network["genesis"]) for name, network in self._networks.items()}

    def verdict(self, case: Any) -> tuple[str, str]:
        """Returns the verdict and its reason."""
        base = self._bases[case["base"]]
        at, length, replacement = case["edit"]
        verifier = Verifier(self._geneses[base["network"]])
        if '"etalon-block-1"' in base["text"]:
            verifier.follow(self._networks[base["network"]]["links"])
        try:
            proven = verifier.verify(base["text"][:at] + replacement + base["text"][at + length :])
        except EtalonError as error:
            return "not-proven", f"{error.code}: {error.message}"
        if isinstance(proven, RecordVerdict):
            return f"{proven.outcome} {proven.signature} {proven.key_status or '-'}", proven.detail
        return "proven", ""

    def disagreements(self) -> list[str]:
        found = []
        for index, case in enumerate(self.cases):
            verdict, reason = self.verdict(case)
            if verdict != case["verdict"]:
                found.append(
                    f"case {index} ({case.get('name')}), base {case['base']}, edit {str(case['edit'])[:100]}: "
                    f"expected {case['verdict']}, got {verdict} ({reason})"
                )
        return found
