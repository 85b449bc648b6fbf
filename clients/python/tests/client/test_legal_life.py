"""The verdict on a record of a fleet batch after the events of pki 2.2.0."""

import base64
import hashlib
import json
import secrets

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from etalon import EtalonError, result_of
from etalon.verify import UncheckedApproval, Verifier


def test_a_period_of_verification_and_a_transfer_count_in_a_fleet_batch(network):
    instrument, key = f"life-{secrets.token_hex(6)}", Ed25519PrivateKey.generate()

    def submit(by, method, **args):
        receipt = network.client(identity=network.admin(by)).submit("pki", method, args)
        result_of(receipt)
        return receipt

    def anchor(by, counter):
        signature = base64.b64encode(key.sign(b"42")).decode()
        leaf = f"\0etalon pki fleet leaf 1\n{instrument}\n1\nfabpki\n{counter}\n\n\n{signature}\n42"
        receipt = submit(by, "anchorRecords", root=hashlib.sha256(leaf.encode()).hexdigest(), count=1)
        return receipt, {"format": "fabpki", "message": "42", "signature": signature, "counter": counter}

    def verdict(anchored, newest):
        state = network.client().state(f"pki/instruments/{instrument}", min_height=newest.height)
        file = {"format": "etalon-fleet-record-1", "instrument": instrument, "key": 1, "index": 0, "path": []}
        file |= {"record": anchored[1], "receipt": anchored[0].file, "state": state.file}
        return Verifier(network.genesis).verify(json.dumps(file))

    public = {"publicKey": key.public_key().public_bytes_raw().hex(), "curve": "ed25519"}
    of_type = {"approval": f"T-{instrument}", "type": "energy meter"}
    submit("notified", "approveType", manufacturer="maker", documentHash="0" * 64, **of_type)
    submit("maker", "propose", instrument=instrument, operator="utility", **of_type, **public)
    submit("notified", "endorse", instrument=instrument, attested="register", sinceMs=0)
    before = anchor("utility", 1)
    for extra_ms, is_expired in ((1, False), (0, True)):
        period = submit(
            "nmi", "setVerification", instrument=instrument, sinceMs=0, untilMs=before[0].time_ms + extra_ms
        )
        found = verdict(before, period)
        assert (found.outcome, found.verification_expired) == ("valid", is_expired)
        assert found.type_approval == UncheckedApproval(f"T-{instrument}", "not-checked")

    submit("utility", "transfer", instrument=instrument, operator="nmi")
    after, successor = anchor("utility", 2), anchor("nmi", 3)
    assert [verdict(it, successor[0]).outcome for it in (before, successor)] == ["valid", "valid"]
    with pytest.raises(EtalonError, match="neither the organization nor the operator"):
        verdict(after, successor[0])
