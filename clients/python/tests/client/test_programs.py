"""Measurements by a program, past replicas that fail or lie."""

import asyncio
import base64
import hashlib
import json
import secrets
import subprocess
import threading
from decimal import Decimal
from pathlib import Path

import httpx
import pytest
from client_support import forward, is_submission, problem, raises
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from etalon import AsyncClient, ReplicaAttestation, Verifier, _attesters, judge_anchored, result_of, statements
from etalon._attesters import Question

ROOT = Path(__file__).parents[4]
RAW = b"123"
RESULT = {"values": [{"name": "checksum", "value": "0", "unit": r"\one"}], "checks": [], "amounts": []}
OTHER = {**RESULT, "checks": [{"rule": "r", "demand": 'Δθ ≤ 3 °C, "wärme" 🌡', "holds": True}]}


def node(script):
    return subprocess.check_output(["node", "--input-type=module", "-e", script], cwd=ROOT)


def b64(data):
    return base64.b64encode(data).decode()


@pytest.fixture(scope="module")
def heat(network):
    """Approves the test program as `heat` 1.0.0, and registers the system `flat` for it."""
    program = node("""
        import { readFileSync } from 'node:fs'
        import ts from 'typescript'
        const source = readFileSync('test/support/wasi-program.ts', 'utf8')
        const code = ts.transpile(source, { module: 'esnext', target: 'esnext' })
        process.stdout.write((await import(`data:text/javascript,${encodeURIComponent(code)}`)).wasiProgram())
    """)
    maker, notified, utility = (network.client(identity=network.admin(it)) for it in ("maker", "notified", "utility"))
    code_hash, vector_hash = (hashlib.sha256(it).hexdigest() for it in (program, RAW))
    for content, digest in ((program, code_hash), (RAW, vector_hash)):
        result_of(maker.measuring.upload_file(hash=digest, bytes=len(content), part=0, data=b64(content)))
        result_of(maker.measuring.complete_file(hash=digest))
    version = {"software": "heat", "version": "1.0.0", "code_hash": code_hash}
    vectors = [{"rawData": vector_hash, "result": RESULT}]
    terms = {"parameters": "{}", "source_hash": "0" * 64, "vectors": vectors, "certificate": "X"}
    proposed = result_of(maker.measuring.propose_program(**version, **terms))
    result_of(notified.measuring.approve(**version, parameters_hash=proposed["parametersHash"]))
    return utility.measuring.register(system="flat", software="heat").height


class Operator:
    """A client of the system's operator. `saw` lists the replicas that were sent raw data."""

    def __init__(self, network, height, faults=None, other=lambda *_: None, **options):
        def intercept(replica, request):
            if not request.url.path.startswith("/v1/attestations/"):
                return other(replica, request)
            self.saw.append(replica)
            return (faults or {}).get(replica, forward)(request)

        self.saw, self._height = [], height
        self.client = network.client(intercept, **{"identity": network.admin("utility"), **options})

    def measure(self, raw_data=RAW, version="1.0.0", system="flat", **options):
        return self.client.measure(system, version, raw_data, **{"min_height": self._height, **options})


def attesters(measured):
    return [it["replica"] for it in result_of(measured.receipt)["attestation"]["attesters"]]


def changed(**members):
    return lambda request: httpx.Response(200, json=forward(request).json() | members)


def dead(request):
    raise httpx.ConnectError("refused", request=request)


def test_the_statements_equal_those_of_typescript():
    salt, names = bytes(range(32)), {"\uff5e": "\u2028\x7f\n", "🌡": "\ud800", "a": None}
    fields = {"network": "ab", "instrument": "i", "system": "s", "version": "1.0.0", "view": 3}
    fields |= {"codeHash": "c", "parametersHash": "p", "result": OTHER | names}
    expected = node(f"""
        import {{ nobleSuite }} from './dist/src/base/crypto/noble.js'
        import * as rules from './dist/src/metrology/rules/attestation.js'
        const inputHash = rules.saltedInputHash(nobleSuite, Uint8Array.from({list(salt)}), Uint8Array.of(0, 255))
        const fields = {{ ...{json.dumps(fields)}, inputHash }}
        process.stdout.write(rules.inputHashStatement({{ ...fields, counter: 7 }}))
        for (const counter of [undefined, 0]) process.stdout.write(rules.attestationStatement({{ ...fields, counter }}))
    """)
    digest = statements.salted_input_hash(salt, b"\x00\xff")
    attested = ReplicaAttestation("", 0, 3, "c", "p", fields["result"], "")
    signed = [Question("s", "1.0.0", counter, digest, b"", 1).statement("ab", attested) for counter in (None, 0)]
    assert b"".join([statements.input_hash("ab", "i", "s", 7, digest), *signed]) == expected


def test_shows_8_mib_to_two_replicas_and_every_reader_sees_who_attested(network, heat):
    operator, raw_data = Operator(network, heat), b"7" + bytes(8 * 2**20 - 1)
    measured = operator.measure(raw_data)
    receipt, finding = measured.receipt, result_of(measured.receipt)["finding"]
    assert (sorted(operator.saw), measured.dissent, measured.failures) == ([0, 1], (), ())
    assert finding["values"][0]["value"] == Decimal(5)
    assert finding["inputHash"] == statements.salted_input_hash(measured.salt, raw_data)
    event = next(operator.client.events("measuring", start=receipt.height, follow=False))
    named = [{"replica": 0, "organization": "nmi"}, {"replica": 1, "organization": "notified"}]
    for it in (receipt.result, Verifier(network.genesis).verify(receipt.file).result, event.data, event.result):
        assert it["attestation"]["attesters"] == named


def test_the_async_client_records_non_ascii_text_that_an_instrument_signed(network, heat):
    key, salt, raw_data = Ed25519PrivateKey.generate(), secrets.token_bytes(32), b"E" + json.dumps(OTHER).encode()
    maker, notified, utility = (network.client(identity=network.admin(it)) for it in ("maker", "notified", "utility"))
    public = {"public_key": key.public_key().public_bytes_raw().hex(), "curve": "ed25519"}
    result_of(maker.pki.propose(instrument="hm-7", type="heat meter", operator="utility", **public))
    result_of(notified.pki.endorse(instrument="hm-7", attested="register", since_ms=0))
    height = utility.measuring.register(system="metered", software="heat", instrument="hm-7").height
    digest = statements.salted_input_hash(salt, raw_data)
    statement = statements.input_hash(network.genesis.network_id.hex(), "hm-7", "metered", 42, digest)
    options = {"salt": salt, "signed": {"counter": 42, "signature": b64(key.sign(statement))}, "min_height": height}

    async def main():
        async with AsyncClient(network.genesis, network.urls, network.admin("utility"), timeout=30) as client:
            return await client.measure("metered", "1.0.0", raw_data, **options)

    receipt = asyncio.run(main()).receipt
    result = result_of(receipt)
    assert (result["finding"]["checks"], result["signed"]["counter"]) == (OTHER["checks"], 42)
    assert result["quality"] == {"findings": []}

    event = next(it for it in utility.events("measuring", start=receipt.height) if it.name == "measuring/measured")
    before = utility.state("pki/instruments/hm-7", min_height=event.position.height)
    revoked = maker.pki.revoke(instrument="hm-7", reason="key was read out", invalid_since_ms=event.time_ms)
    after = utility.state("pki/instruments/hm-7", min_height=revoked.height)
    assert [judge_anchored(state, event).verdict for state in (before, after)] == ["entitled", "not-entitled"]


@pytest.mark.parametrize(
    ("fault", "code"),
    [
        (dead, "client/unreachable"),
        (lambda _: problem("replica/busy", 429, retryAfterMs=100), "replica/busy"),
        (lambda _: problem("measure/program-failed"), "measure/program-failed"),
        (lambda _: problem("measuring/bad-input"), "measuring/bad-input"),
        (lambda _: problem("measure/not-in-force", 409), "measure/not-in-force"),
        (changed(result=OTHER), "client/unproven"),
        (changed(view=77), "client/unproven"),
        (changed(signature=None), "client/unproven"),
        (lambda _: httpx.Response(200, content=b'{"view":1e999999999}'), "client/unproven"),
    ],
)
def test_asks_exactly_one_more_replica_if_one_fails(network, heat, fault, code):
    operator = Operator(network, heat, {0: fault})
    measured = operator.measure()
    assert (attesters(measured), sorted(operator.saw), measured.dissent) == ([1, 2], [0, 1, 2], ())
    assert [(it.url, it.error.code) for it in measured.failures] == [(network.urls[0], code)]
    operator.measure()
    assert (0 in operator.saw[3:]) == (code == "replica/busy")


def test_reports_a_voter_that_signs_a_different_result(network, heat):
    def lie(request):
        answer, keys = forward(request).json(), json.loads((network.folder / "nmi/keys.json").read_text())
        attested = ReplicaAttestation("", 0, answer["view"], answer["codeHash"], answer["parametersHash"], OTHER, "")
        question = Question("flat", "1.0.0", None, request.url.params["inputHash"], b"", 1)
        key = Ed25519PrivateKey.from_private_bytes(bytes.fromhex(keys["consensusSeed"]))
        signature = key.sign(question.statement(network.genesis.network_id.hex(), attested))
        return httpx.Response(200, json=answer | {"result": OTHER, "signature": b64(signature)})

    operator = Operator(network, heat, {0: lie})
    measured = operator.measure()
    assert (attesters(measured), sorted(operator.saw), measured.failures) == ([1, 2], [0, 1, 2], ())
    assert [(it.replica, it.result) for it in measured.dissent] == [(0, OTHER)]
    operator.measure()
    assert 0 not in operator.saw[3:]


@pytest.mark.parametrize(
    ("claim", "saw", "signers", "code"),
    [
        ({"attestation": {"enabled": False}}, [1, 2], [1, 2], "measure/not-attesting"),
        ({"replica": 9}, [1, 2], [1, 2], "measure/not-attesting"),
        ({"replica": 1}, [0, 1, 2], [1, 2], "api/unauthorized"),
    ],
)
def test_chooses_voters_by_their_status(network, heat, claim, saw, signers, code):
    def status(replica, request):
        return changed(**claim)(request) if (replica, request.url.path) == (0, "/v1/status") else None

    operator = Operator(network, heat, other=status)
    measured = operator.measure()
    assert (sorted(operator.saw), attesters(measured)) == (saw, signers)
    assert [it.error.code for it in measured.failures] == [code]


def test_passes_a_slow_replica(network, heat):
    released = threading.Event()
    operator = Operator(network, heat, {0: lambda request: released.wait(60) and dead(request)})
    measured = operator.measure(timeout=3)
    released.set()
    assert 0 not in attesters(measured) and "no answer within 3 s" in measured.failures[0].error.message


def test_waits_for_a_busy_replica_if_no_other_is_left(network, heat):
    busy = [problem("replica/busy", 429, retryAfterMs=1) for _ in range(2)]
    faults = {0: lambda request: busy.pop() if busy else forward(request)}
    measured = Operator(network, heat, faults, urls=network.urls[:2]).measure()
    assert (attesters(measured), measured.failures, busy) == ([0, 1], (), [])
    always = Operator(network, heat, {0: lambda _: problem("replica/busy", 429)}, urls=network.urls[:2])
    with raises("measure/too-few-attesters", "as the test says"):
        always.measure(timeout=0.5)


def test_a_rejection_needs_two_replicas_and_a_trap_is_never_a_result(network, heat):
    rejected, trapped = Operator(network, heat), Operator(network, heat)
    with raises("measuring/bad-input", "too cold"):
        rejected.measure(b"!too cold")
    with raises("measure/too-few-attesters", "0 of 2 required voters.*unreachable"):
        trapped.measure(b"T")
    assert (len(rejected.saw), len(trapped.saw)) == (2, 4)


def test_logs_an_attempt_with_a_version_that_is_not_in_force(network, heat):
    result = result_of(Operator(network, heat).measure(version="1.0.9").receipt)
    assert (result["outcome"], result["reason"]) == ("refused-version", "unknown")


def test_sends_no_raw_data_if_the_call_cannot_succeed(network, heat):
    operator, alone = Operator(network, heat), Operator(network, heat, urls=network.urls[:1])
    signed = [{"signed": it} for it in ("x", {"counter": "1"}, {"counter": 1, "signature": b"x"})]
    for wrong in ({"raw_data": "text"}, {"raw_data": bytes(8 * 2**20 + 1)}, {"salt": b""}, {"version": 1}, *signed):
        with raises("client/bad-arguments"):
            operator.measure(**wrong)
    with raises("measure/too-few-attesters", "at least 2 addresses, not 1"):
        alone.measure()
    with raises("client/no-identity"):
        Operator(network, heat, identity=network.token()).measure()
    assert operator.saw == alone.saw == []


@pytest.mark.parametrize("moment", ["attestation", "submission"])
def test_collects_the_signatures_again_after_a_view_change(network, heat, moment):
    view, heights, submissions, lock = network.view(), [], [], threading.Lock()

    def change_once(request):
        with lock:
            heights.append(heights[0] if heights else network.change_view())
        return forward(request)

    def submit(_replica, request):
        if is_submission(request):
            submissions.append(change_once(request))
            return submissions[-1]

    faults = {0: change_once, 1: change_once} if moment == "attestation" else {}
    measured = Operator(network, heat, faults, submit).measure()
    assert result_of(measured.receipt)["attestation"]["view"] == view + 1
    assert [it.json()["code"] for it in submissions] == ([""] if faults else ["measuring/other-view", ""])


def test_has_as_many_attesters_as_the_organizations_voted_for(network, heat):
    def vote(count):
        values = json.dumps({"attestersMin": count})
        return network.vote_for({"kind": "parameters", "contract": "measuring", "values": values})

    operator = Operator(network, vote(3))
    try:
        assert attesters(operator.measure()) == sorted(operator.saw) == [0, 1, 2]
    finally:
        vote(1)


def is_independent(measured):
    return result_of(measured.receipt)["attestation"]["independent"]


def test_asks_an_independent_voter_whatever_the_order_and_falls_back(network, heat):
    urls = network.urls[::-1]
    operator = Operator(network, heat, urls=urls)
    measured = operator.measure()
    assert (attesters(measured), sorted(operator.saw), is_independent(measured)) == ([1, 3], [1, 3], True)
    measured = Operator(network, heat, {0: dead, 1: dead}, urls=urls).measure()
    assert (attesters(measured), is_independent(measured), len(measured.failures)) == ([2, 3], False, 2)


def test_a_voter_cannot_pass_for_independent_by_replaying_an_old_state(network, heat):
    paths = [f"/v1/state/{it}" for it in ("governance/parameters/measuring", "measuring/systems/late")]
    old = {it: httpx.get(f"{network.urls[3]}{it}?minHeight={heat}").json() for it in paths}
    height = network.client(identity=network.admin("utility")).measuring.register(system="late", software="heat").height
    for url in network.urls:
        network.client(urls=[url]).state("any", min_height=height)

    def replay(replica, request):
        return httpx.Response(200, json=old[request.url.path]) if replica == 3 and request.url.path in old else None

    assert is_independent(Operator(network, 0, other=replay, urls=network.urls[::-1]).measure(system="late"))


def test_sends_no_raw_data_without_the_independent_voter_that_the_network_demands(network, heat):
    def vote(demands):
        values = json.dumps({"attestersMin": 1, "independentAttester": demands})
        return network.vote_for({"kind": "parameters", "contract": "measuring", "values": values})

    height = vote(True)
    try:
        operator = Operator(network, height, urls=network.urls[2:])
        with raises("measure/too-few-attesters", "demands a voter of neither") as raised:
            operator.measure()
        assert (operator.saw, raised.value.remedy[-14:]) == ([], "nmi, notified.")
        assert is_independent(Operator(network, height, urls=network.urls[:0:-1]).measure())
    finally:
        vote(False)


@pytest.mark.parametrize(("service", "seconds"), [({"timeMsMax": 36_000, "waiting": 3}, 210), ({}, 1_230)])
def test_waits_as_long_as_a_replica_may_take(network, heat, service, seconds):
    timeouts = []

    def status(_replica, request):
        return changed(attestation={"enabled": True, **service})(request) if request.url.path == "/v1/status" else None

    def note(request):
        timeouts.append(request.extensions["timeout"]["read"])
        return forward(request)

    Operator(network, heat, {0: note}, status).measure()
    assert timeouts == [pytest.approx(seconds, abs=10)]


def test_a_silent_voter_does_not_hold_up_the_result(network, heat, monkeypatch):
    monkeypatch.setattr(_attesters, "PATIENCE_SECONDS", 0.05)
    monkeypatch.setattr(_attesters, "_count_or", lambda _, otherwise: otherwise)
    released = threading.Event()
    operator = Operator(network, heat, {0: lambda request: released.wait(600) and dead(request)})
    measured = operator.measure(timeout=0.05)
    released.set()
    assert (attesters(measured), sorted(operator.saw)) == ([1, 2], [0, 1, 2])
    assert [(it.url, it.error.message) for it in measured.failures] == [(network.urls[0], "it took too long")]


def test_records_a_result_with_the_device_values_of_a_recalibration_that_overtakes_it(network, heat):
    maker, notified, utility = (network.client(identity=network.admin(it)) for it in ("maker", "notified", "utility"))
    approved = maker.state("measuring/software/heat/1.0.0", min_height=heat).value
    version = {"software": "heat", "version": "2.0.0", "code_hash": approved["codeHash"]}
    version["device_parameters"] = [{"name": "gain", "minimum": 1, "maximum": 9}]
    vectors = [{"rawData": hashlib.sha256(RAW).hexdigest(), "result": RESULT, "deviceValues": '{"gain":1}'}]
    terms = {"parameters": "{}", "source_hash": "0" * 64, "vectors": vectors, "certificate": "X", "profile": 1}
    proposed = result_of(maker.measuring.propose_program(**version, **terms))
    result_of(notified.measuring.approve(**version, parameters_hash=proposed["parametersHash"]))
    device = {"system": "device", "version": "2.0.0"}
    height = utility.measuring.register(system="device", software="heat").height
    with raises("measuring/not-calibrated", "no device values"):
        Operator(network, height).measure(**device)

    def calibrate(client, gain):
        return client.measuring.calibrate(**device, values=json.dumps({"gain": gain}), reason="test").height

    def overtake(_replica, request):
        if is_submission(request) and not heights:
            heights.append(calibrate(notified, 3))

    heights = []
    result = result_of(Operator(network, calibrate(maker, 2), other=overtake).measure(**device).receipt)
    assert (result["calibration"]["values"], result["calibration"]["revision"]) == ({"gain": 3}, 2)
    event = next(utility.events("measuring", start=heights[0], follow=False))
    assert (event.name, event.data["changes"]) == ("measuring/calibrated", [{"name": "gain", "from": 2, "to": 3}])

    # This one comes between the runs of two voters.
    signed = threading.Event()

    def first(request):
        answer = forward(request)
        if not signed.is_set():
            heights.append(calibrate(notified, 4))
            signed.set()
        assert utility.state("measuring/logs/device", min_height=heights[-1])
        return answer

    def second(request):
        assert signed.wait(60)
        network.client(urls=network.urls[1:2]).state("measuring/logs/device", min_height=heights[-1])
        return forward(request)

    operator = Operator(network, heights[0], {0: first, 1: second})
    measured = operator.measure(**device)
    values = result_of(measured.receipt)["calibration"]["values"]
    assert (values, measured.dissent, sorted(operator.saw)) == ({"gain": 4}, (), [0, 0, 1, 1])
