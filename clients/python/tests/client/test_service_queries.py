"""Queries of a replicated service, against simulated replicas. test_logs.py has real ones."""

import base64
import hashlib
import itertools

import httpx
import pytest
from client_support import problem, raises
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from simulation import NEVER, TIMEOUT

from etalon import Token


def result(data=b"", kind=0):
    return bytes([kind]) + len(data).to_bytes(4) + data


def sealed(request, plaintext, **more):
    recipient, key = bytes.fromhex(request.url.params["recipient"]), X25519PrivateKey.generate()
    ephemeral = key.public_key().public_bytes_raw()
    secret = key.exchange(X25519PublicKey.from_public_bytes(recipient))
    cipher = ChaCha20Poly1305(HKDF(SHA256(), 32, None, b"etalon/reply/1\0" + ephemeral + recipient).derive(secret))
    ciphertext = base64.b64encode(cipher.encrypt(bytes(12), plaintext, None)).decode()
    return httpx.Response(200, json={"height": 3, "ephemeral": ephemeral.hex(), "ciphertext": ciphertext, **more})


def says(*plaintexts, **more):
    """A service with one plaintext or response for each round. It repeats the last."""
    rounds = itertools.chain(plaintexts, itertools.repeat(plaintexts[-1]))

    def respond(request):
        it = next(rounds)
        return sealed(request, it, **more) if isinstance(it, bytes) else it

    return respond


def refuses(code, **more):
    return lambda _: problem(code, 503, **more)


def serve(simulation, *services, delays=None):
    """Returns the log of a client. `delays` has the seconds that a replica takes for a query."""
    for replica, service in enumerate(services):
        simulation.faults[replica] = lambda it, service=service: service(it) if "/logs/" in it.url.path else None
    for replica, seconds in (delays or {}).items():
        simulation.delays[replica] = lambda path, seconds=seconds: seconds if "/logs/" in path else 0
    return simulation.client(len(services)).log("orders")


def rounds(simulation):
    return [httpx.URL(path).params for replica, path in simulation.requests if replica == 0 and "/logs/" in path]


def windows(simulation):
    return [int(it["windowMs"]) for it in rounds(simulation)]


TRUTH, LIE = result(b"truth"), result(b"lie")


@pytest.mark.parametrize("body", [b"", bytearray(b"\xffstock"), bytes(32_768)], ids=len)
def test_signs_a_path_that_names_the_bytes(grown, body):
    def echo(request):
        assert (request.method, request.url.path) == ("POST", "/v1/logs/orders/query")
        assert request.url.params["digest"] == hashlib.sha256(body).hexdigest()
        assert request.headers["content-type"] == "application/octet-stream"
        assert request.headers["authorization"].startswith("Etalon key=")
        return sealed(request, result(request.content))

    assert serve(grown, *[echo] * 4).query(body) == body
    assert windows(grown) == [0]


def test_sends_nothing_for_a_bad_request_or_without_a_key(grown):
    for request, code in [("text", "client/bad-arguments"), (bytes(32_769), "transaction/too-large")]:
        with raises(code):
            grown.client().log("orders").query(request)
    token = Token("org0", "app", "secret", ["http://127.0.0.1:1"])
    with raises("client/no-identity", "query needs a key"):
        grown.client(identity=token).log("orders").query(b"")
    assert grown.requests == []


@pytest.mark.parametrize("lie", [LIE, LIE * 3, result(kind=1), result(kind=2), problem("api/unauthorized", 401)])
def test_outvotes_a_founder_who_lies_first(grown, lie):
    log = serve(grown, says(lie), *[says(TRUTH)] * 3, delays={1: 0.1, 2: 0.2, 3: NEVER})
    assert log.query(b"") == b"truth"
    assert (windows(grown), grown.clock.seconds) == ([0], 0.2)


def test_a_liar_gains_nothing_by_repeating_itself_in_later_rounds(grown):
    changing = [says(result(b"%d" % it), result(b"%d" % -it), TRUTH) for it in (1, 2, 3)]
    assert serve(grown, says(LIE), *changing).query(b"") == b"truth"


def test_widens_the_window_while_the_answer_changes_and_uses_a_new_key_each_time(grown):
    counter = itertools.count()

    def changing(request):
        shared = TRUTH if len(windows(grown)) == 7 else b""
        return sealed(request, result(b"%d" % next(counter)) + shared + result(b"%d" % next(counter)))

    assert serve(grown, *[changing] * 4, delays={3: NEVER}).query(b"") == b"truth"
    assert windows(grown) == [0, 20, 80, 320, 1_280, 1_280, 1_280]
    assert len({it["recipient"] for it in rounds(grown)}) == 7
    # Three voters end a round, so the silent one costs no time.
    assert grown.clock.seconds == 0


def test_counts_answers_of_different_rounds_together(grown):
    log = serve(grown, says(TRUTH, result(b"a")), says(result(b"b"), TRUTH), says(result(b"c")), says(LIE))
    assert log.query(b"") == b"truth"
    assert windows(grown) == [0, 20]


def test_asks_again_without_stragglers_but_still_counts_them(grown):
    log = serve(grown, says(LIE), *[says(TRUTH)] * 3, delays={2: 3.1, 3: NEVER})
    assert log.query(b"") == b"truth"
    # The rounds start at 0, 1 and 3.06 s.
    assert (windows(grown), grown.clock.seconds) == ([0, 20, 80], 3.1)


@pytest.mark.parametrize(("kind", "code"), [(1, "reply/query-failed"), (2, "reply/unusable")])
def test_raises_a_failure_on_which_voters_agree(grown, kind, code):
    with raises(code):
        serve(grown, says(result()), *[says(result(kind=kind))] * 3).query(b"")


def test_reads_three_answers_of_the_largest_size(grown):
    a, b, c, d, e = (result(bytes([it]) * 2**20) for it in range(5))
    log = serve(grown, says(a + b + c), says(d + e + c), *[refuses("reply/no-service")] * 2)
    assert log.query(b"") == bytes([2]) * 2**20


@pytest.mark.parametrize(
    "plaintext", [b"", TRUTH[:-1], TRUTH + b"\0", TRUTH * 4, TRUTH + result(kind=3), TRUTH + result(b"x", kind=1)]
)
def test_does_not_count_a_malformed_response(grown, plaintext):
    with raises("client/no-quorum", ":1: an answer; .*:2: a malformed response; .*:3: as the test says"):
        serve(grown, says(TRUTH), says(plaintext), refuses("reply/no-service")).query(b"")
    assert windows(grown) == [0]


@pytest.mark.parametrize("change", [{"observer": True}, {"ciphertext": "A" * 32}, {"ephemeral": 1}])
def test_counts_neither_observers_nor_damaged_responses(grown, change):
    with raises("client/no-quorum"):
        serve(grown, says(TRUTH), *[says(TRUTH, **change)] * 3).query(b"")


@pytest.mark.parametrize("code", ["reply/pending", "read/behind", "replica/busy", "api/too-many-requests"])
def test_waits_for_a_failure_to_pass(grown, code):
    late = says(problem(code, 503, retryAfterMs=500), TRUTH)
    assert serve(grown, says(TRUTH), late, *[refuses("reply/no-service")] * 2).query(b"") == b"truth"
    assert (windows(grown), grown.clock.seconds) == ([0, 0], 0.5)


def test_asks_busy_replicas_again_while_another_is_silent(grown):
    busy = [says(problem("replica/busy", 503), TRUTH) for _ in range(3)]
    assert serve(grown, *busy, says(LIE), delays={3: NEVER}).query(b"") == b"truth"


def test_fails_at_once_with_the_refusal_that_enough_addresses_gave(grown):
    with raises("api/unauthorized"):
        serve(grown, refuses("block/pruned"), says(LIE), *[refuses("api/unauthorized")] * 2).query(b"")
    assert (windows(grown), grown.clock.seconds) == ([0], 0)


@pytest.mark.parametrize(
    ("service", "delay", "reason"),
    [
        (lambda it: says(result(b"%d" % it)), 0.7, "an answer"),
        (lambda _: refuses("replica/busy"), 0, "as the test says"),
        (lambda _: says(TRUTH), NEVER, "did not answer"),
    ],
    ids=["disagreeing", "busy", "silent"],
)
def test_gives_up_at_the_timeout(grown, service, delay, reason):
    with raises("client/no-quorum", f"no 2 voters gave the same answer .*{reason}"):
        serve(grown, *map(service, range(4)), delays=dict.fromkeys(range(4), delay)).query(b"")
    assert grown.clock.seconds == TIMEOUT
