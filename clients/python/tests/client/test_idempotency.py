import asyncio
import json
import subprocess
import time
from decimal import Decimal
from pathlib import Path

import httpx
import pytest
from client_support import is_submission, note, problem, raises

from etalon import AsyncClient, Token, to_json

CLIENT = (Path(__file__).parents[4] / "dist/src/entries/client.js").as_uri()
# A keyed call that reaches no replica throws an error with its transaction.
ENCODE = """
import { readFileSync } from 'node:fs'
const { EtalonClient, parseGenesis, readMemberKey } = await import(process.argv[1])
const read = (file) => readFileSync(file, 'utf8')
const { calls, validUntil, urls } = JSON.parse(read(0))
const genesis = parseGenesis(read('genesis.json'))
for (const identity of [readMemberKey(read('nmi/admin.key.json')), { organization: 'nmi', client: 'client' }]) {
  const client = new EtalonClient({ genesis, urls, identity, fetch: () => Promise.reject(new Error('offline')) })
  for (const [idempotencyKey, args] of calls) {
    const error = await client.submit('till', 'pay', JSON.parse(args), { idempotencyKey, validUntil }).catch((it) => it)
    console.log(error.transaction.id, Buffer.from(error.transaction.bytes).toString('hex'))
  }
}
"""
ESCAPES = "".join(map(chr, range(0xA1))) + "ä\u2028\u2029\ufeff😀"
CALLS = [
    ("empty", {}),
    ("nested", {"b": [{"z": None, "y": True}, [], {}], "a": {"d": -1, "c": 2**53 - 1}}),
    ("integer-like keys", {"2": 0, "10": 0, "-1": 0, "": 0, "01": 0, "a": 0, "B": 0, "__proto__": 0}),
    ("UTF-16 order", {"\uffff": 0, "😀": 0, "é": 0, "e\u0301": 0}),
    ("decimals", {"b": Decimal("1.0"), "a": Decimal("1")}),
    (ESCAPES, {ESCAPES: ESCAPES}),
    ("lone surrogate \ud800", {}),
    ("deepest", {"b": [[[[[[{"d": 1, "c": 2}]]]]]], "a": 0}),
]


def keyed(valid_for=45):
    return {"idempotency_key": "invoice-17", "valid_until": int((time.time() + valid_for) * 1_000)}


def refusing(code):
    return lambda _, request: problem(code) if is_submission(request) else None


@pytest.fixture(params=["admin", "token"])
def identity(request, network):
    return getattr(network, request.param)()


def test_encodes_the_same_bytes_as_the_typescript_client(network):
    until = keyed()["valid_until"]
    calls = [(key, args, to_json(args)) for key, args in CALLS] + [("whole number", {"a": 1}, '{"a":1.0}')]
    given = json.dumps({"calls": [(key, text) for key, _, text in calls], "validUntil": until, "urls": network.urls})
    command = ["node", "--input-type=module", "--eval", ENCODE, CLIENT]
    theirs = subprocess.check_output(command, input=given, text=True, cwd=network.folder)
    ours = [
        client.prepare("till", "pay", args, idempotency_key=key, valid_until=until)
        for client in (network.client(), network.client(identity=network.token()))
        for key, args, _ in calls
    ]
    assert [f"{it.id} {it.data.hex()}" for it in ours] == theirs.splitlines()


def test_a_repeated_call_returns_the_first_receipt(network, identity):
    args, options = note(), keyed()
    first = network.client(identity=identity).logbook.append(**args, **options)

    async def repeat():
        async with AsyncClient(network.genesis, network.urls, identity, timeout=30) as client:
            return await client.submit("logbook", "append", dict(reversed(args.items())), **options)

    again = asyncio.run(repeat())
    assert (again.transaction, again.height) == (first.transaction, first.height)
    other = network.client(identity=identity).logbook.append(**args, **options | {"idempotency_key": "invoice-18"})
    assert other.transaction != first.transaction


@pytest.mark.parametrize("code", ["identity/unknown-key", "transaction/expired"])
def test_a_refusal_says_nothing_about_an_earlier_attempt(network, identity, code):
    args, options = note(), keyed()
    refused = network.client(refusing(code), identity=identity)
    with raises("transaction/outcome-unknown") as raised:
        refused.logbook.append(**args, **options)
    first = network.client(identity=identity).logbook.append(**args, **options)
    assert (raised.value.transaction.id, raised.value.reported_code) == (first.transaction, code)
    assert refused.logbook.append(**args, **options).transaction == first.transaction


def test_only_evidence_shows_that_a_call_never_executed(network, identity):
    def unreachable(_replica, request):
        raise httpx.ConnectError("refused", request=request)

    args, options = note(), keyed(valid_for=-30)
    with raises("transaction/outcome-unknown") as raised:
        network.client(unreachable, identity=identity).logbook.append(**args, **options)
    network.client().logbook.append(**note())
    with raises("transaction/expired", match=raised.value.transaction.id):
        network.client(identity=identity).logbook.append(**args, **options)


def test_an_invalid_call_gets_its_refusal_once_it_provably_never_executed(network, identity):
    client = network.client(identity=identity)
    with raises("transaction/outcome-unknown"):
        client.logbook.append(**note(subject=""), **keyed())
    deadline = client.logbook.append(**note()).time_ms + 1
    time.sleep(0.05)
    with raises("runtime/invalid-arguments") as raised:
        client.logbook.append(**note(subject=""), **keyed() | {"valid_until": deadline})
    assert raised.value.unconfirmed == isinstance(identity, Token)


def test_one_replica_cannot_make_an_expired_call_look_invalid(network):
    def lying(replica, request):
        return problem("runtime/invalid-arguments") if replica == 0 and is_submission(request) else None

    with raises("transaction/expired"):
        network.client(lying).logbook.append(**note(), **keyed(valid_for=-30))


def test_a_distant_deadline_leaves_the_outcome_of_a_keyed_call_unknown(network, identity):
    with raises("transaction/outcome-unknown"):
        network.client(identity=identity).logbook.append(**note(), **keyed(valid_for=3_600))


def test_rejects_bad_options_and_floats(network):
    client = network.client()
    for name, values in {"idempotency_key": ["", 17, "😀" * 128], "valid_until": [None, 1.5e12, True, -1, "1"]}.items():
        for value in values:
            with raises("client/bad-arguments", match=name):
                client.logbook.append(**note(), **keyed() | {name: value})
    with raises("client/bad-arguments", match="float"):
        client.submit("till", "pay", {"cents": 1.0}, **keyed())
