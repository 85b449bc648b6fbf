"""The history of test/vectors/verdicts has the same verdicts here as in the other programs."""

import json
import time
from pathlib import Path

import pytest
from client_support import raises
from test_examples import PACKAGE, run

from etalon import SignedTime, judge_anchored, result_of, signed_time_of

HISTORY = Path(__file__).parents[4] / "test/vectors/verdicts/history.jsonl"


@pytest.fixture(scope="module")
def readings(network):
    """Replays the history. Returns the event of each reading, with its line."""
    names = ("nmi", "notified", "maker", "utility")
    clients = {name: network.client(identity=network.admin(name), publish_personal_data=True) for name in names}
    lines, last_ms, mark_ms = {}, 0, 0
    start = clients["nmi"].height() + 1
    for line in map(json.loads, HISTORY.read_text().splitlines()):
        if "mark" in line:
            mark_ms = last_ms + 1
            while time.time() * 1_000 <= mark_ms:
                time.sleep(0.001)
            continue
        args = {name: mark_ms if value == "mark" else value for name, value in line["args"].items()}
        receipt = clients[line["by"]].submit("pki", line["method"], args)
        result_of(receipt)
        lines[receipt.transaction], last_ms = line, receipt.time_ms
    events = clients["notified"].events("pki", start=start, follow=False)
    return [(event, lines[event.transaction]) for event in events if event.name == "pki/anchored"]


def state_of(network, instrument):
    client = network.client()
    return client.state(f"pki/instruments/{instrument}", min_height=client.height())


def test_each_reading_has_the_verdict_of_the_history(network, readings):
    states = {name: state_of(network, name) for name in {event.data["instrument"] for event, _ in readings}}
    found = [judge_anchored(states[event.data["instrument"]], event) for event, _ in readings]
    assert len(found) == HISTORY.read_text().count('"verdict"')
    assert [(it.verdict, it.reason) for it in found] == [(line["verdict"], line["reason"]) for _, line in readings]
    with raises("proof/not-proven"):
        judge_anchored(states["paused"], readings[0][0])


def test_the_signed_time_says_what_limits_its_meaning(readings):
    assert [signed_time_of(readings[index][0]) for index in (0, 4, 5, -1)] == [
        SignedTime(1_769_940_000_000, False, "synchronized"),
        None,
        SignedTime(1_771_754_400_000, False, "unknown"),
        SignedTime(1_773_136_800_000, True, "informative"),
    ]


def test_the_inspector_counts_only_valid_readings_and_names_what_it_lacks(network, readings, tmp_path):
    pytest.importorskip("pandas", reason="the inspector needs the extra `examples`")
    output = run(network, PACKAGE / "examples/inspector.py", "stolen", tmp_path / "readings.png").splitlines()
    assert "Not shown: 718 records in its batches, and any of the" in output[1]
    lines = [line for event, line in readings if event.data["instrument"] == "stolen"]
    for row, line in zip(output[3:9], lines, strict=True):
        assert f" {line['verdict']} " in row and row.endswith(line["reason"])
    assert "2026-02-21 10:00:00" in output[6]
    assert output[-1] == "12.0 kWh between 2 verified readings of an entitled key"
