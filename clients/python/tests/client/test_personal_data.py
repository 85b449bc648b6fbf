import base64
import json
from pathlib import Path

import pytest
from client_support import raises

from etalon._personal_data import refuse_personal_data

TEXTS = json.loads((Path(__file__).parents[4] / "test/client/personal-texts.json").read_text())
CARD = 'OCMF|{"IS":true,"ID":"1F2D3A4F"}|{"SD":"00"}'
ENERGY = {"energy": {"startMs": 0, "intervalMinutes": 15, "energyWattHour": [1]}}


def alfen(user):
    return f"AP;0;3;KEY;{base64.b32encode(bytes(54) + user.ljust(28, bytes(1))).decode()};SIGNATURE"


@pytest.mark.parametrize(
    "message",
    [
        CARD,
        CARD[:-15],
        CARD.replace("ID", "\\u0049D"),
        json.dumps({"signedMeterData": CARD}),
        "128.8.0(SI:CARD-1*1*tx-42)",
        alfen(b"CARD-1"),
        "AP;damaged",
        "1b1b1b1b01010101",
        "<ChargingProcess>",
    ],
)
def test_a_user_is_found_whichever_format_the_call_states(message):
    record = {"format": "etalon-2", "message": message}
    for contract, args in [("pki", record), ("pki", {"record": record}), ("logbook", {"payload": message})]:
        with raises("cli/personal-data"):
            refuse_personal_data(contract, "method", args)


@pytest.mark.parametrize("message", [CARD.replace("1F2D3A4F", " "), alfen(b""), "(SI:*1*tx)"])
def test_a_record_without_a_user_passes(message):
    refuse_personal_data("pki", "anchor", {"format": "ocmf", "message": message})


def test_an_id_is_a_user_only_in_ocmf():
    message = '{"ID":"of a reading"}'
    refuse_personal_data("pki", "anchor", {"format": "etalon-2", "message": message})
    with raises("cli/personal-data"):
        refuse_personal_data("pki", "anchor", {"format": "ocmf", "message": message})


@pytest.mark.parametrize("payload", TEXTS["honest"])
def test_honest_text_passes_as_in_typescript(payload):
    refuse_personal_data("logbook", "append", {"payload": payload})


@pytest.mark.parametrize("payload", TEXTS["personal"])
def test_personal_text_is_refused_as_in_typescript(payload):
    with raises("cli/personal-data"):
        refuse_personal_data("logbook", "append", {"payload": payload})


def test_a_client_sends_neither_a_user_nor_a_load_profile(network):
    requests = []
    client = network.client(lambda _, request: requests.append(request))
    with raises("cli/personal-data", "publish_personal_data=True"):
        client.pki.anchor(instrument="absent", format="ocmf", message=CARD)
    for method, inputs in [("measure", ENERGY), ("measureCode", json.dumps(ENERGY))]:
        with raises("cli/personal-data", "load profile"):
            client.prepare("measuring", method, {"system": "flat", "version": "1.0.0", "inputs": inputs})
    assert requests == []


def test_the_option_allows_personal_data(network):
    client = network.client(publish_personal_data=True)
    assert client.pki.anchor(instrument="absent", format="ocmf", message=CARD).code == "pki/unknown-instrument"
