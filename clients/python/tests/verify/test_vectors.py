"""The shared vectors of test/vectors/proofs."""

from typing import Any

import pytest
from proof_cases import Cases, vectors

from etalon.errors import EtalonError
from etalon.verify import Genesis, Verifier
from etalon.verify.instrument_signatures import InstrumentSignature
from etalon.verify.signatures import verify_member
from etalon.verify.transaction import check_transaction, encode_body, transaction_id

TRANSACTIONS = vectors("transactions.json")
FILES = vectors("files.json")
CASES = Cases(FILES)


def name_of(vector: Any) -> str:
    return str(vector["name"])


@pytest.mark.parametrize("vector", vectors("signatures.json"), ids=name_of)
def test_signature(vector: Any) -> None:
    key, message, signature = (bytes.fromhex(vector[name]) for name in ("key", "message", "signature"))
    if " " in vector["scheme"]:
        curve, digest, encoding = vector["scheme"].split()
        valid = InstrumentSignature(message, signature, encoding, curve, int(digest[3:])).judge(curve, key) == "good"
    else:
        valid = verify_member(vector["scheme"], key, message, signature)
    assert valid == vector["valid"]


@pytest.mark.parametrize("vector", TRANSACTIONS["cases"], ids=name_of)
def test_transaction(vector: Any) -> None:
    network_id, encoded = bytes.fromhex(TRANSACTIONS["network"]), bytes.fromhex(vector["transaction"])
    if vector["id"] is None:
        with pytest.raises(EtalonError, match=r"^transaction/"):
            check_transaction(network_id, encoded)
        return
    fields = dict(vars(check_transaction(network_id, encoded)))
    assert fields.pop("id").hex() == vector["id"]
    assert transaction_id(network_id, encode_body(network_id, **fields)).hex() == vector["id"]


@pytest.mark.parametrize("name", FILES["networks"])
def test_network(name: str) -> None:
    network = FILES["networks"][name]
    verifier = Verifier(Genesis.parse(network["genesis"]))
    verifier.follow(network["links"])
    assert (verifier.genesis.network_id.hex(), verifier.newest_view) == (network["id"], len(network["links"]))


@pytest.mark.parametrize("case", CASES.cases, ids=name_of)
def test_file(case: Any) -> None:
    verdict, reason = CASES.verdict(case)
    assert verdict == case["verdict"], reason


def test_records_that_contain_a_recovery() -> None:
    assert Cases(vectors("recovery.json")).disagreements() == []
