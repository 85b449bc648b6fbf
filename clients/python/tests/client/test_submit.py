import contextlib
import pickle
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import httpx
import pytest
from client_support import forward, is_submission, note, problem, raises
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils

from etalon import EtalonError, MemberKey, OutcomeUnknownError, RefusedError, Verifier, result_of
from etalon._drivers import Driver
from etalon._replicas import Replicas


def unreachable(_replica, request):
    raise httpx.ConnectError("refused", request=request)


def expired(network):
    """Returns a transaction that nobody has sent, and that expired a moment ago."""
    newest = network.client().logbook.append(**note())
    client = network.client(valid_for=0.001)
    while (transaction := client.prepare("logbook", "append", note())).valid_until_ms <= newest.time_ms:
        time.sleep(0.05)
    while any(httpx.get(f"{it}/v1/status").json()["timeMs"] < transaction.valid_until_ms + 300 for it in network.urls):
        time.sleep(0.05)
    return transaction


def test_returns_a_receipt_whose_file_verifies_offline(network):
    receipt = network.client().logbook.append(**note())
    assert (receipt.status, receipt.events[0].name) == ("done", "logbook/appended")
    assert Verifier(network.genesis).receipt(receipt.file) == receipt
    assert network.client().receipt(receipt.transaction.upper()) == receipt


def test_a_refusal_of_a_contract_is_a_receipt(network):
    receipt = network.client().pki.endorse(instrument="nowhere")
    assert receipt.status == "refused"
    with raises("pki/unknown-instrument", "what to do: Check the id"):
        result_of(receipt)


def test_measured_values_keep_their_digits(network):
    client, value = network.client(), Decimal("12345678901234567890.50")
    receipt = client.logbook.record(**note(quantities=[{"name": "mass", "value": value, "unit": r"\kilogram"}]))
    in_block = next(it for it in client.block(receipt.height).transactions if it.id == receipt.transaction)
    for outcome in (receipt, in_block):
        assert repr(outcome.events[0].data["quantities"][0]["value"]) == repr(value)


def test_a_p256_member_signs(network):
    key = MemberKey("nmi", ec.generate_private_key(ec.SECP256R1()))
    result_of(
        network.client().identity.enroll(name="p", key_type="p256", public_key=key.public_key.hex(), kind="client")
    )
    client = network.client(identity=key, urls=network.urls[:1])
    assert client.logbook.append(**note()).events[0].data["member"] == "p"


@pytest.mark.parametrize("form", ["compact", "der", "subclass"])
def test_a_device_signs_with_a_high_s(network, form):
    secret = ec.generate_private_key(ec.SECP256R1())

    def sign(statement):
        while True:
            der = secret.sign(statement, ec.ECDSA(hashes.SHA256()))
            r, s = utils.decode_dss_signature(der)
            if s >= 2**255:
                return der if form == "der" else r.to_bytes(32, "big") + s.to_bytes(32, "big")

    class Device(MemberKey):
        def sign(self, message):
            return sign(message)

    public_key = MemberKey("nmi", secret).public_key
    key = Device("nmi", secret) if form == "subclass" else MemberKey.external("nmi", "p256", public_key, sign)
    result_of(network.client().identity.enroll(name=form, key_type="p256", public_key=public_key.hex(), kind="client"))
    urls = network.urls[:1]
    receipt = network.client(identity=key, urls=urls).logbook.append(**note())
    assert receipt.events[0].data["member"] == form
    read = Replicas(network.genesis, urls, key, 30).ask(urls, f"/v1/transactions/{receipt.transaction}/content")
    with httpx.Client() as http:
        assert [it.status for it in Driver(urls, http, None).run(read)] == [200]


def test_a_device_that_has_failed_is_not_asked_again_for_a_read(network):
    statements = []

    def sign(statement):
        statements.append(statement)
        raise EtalonError("keys/signer-failed", "wrong PIN")

    replicas = Replicas(network.genesis, network.urls, MemberKey.external("nmi", "ed25519", bytes(32), sign), 30)
    with httpx.Client() as http:
        for _ in range(3):
            with raises("keys/signer-failed"):
                Driver(network.urls, http, None).run(replicas.ask(network.urls, "/v1/blocks/latest"))
    assert len(statements) == 1


def test_threads_use_a_device_in_turn():
    session = threading.Lock()

    def sign(statement):
        assert session.acquire(blocking=False)
        time.sleep(0.01)
        session.release()
        return statement

    key = MemberKey.external("nmi", "ed25519", bytes(32), sign)
    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(key.sign, [b"text"] * 8)) == [b"text"] * 8


def test_only_a_well_formed_signature_of_p256_is_converted():
    secret = ed25519.Ed25519PrivateKey.generate()
    key = MemberKey.external("nmi", "ed25519", secret.public_key().public_bytes_raw(), secret.sign)
    assert key.sign(b"text") == secret.sign(b"text")
    echo = MemberKey.external("nmi", "p256", bytes(33), lambda statement: statement)
    for malformed in (b"", b"text", bytes(64), b"\xff" * 64):
        assert echo.sign(malformed) == malformed
    with raises("keys/invalid"):
        MemberKey.external("nmi", "p256", bytes(65), secret.sign)


def test_a_token_goes_only_to_its_own_replica(network):
    seen = set()

    def watch(replica, request):
        if "authorization" in request.headers or is_submission(request):
            seen.add(replica)

    client = network.client(watch, identity=network.token())
    assert client.logbook.append(**note()).events[0].data["member"] == "client"
    assert client.identity.organization(id="nmi", confirmed=True)
    assert seen == {0}


def test_needs_an_identity_and_small_arguments(network):
    with raises("client/no-identity"):
        network.client(identity=None).logbook.append(**note())
    with raises("transaction/too-large"):
        network.client().logbook.append(**note(payload="x" * 50_000))


def test_sends_the_same_bytes_to_the_next_replica_after_a_lost_answer(network):
    sent = []

    def lose(replica, request):
        if is_submission(request):
            sent.append((replica, request.content))
            if replica == 0:
                forward(request)
                raise httpx.ReadError("reset")

    client = network.client(lose)
    assert client.logbook.record(**note()).result["inSubject"]["counter"] == 1
    assert [replica for replica, _ in sent] == [0, 1] and sent[0][1] == sent[1][1]
    client.logbook.append(**note())
    assert sent[2][0] == 1, "the address that failed is tried last"


def test_passes_a_replica_that_never_answers(network):
    released = threading.Event()

    def hang(replica, _request):
        if replica == 0:
            released.wait()
            return httpx.Response(500)

    try:
        assert network.client(hang, timeout=1).logbook.append(**note()).status == "done"
    finally:
        released.set()


def test_retries_while_all_are_busy(network):
    refusals = [problem("replica/busy", 429, retryAfterMs=20) for _ in range(9)]
    client = network.client(lambda _, request: refusals.pop() if is_submission(request) and refusals else None)
    assert client.logbook.append(**note()).status == "done"
    assert refusals == []


def test_does_not_take_the_receipt_of_another_transaction(network):
    other = network.client().logbook.append(**note())

    def swap(replica, request):
        return httpx.Response(200, text=other.file) if replica == 0 and "transactions" in request.url.path else None

    args = note()
    assert network.client(swap).logbook.append(**args).events[0].data["subject"] == args["subject"]
    with raises("client/unproven", "it is the receipt of"):
        network.client(swap, urls=network.urls[:1]).receipt("0" * 64)


@pytest.mark.parametrize("code", ["transaction/bad-signature", "transaction/expired"])
def test_does_not_believe_the_refusal_of_one_replica(network, code):
    client = network.client(lambda replica, request: problem(code) if replica == 0 and is_submission(request) else None)
    assert client.logbook.append(**note()).status == "done"


def test_a_refusal_is_confirmed_by_two_replicas_but_not_by_two_spellings_of_one(network):
    twice = [network.urls[0], network.urls[0].upper() + "/"]
    for urls, unconfirmed in [(network.urls, False), (twice, True)]:
        with raises("transaction/valid-too-long") as raised:
            network.client(urls=urls, valid_for=3_600).logbook.append(**note())
        assert raised.value.unconfirmed is unconfirmed


def test_stops_at_once_if_the_budget_is_used_up(network):
    sent = []

    def refuse(replica, request):
        if not is_submission(request):
            return None
        sent.append(replica)
        return problem("identity/over-budget", 403, retryAfterMs=3_600_000)

    with raises("identity/over-budget") as raised:
        network.client(refuse).logbook.append(**note())
    assert (sent, raised.value.unconfirmed) == ([0, 1], False)


def test_a_used_up_budget_says_nothing_about_an_attempt_whose_answer_was_lost(network):
    lost = []

    def lose_then_refuse(replica, request):
        if is_submission(request) and replica > 0:
            return problem("identity/over-budget", 403, retryAfterMs=3_600_000)
        if is_submission(request) and not lost:
            lost.append(forward(request))
            raise httpx.ReadError("reset")
        return None

    assert network.client(lose_then_refuse).logbook.append(**note()).status == "done"


def test_nothing_was_sent_if_no_replica_can_be_reached(network):
    with raises("client/unreachable"):
        network.client(unreachable).logbook.append(**note())


def test_the_outcome_is_unknown_after_a_lost_answer_and_known_later(network):
    posts = []

    def lose(_replica, request):
        if is_submission(request) and not posts:
            posts.append(forward(request))
            raise httpx.ReadError("reset")
        return problem("api/unauthorized", 401)

    with pytest.raises(OutcomeUnknownError) as raised:
        network.client(lose, urls=network.urls[:1]).logbook.append(**note())
    assert raised.value.reported_code == "api/unauthorized"
    transaction = pickle.loads(pickle.dumps(raised.value)).transaction
    assert network.client().outcome(transaction).transaction == transaction.id
    assert network.client().send(transaction.data).transaction == transaction.id


def test_has_no_evidence_before_the_expiry(network):
    client = network.client()
    client.logbook.append(**note())
    with raises("transaction/outcome-unknown", "no block is later"):
        client.outcome(client.prepare("logbook", "append", note()))


def test_settles_an_expired_transaction_in_an_idle_network(network):
    transaction = expired(network)
    cannot_settle = network.client(lambda _, it: problem("transaction/expired") if is_submission(it) else None)
    with raises("transaction/outcome-unknown"):
        cannot_settle.send(transaction)
    assert network.client().outcome(transaction.data) is None
    with raises("transaction/expired") as raised:
        network.client().send(transaction)
    assert not raised.value.unconfirmed


def test_verifies_the_blocks_itself_with_one_address(network):
    transaction = expired(network)
    assert network.client(urls=network.urls[:1]).outcome(transaction) is None

    def prune(_replica, request):
        if request.url.path.startswith("/v1/transactions/"):
            return problem("transaction/not-held", 404)
        if request.url.path.endswith("/receipts") and request.url.path != f"/v1/blocks/{newest}/receipts":
            return problem("block/pruned", 410)

    newest = network.client(urls=network.urls[:1]).height()
    with raises("transaction/outcome-unknown", "block/pruned"):
        network.client(prune, urls=network.urls[:1]).outcome(transaction)


def test_one_replica_cannot_deny_an_executed_transaction(network):
    # A slow machine needs a longer life.
    for valid_for in (2, 10, 45):
        honest = network.client(valid_for=valid_for)
        transaction = honest.prepare("logbook", "append", note())
        with contextlib.suppress(RefusedError):
            honest.send(transaction)
            break
    while network.client(urls=network.urls[:1]).logbook.append(**note()).time_ms <= transaction.valid_until_ms:
        time.sleep(0.5)

    def deny(replica, request):
        if request.url.path.startswith("/v1/transactions/"):
            return problem("transaction/unknown", 404) if replica == 0 else unreachable(replica, request)

    with raises("transaction/outcome-unknown", "has it, but no replica returned its receipt"):
        network.client(deny).outcome(transaction)


def test_uses_the_time_of_the_network_despite_a_wrong_clock_and_a_liar(network, monkeypatch):
    real = time.time
    monkeypatch.setattr(time, "time", lambda: real() - 7_200)

    def lie(replica, request):
        return httpx.Response(200, json={"timeMs": 5}) if replica == 0 and request.url.path == "/v1/status" else None

    assert network.client(lie).logbook.append(**note()).status == "done"


def test_a_call_that_is_sent_again_is_overtaken_unless_its_receipt_is_awaited(network):
    refused, overtaken = threading.Event(), threading.Event()

    def busy(_, request):
        if is_submission(request) and b"first call" in request.content and not overtaken.is_set():
            refused.set()
            return problem("replica/busy", 429, retryAfterMs=20)

    client = network.client(busy, urls=network.urls[:1])
    with ThreadPoolExecutor(1) as pool:
        first = pool.submit(client.logbook.append, **note(payload="first call"))
        assert refused.wait(60)
        second = client.logbook.append(**note())
        overtaken.set()
        assert second.height < first.result().height < client.logbook.append(**note()).height
