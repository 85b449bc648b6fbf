"""The ranking of listed fuel stations, and the evidence on one of them."""

import base64
import json
import secrets
import time

from client_support import raises

from etalon import result_of
from etalon.verify import Verifier

NAME = "=1+1 <b>Zé's</b>"


def months_ago(count):
    now = time.gmtime()
    year, month = divmod(12 * now.tm_year + now.tm_mon - 1 - count, 12)
    return f"{year}-{month + 1:02}"


def test_an_inspector_reads_the_ranking_and_verifies_the_evidence_on_a_station(network):
    region = f"r-{secrets.token_hex(6)}"
    short, fair = f"{region}/short", f"{region}/fair"
    client = network.client()
    stations = [{"id": "fair", "name": "Fair"}, {"id": "short", "name": NAME}]
    result_of(client.fuel.list_stations(region=region, stations=stations))
    common = {"product": "diesel", "method": "level", "uncertaintyPpm": 10_000, "refuels": 30}
    results = [{"station": fair, "deviationPpm": 0, **common}, {"station": short, "deviationPpm": -80_000, **common}]
    report = {"region": region, "from_": months_ago(6), "to": months_ago(1), "calculation": 1, "total": 2, "offset": 0}
    for organization, vehicles in (("nmi", 10), ("utility", 11)):
        fleet = network.client(identity=network.admin(organization))
        own = [{**it, "vehicles": vehicles} for it in results]
        receipt = fleet.fuel.report_survey(survey=secrets.token_hex(32), results=own, **report)
        assert result_of(receipt)["counted"] == 2

    file = client.state(f"fuel/station-evidence/{short}", min_height=receipt.height).file
    ranking = client.fuel.station_ranking(region=region, time_ms=receipt.time_ms)
    verdicts = [(it["station"], it["name"], it["stationVerdict"]) for it in ranking["stations"]]
    assert verdicts == [(short, NAME, "suspect"), (fair, "Fair", "inconclusive")]

    state = Verifier(network.genesis).state_file(file)
    judged = client.fuel.station_verdict(station=short, time_ms=state.time_ms, confirmed=True)
    assert (state.value["listing"]["name"], state.value["results"]) == (NAME, judged["results"])

    changed = json.loads(file)
    value = base64.b64decode(changed["answer"]["value"]).replace(b"-80000", b"-10000")
    changed["answer"]["value"] = base64.b64encode(value).decode()
    with raises("proof/not-proven"):
        Verifier(network.genesis).state_file(json.dumps(changed))


def test_an_inspector_finds_a_suspect_pump_and_clears_only_that_one(network):
    region = f"r-{secrets.token_hex(6)}"
    station = f"{region}/mixed"
    client = network.client()
    result_of(client.fuel.list_stations(region=region, stations=[{"id": "mixed", "name": "Mixed"}]))
    report = {"region": region, "from_": months_ago(6), "to": months_ago(1), "calculation": 1, "total": 1, "offset": 0}
    for organization, vehicles in (("nmi", 10), ("utility", 11)):
        common = {"method": "level", "uncertaintyPpm": 10_000, "refuels": 30, "vehicles": vehicles}
        pumps = [{"pump": it, "deviationPpm": ppm, **common} for it, ppm in (("1", 0), ("2", -90_000), ("3", -70_000))]
        results = [{"station": station, "product": "diesel", "deviationPpm": 0, "pumps": pumps, **common}]
        fleet = network.client(identity=network.admin(organization))
        receipt = fleet.fuel.report_survey(survey=secrets.token_hex(32), results=results, **report)
        assert result_of(receipt)["counted"] == 1

    def suspects(judged):
        return [it["pump"] for it in judged["pumps"] if it["verdict"] == "suspect"]

    file = client.state(f"fuel/station-evidence/{station}", min_height=receipt.height).file
    [ranked] = client.fuel.station_ranking(region=region, time_ms=receipt.time_ms)["stations"]
    assert (ranked["stationVerdict"], suspects(ranked)) == ("inconclusive", ["2", "3"])
    assert len(Verifier(network.genesis).state_file(file).value["pumpResults"]) == 6

    receipt = client.fuel.inspect_station(station=station, pump="2", passed=True)
    assert result_of(receipt)["earlierVerdict"] == "suspect"
    assert suspects(client.fuel.station_verdict(station=station, time_ms=receipt.time_ms, confirmed=True)) == ["3"]
