"""Limits on the depth of JSON are counted, so no verdict depends on the stack."""

import json
from typing import Any

import pytest
from proof_cases import fixture, verifier_of

from etalon.errors import EtalonError
from etalon.verify import Genesis
from etalon.verify.exact_json import TooDeep, check_depth, readable
from etalon.verify.faults import Fault
from etalon.verify.message_json import message_object

RELEASE = "1e5742b"


def nested(levels: int) -> str:
    return "[" * levels + "]" * levels


@pytest.mark.parametrize("before", ["0", '""', '"]]"', '"[["', r'"\"]]"', r'"\\"', r'"\\\"[["', '"\ud800é}"', "[],{}"])
def test_only_brackets_outside_of_strings_count(before: str) -> None:
    at_limit, beyond = (f'{{"a":[{before},{nested(levels)}]}}' for levels in (126, 127))
    assert json.loads(check_depth(at_limit))
    with pytest.raises(TooDeep, match="more than 128 levels"):
        check_depth(beyond)


def test_what_follows_the_first_value_is_left_to_the_parser() -> None:
    assert check_depth("{}" + nested(200))


@pytest.mark.parametrize(
    ("name", "method", "code_if_short"),
    [
        ("receipts/measuring.json", "receipt", "receipt/not-proven"),
        ("files/meter.proof.json", "state_file", "proof/not-proven"),
        ("files/batch-record.json", "record", "proof/not-proven"),
        ("files/meter.proof.json", "verify", "proof/not-proven"),
    ],
)
def test_a_deep_file_gets_the_code_of_the_typescript_verifier(name: str, method: str, code_if_short: str) -> None:
    text = fixture(RELEASE, name).replace("{", f'{{"a":{nested(128)},', 1)
    for length, code in [(65_536, code_if_short), (65_537, "proof/too-large")]:
        with pytest.raises(EtalonError, match="more than 128 levels of JSON") as raised:
            getattr(verifier_of(RELEASE), method)(text.ljust(length))
        assert raised.value.code == code


@pytest.mark.parametrize("levels", [129, 10**6])
def test_a_deep_genesis_value_or_message_is_refused(levels: int) -> None:
    with pytest.raises(EtalonError, match="more than 128 levels of JSON") as raised:
        Genesis.parse(nested(levels))
    assert raised.value.code == "genesis/invalid"
    with pytest.raises(Fault, match="more than 128 levels of JSON"):
        readable(nested(levels).encode())
    assert message_object(f'{{"a":{nested(levels)}}}') is None


def test_no_member_of_a_parsed_answer_is_walked_before_it_is_checked() -> None:
    deep: list[Any] = []
    for _ in range(100_000):
        deep = [deep]
    file = json.loads(fixture(RELEASE, "files/meter.proof.json"))
    links = json.loads(fixture(RELEASE, "receipts/after-recovery.json"))["proof"]["views"]
    block = json.loads(fixture(RELEASE, "files/blocks.jsonl").splitlines()[0])
    informed = verifier_of(RELEASE)
    informed.follow(links)

    def assert_refused(call: Any, document: Any, value: Any) -> None:
        for key in list(value) if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else []:
            original, value[key] = value[key], deep
            with pytest.raises(EtalonError):
                call(document)
            value[key] = original
            assert_refused(call, document, original)

    for call, document in [
        (lambda it: informed.state_answer(file["key"], it), file["answer"]),
        (lambda it: verifier_of(RELEASE).follow(it), links),
        (informed.block, block),
    ]:
        call(document)
        assert_refused(call, document, document)
