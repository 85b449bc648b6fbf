"""Several suspensions at once, as pki 2.3.0 records them."""

import secrets

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from etalon import result_of, suspensions_of
from etalon.verify.key_status import key_status


def test_an_instrument_is_suspended_until_its_last_suspension_is_lifted(network):
    instrument = f"held-{secrets.token_hex(6)}"

    def submit(by, method, **args):
        receipt = network.client(identity=network.admin(by)).submit("pki", method, {"instrument": instrument, **args})
        result_of(receipt)
        state = network.client().state(f"pki/instruments/{instrument}", min_height=receipt.height)
        status = key_status(state.value, 1, state.value["keys"][0], receipt.time_ms)
        return status, [(it.by, it.reserved) for it in suspensions_of(state)]

    public = Ed25519PrivateKey.generate().public_key().public_bytes_raw().hex()
    submit("maker", "propose", type="energy meter", publicKey=public, curve="ed25519")
    submit("notified", "endorse", attested="register")
    submit("nmi", "suspend", reason="complaint")
    both = ("suspended", [("nmi", False), ("utility", True)])
    assert submit("utility", "suspend", reason="recall", reserved=True) == both
    assert submit("utility", "resume") == ("suspended", [("nmi", False)])
    assert submit("utility", "suspend", reason="recall", reserved=True) == both
    assert submit("notified", "resume") == ("suspended", [("utility", True)])
    assert submit("utility", "resume") == ("active", [])

    submit("utility", "suspend", reason="fraud", case="17")
    submit("utility", "suspend", reason="recall")
    assert submit("utility", "resume", case="recall") == ("suspended", [("utility", False)])
    assert [it.case for it in suspensions_of(network.client().state(f"pki/instruments/{instrument}"))] == ["17"]
