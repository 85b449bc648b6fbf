"""Series: the shared vectors, and the verdicts of TypeScript on the mutations."""

import json
import os
from dataclasses import fields, is_dataclass
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from proof_cases import vectors, verifier_of

from etalon.errors import EtalonError
from etalon.verify import Genesis, SeriesFinding, SeriesVerdict, Verifier
from etalon.verify.series.findings import Period
from etalon.verify.series.increase import increase

SERIES = vectors("series.json")
GENESIS = Genesis.parse(SERIES["genesis"])
HONEST = SERIES["files"][0]["text"]
OPTIONS = {"fromMs": "from_ms", "toMs": "to_ms", "register": "register", "billed": "billed", "proof": "newer_state"}
OPTIONS |= {"serial": "serial", "session": "session", "outlet": "outlet", "user": "user"}


def as_json(value: Any) -> Any:
    """Spells a value as the verdict of TypeScript has it."""
    if is_dataclass(value):
        members = {it.name: getattr(value, it.name) for it in fields(value) if it.name != "state"}
        if isinstance(value, SeriesFinding):
            members = {name: it for name, it in members.items() if it is not None or name == "time_ms"}
        members = {name: it for name, it in members.items() if it is not None or name != "as_thousands_kwh"}
        return {camel_case(name): as_json(it) for name, it in members.items()}
    if isinstance(value, Decimal):
        text = f"{value:f}" if value else "0"
        return text.rstrip("0").rstrip(".") if "." in text else text
    return [as_json(it) for it in value] if isinstance(value, tuple) else value


def camel_case(name: str) -> str:
    first, *rest = name.removesuffix("_version").split("_")
    return (first + "".join(it.title() for it in rest)).replace("kwh", "kWh").replace("Kwh", "KWh")


def verdict_on(text: str, options: dict[str, Any], genesis: Genesis = GENESIS) -> Any:
    if isinstance(options.get("session"), dict):
        options = options | {"session": (options["session"]["fromMs"], options["session"]["toMs"])}
    try:
        verdict = Verifier(genesis).series(text, **{OPTIONS[name]: it for name, it in options.items()})
    except EtalonError as error:
        return error.code
    result = as_json(verdict) | {"knownAtHeight": verdict.state.height}
    result["registers"] = [{name: it[name] for name in ("register", "kWh")} for it in result["registers"]]
    for name in ("first", "last") if verdict.energy and verdict.energy.steps else ():
        result["energy"][name] = dict(zip(("timeMs", "kWh"), result["energy"][name], strict=True))
    return result


def stated_part(found: Any, stated: Any) -> Any:
    """Leaves out the members that a vector does not state. Lists are compared whole."""
    if isinstance(found, dict) and isinstance(stated, dict):
        return {name: stated_part(found[name], it) for name, it in stated.items()}
    return found


@pytest.mark.parametrize("file", SERIES["files"], ids=lambda it: it["name"])
def test_vector(file: Any) -> None:
    for question in file["questions"]:
        found = verdict_on(file["text"], question["options"])
        assert stated_part(found, question["verdict"]) == question["verdict"], question["options"]


def test_a_series_is_read_in_any_encoding() -> None:
    verdict = Verifier(GENESIS).series(HONEST.encode("utf-16"))
    assert isinstance(verdict, SeriesVerdict)
    assert (verdict.complete, verdict.energy and verdict.energy.kwh) == (True, Decimal("2.5"))


@pytest.mark.parametrize(
    ("billed", "verdict", "as_thousands"),
    [("2.500 Wh", "undecided", "2.5"), ("9.000 Wh", "differs", "9"), ("9.000 kWh", "differs", None)],
)
def test_a_likely_thousands_separator_is_reported(billed: str, verdict: str, as_thousands: str | None) -> None:
    bill = verdict_on(HONEST, {"billed": billed})["bill"]
    assert (bill["verdict"], bill.get("asThousandsKWh")) == (verdict, as_thousands)


def test_the_series_of_one_bill_add_up() -> None:
    old, new = (next(it["text"] for it in SERIES["files"] if it["name"] == name) for name in ("replaced", "successor"))
    verifier = Verifier(GENESIS)

    def verdict(billed: str, *texts: str) -> object:
        found = verifier.sum_series(texts, billed=billed)
        return found.complete, found.missing, found.bill and found.bill.verdict

    assert verdict("1.6 kWh", old, new) == (True, (), "matches")
    assert verdict("1.7 kWh", new, old) == (True, (), "differs")
    assert verdict("1.6 kWh", old) == (False, ("meter-8",), "undecided")
    with pytest.raises(EtalonError, match="overlap"):
        verifier.sum_series([old, old])


def test_import_and_export_do_not_add_up() -> None:
    feed_in = next(it["text"] for it in SERIES["files"] if it["name"] == "feed-in")
    found = Verifier(GENESIS).sum_series([HONEST, feed_in], billed="3.5 kWh")
    assert (found.kwh, found.bill and found.bill.verdict) == (None, "undecided")


def test_a_series_of_another_network_is_refused() -> None:
    assert verdict_on(HONEST, {}, verifier_of("1e5742b").genesis) == "proof/other-network"


def test_a_series_beyond_its_bounds_is_refused() -> None:
    document = json.loads(HONEST)
    closing = document["closings"][0]
    lists = ([closing] * 8193, [closing | {"entries": [0] * 65_537}] * 2)
    for text in (HONEST + " " * 33_554_432, *(json.dumps(document | {"closings": it}) for it in lists)):
        assert verdict_on(text, {}) == "proof/too-large"


@pytest.mark.parametrize(
    ("levels", "code"), [(64, "proof/not-proven"), (65, "proof/too-large"), (10**6, "proof/too-large")]
)
def test_deep_nesting_is_refused(levels: int, code: str) -> None:
    assert verdict_on(HONEST.replace("{", f'{{"a":{"[" * (levels - 1)}{"]" * (levels - 1)},', 1), {}) == code


@pytest.mark.parametrize("options", [{"fromMs": "today"}, {"toMs": 1.5}, {"billed": 30}, {"register": 180}])
def test_an_option_of_another_type_is_refused(options: dict[str, Any]) -> None:
    assert verdict_on(HONEST, options) == "verify/bad-option"


def test_a_register_without_a_value_of_the_billed_meter_lacks_its_begin() -> None:
    assert increase([], Period(0, 1), Period(0, 1), print) == "begin-unproven"


@pytest.mark.parametrize("kind", ["series", "bills", "stations"])
def test_every_mutation_has_the_verdict_of_typescript(kind: str) -> None:
    path = os.environ.get("ETALON_MUTATIONS")
    if not path:
        pytest.skip("ETALON_MUTATIONS names no file; test/vectors/proofs/README.md says how to make one")
    differences, number = [], 0
    with Path(f"{path}.{kind}").open("rb") as lines:
        genesis = Genesis.parse(json.loads(next(lines))["genesis"])
        for number, case in enumerate(map(json.loads, lines), 2):
            found, stated = verdict_on(case["text"], case["options"], genesis), case["verdict"]
            if isinstance(found, dict) and isinstance(stated, dict):
                names = [name for name in found | stated if found.get(name) != stated.get(name)]
                differences += [f"line {number}, {it}: {found.get(it)} instead of {stated.get(it)}" for it in names]
            elif type(found) is not type(stated):
                differences.append(f"line {number}: {str(found)[:80]} instead of {str(stated)[:80]}")
    assert number >= 1000
    if differences:
        pytest.fail(f"{len(differences)} differences:\n" + "\n".join(differences[:40]), pytrace=False)
