"""The legal status that the client computes from a proven state is the contract's."""

import random
import secrets
import time
from base64 import b64encode
from dataclasses import astuple

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from etalon import Verifier, judge_anchored, judge_unanchored, legal_status_of, result_of
from etalon.statements import record as statement
from etalon.verify.key_status import cause_of, key_status

DAY_MS = 86_400_000


def test_the_status_after_unsorted_calls_is_that_of_the_contract(network, monkeypatch):
    office = network.client(identity=network.admin("utility"))
    name = secrets.token_hex(6)
    pump, meter, repairer = f"utility::{name}", f"meter-{name}", f"utility::R-{name}"
    start_ms = (int(time.time() * 1000) // DAY_MS - 30) * DAY_MS

    def day(number):
        return start_ms + int(number * DAY_MS)

    def on(number, **args):
        return {"sinceMs": day(number), "latestMs": day(number + 1) - 1, **args}

    public = Ed25519PrivateKey.generate().public_key().public_bytes_raw().hex()
    proposal = {"instrument": meter, "type": "pump", "publicKey": public, "curve": "ed25519"}
    result_of(network.client(identity=network.admin("maker")).submit("pki", "propose", proposal))
    endorsement = {"instrument": meter, "attested": "register", "sinceMs": 0}
    result_of(network.client(identity=network.admin("notified")).submit("pki", "endorse", endorsement))
    result_of(office.submit("pki", "enter", {"instrument": pump, "type": "pump"}))
    licence = {"repairer": repairer, "kinds": ["pump"], "sinceMs": 0, "untilMs": day(99), "verifyWithinMs": DAY_MS}
    result_of(office.submit("pki", "license", licence))

    calls = [
        ("inspect", on(1, passed=True, untilMs=day(3))),
        ("inspect", on(2, passed=True, kind="spot-check")),
        ("inspect", on(5, passed=True, kind="complaint")),
        ("inspect", on(4, passed=False, dueMs=day(9))),
        ("inspect", on(4, passed=True)),
        ("repair", on(6, repairer=repairer)),
        ("repair", on(7, repairer=repairer)),
        ("inspect", {"sinceMs": day(10.2), "passed": False}),
        ("repair", {"sinceMs": day(10.3), "order": 1, "repairer": repairer}),
        ("inspect", on(10, passed=True, order=2, untilMs=day(60))),
        ("suspend", {"sinceMs": day(22), "reason": "fraud"}),
    ]
    random.Random(1).shuffle(calls)
    calls += [
        ("setVerification", {"sinceMs": day(12), "untilMs": day(14)}),
        ("setVerification", {"sinceMs": day(15), "untilMs": day(50)}),
        ("breakSeal", {"sinceMs": day(16), "reason": "opened"}),
        ("renewSeal", {"sinceMs": day(18), "seals": ["S"]}),
        # The earlier repairs came after the period had ended, so only this one allows the use.
        ("repair", on(19, repairer=repairer)),
    ]
    seen = set()
    for instrument in (pump, meter):
        for method, args in calls:
            result_of(office.submit("pki", method, {"instrument": instrument, **args}))
        entry = result_of(office.submit("pki", "inspect", on(20, instrument=instrument, passed=False)))["entry"]
        result_of(office.submit("pki", "withdrawEntry", {"instrument": instrument, "entry": entry, "reason": "typo"}))
        if instrument == pump:
            result_of(office.submit("pki", "retire", {"instrument": pump}))
        state = office.state(f"pki/instruments/{instrument}")
        for time_ms in [day(it + 0.5) for it in (*range(24), 40)]:
            expected = office.query("pki", "legalStatus", {"instrument": instrument, "timeMs": time_ms})
            fields = ("status", "condition", "sinceMs", "untilMs", "dueMs")
            with monkeypatch.context() as later:
                later.setattr(time, "time_ns", lambda: day(41) * 1_000_000)
                assert astuple(legal_status_of(state, time_ms)) == tuple(expected[it] for it in fields)
            seen.add(expected["status"])
    assert len(seen) == 8
    key = state.value["keys"][0]
    causes = [cause_of(state.value, key_status(state.value, 1, key, day(it)), day(it)) for it in (2, 5, 17)]
    assert causes == ["active", "rejected", "seal-broken"]


def test_a_saved_proof_answers_only_for_its_own_time(network, monkeypatch):
    office = network.client(identity=network.admin("utility"))
    scale, now_ms = f"utility::{secrets.token_hex(6)}", int(time.time() * 1000)
    result_of(office.submit("pki", "enter", {"instrument": scale, "type": "scale"}))
    passed = office.submit("pki", "inspect", {"instrument": scale, "passed": True, "untilMs": now_ms + 9 * DAY_MS})
    online = office.state(f"pki/instruments/{scale}", min_height=passed.height)
    saved = Verifier(network.genesis).state_file(online.file)
    monkeypatch.setattr(time, "time_ns", lambda: (now_ms + DAY_MS) * 1_000_000)
    times = [saved.time_ms, now_ms + DAY_MS, now_ms + 2 * DAY_MS, now_ms + 9 * DAY_MS]
    assert [legal_status_of(saved, it).status for it in times] == ["verified", "unknown", "unknown", "expired"]
    assert [legal_status_of(online, it).status for it in times] == ["verified", "verified", "unknown", "expired"]


def test_a_record_needs_an_anchoring_before_the_revocation_and_a_proof_of_its_time(network):
    meter, now_ms, key = f"meter-{secrets.token_hex(6)}", int(time.time() * 1000), Ed25519PrivateKey.generate()
    maker = network.client(identity=network.admin("maker"))
    public = key.public_key().public_bytes_raw().hex()
    result_of(
        maker.submit("pki", "propose", {"instrument": meter, "type": "m", "publicKey": public, "curve": "ed25519"})
    )
    endorsement = {"instrument": meter, "attested": "register", "sinceMs": 0}
    result_of(network.client(identity=network.admin("notified")).submit("pki", "endorse", endorsement))

    def record(time_ms):
        signature = b64encode(key.sign(statement(meter, 1, time_ms, "synchronized", "7")))
        signed = {"counter": 1, "timeMs": time_ms, "clock": "synchronized", "message": "7"}
        return {"instrument": meter, "format": "etalon-2", "signature": signature.decode(), **signed}

    def verdict(time_ms):
        return judge_unanchored(maker.query("pki", "verify", record(time_ms), fresh=True)).verdict

    receipt = maker.submit("pki", "anchor", record(now_ms + DAY_MS))
    event = next(it for it in maker.events("pki", start=receipt.height, follow=False) if it.name == "pki/anchored")
    assert judge_anchored(maker.state(f"pki/instruments/{meter}", fresh=True), event).verdict == "undecided"
    assert [verdict(now_ms - 7 * DAY_MS), verdict(now_ms + DAY_MS)] == ["entitled", "undecided"]
    result_of(
        maker.submit("pki", "revoke", {"instrument": meter, "invalidSinceMs": now_ms - DAY_MS, "reason": "theft"})
    )
    assert [verdict(now_ms - 7 * DAY_MS), verdict(now_ms)] == ["undecided", "not-entitled"]
