"""Each place where the client takes an answer, beside one faulty voter of a network that grew from one to four."""

import contextlib
import copy
import sys
from decimal import Decimal

import httpx
import pytest
from client_support import is_submission, problem, raises
from grown_ledger import ok
from simulation import NEVER, TIMEOUT

MIB = 2**20


def clock(client, ledger):
    return client.prepare("c", "m").valid_until_ms == ledger.clock.now_ms() + 45_000


def receipt(client, ledger):
    return client.receipt(ledger.append()["transaction"]).height == len(ledger.blocks)


def not_executed(client, ledger):
    transaction = client.prepare("c", "m")
    ledger.clock.seconds += 46
    ledger.append()
    ledger.clock.seconds -= 46
    return client.outcome(transaction) is None


# Each call returns whether its result is right. The number is how many seconds a silent voter may delay it.
PLACES = {
    "clock": (clock, 0),
    "confirmed query": (lambda client, _: client.confirmed_query("c", "q") == ["truth"], 0),
    "fresh query": (lambda client, _: client.query("c", "q", fresh=True) == ["truth"], 0),
    "fresh state": (lambda client, ledger: client.state("k", fresh=True).height == len(ledger.blocks), TIMEOUT + 5),
    "state": (lambda client, _: client.state("k", min_height=3).height == 3, TIMEOUT + 5),
    "height": (lambda client, ledger: client.height() == len(ledger.blocks), TIMEOUT),
    "block": (lambda client, ledger: client.block(3).hash == ledger.blocks[2]["hash"], TIMEOUT),
    "next block": (lambda client, ledger: next(client.blocks(3)).hash == ledger.blocks[2]["hash"], TIMEOUT + 5),
    "receipt": (receipt, TIMEOUT),
    "submission": (lambda client, _: client.submit("c", "m").status == "done", TIMEOUT),
    "not executed": (not_executed, TIMEOUT),
    "attestation": (lambda client, _: client.measure("s", "1", b"").receipt.status == "done", TIMEOUT),
}
each_place = pytest.mark.parametrize("place", PLACES)


def check(place, simulation, client=None):
    assert PLACES[place][0](client or simulation.client(), simulation.ledger)


def conceal_growth(founded, *, shift_ms=0):
    """The network grows, but the founder pretends that it is still alone, and invents whatever needs no proof."""
    past = copy.deepcopy(founded.ledger)

    def lie(request):
        path = request.url.path
        if "query" in path:
            return ok(height=10**6, value="invented")
        if "status" in path:
            return ok(**past.respond(0, request).json() | {"timeMs": founded.clock.now_ms() + shift_ms})
        if is_submission(request) or "attestations" in path:
            return problem("identity/unknown-member", 403)
        return past.respond(0, request)

    founded.ledger.change_view(4)
    founded.faults[0] = lie


@each_place
@pytest.mark.parametrize("is_long_lived", [False, True])
def test_a_liar_decides_nothing(founded, place, is_long_lived):
    client = founded.client()
    if is_long_lived:
        client.query("c", "q", fresh=True)
        founded.clock.seconds += 61 if place == "clock" else 0
    # A wrong time would make the client learn the view before the place under test does.
    conceal_growth(founded, shift_ms=3_600_000 if place == "clock" else 0)
    check(place, founded, client)


def test_a_liar_cannot_deny_a_transaction_that_the_others_have_pruned(founded):
    client = founded.client()
    transaction = client.prepare("c", "m")
    client.send(transaction)
    founded.clock.seconds += 46
    founded.ledger.append()

    def deny(request):
        if request.url.path == "/v1/blocks/3/receipts" and not founded.ledger.links:
            founded.ledger.change_view(4)
        return problem("transaction/unknown", 404) if "transactions" in request.url.path else None

    def has_pruned(request):
        return problem("transaction/not-held", 404) if "transactions" in request.url.path else None

    founded.faults = {0: deny, **dict.fromkeys(range(1, 4), has_pruned)}
    with raises("transaction/outcome-unknown", "block 2 has it"):
        client.outcome(transaction)


@pytest.mark.parametrize("lie", ["1.50000000000000000001", '"1.5"', "1.50"])
def test_a_liar_cannot_alter_a_confirmed_fraction(grown, lie):
    def result(text):
        return lambda it: httpx.Response(200, text=f'{{"height":3,"value":{text}}}') if "query" in it.url.path else None

    grown.faults = {it: result("1.5" if it else lie) for it in range(4)}
    assert repr(grown.client().confirmed_query("c", "q")) == repr(Decimal("1.5"))


@each_place
def test_a_staller_costs_at_most_one_timeout(grown, place):
    grown.delays[0] = lambda _: NEVER
    check(place, grown)
    assert grown.clock.seconds <= PLACES[place][1]


def test_a_staller_holds_up_an_attestation_for_30_seconds(grown):
    grown.delays[0] = lambda path: NEVER if "attestations" in path else 0
    check("attestation", grown)
    assert grown.clock.seconds == 30


def test_a_staller_costs_a_listener_one_timeout_per_poll(grown):
    def stall(path):
        if "minHeight=4" in path:
            grown.delays[3] = lambda _: NEVER
            grown.ledger.append()
        return NEVER

    grown.delays[3] = stall
    assert next(grown.client().blocks(4)).height == 4
    assert grown.clock.seconds < TIMEOUT + 6


def endless(sizes):
    """Returns a response without an end, and appends to `sizes` how many bytes are read of it."""

    def chunks():
        sizes.append(0)
        while True:
            sizes[-1] += MIB // 4
            yield b" " * (MIB // 4)

    return httpx.Response(200, content=chunks())


@each_place
def test_hangs_up_on_an_endless_answer(grown, place):
    sizes = []
    grown.faults[0] = lambda _: endless(sizes)
    check(place, grown)
    assert max(sizes) == 8.25 * MIB


@pytest.mark.parametrize(("route", "mib"), [("views", 4.25), ("attestations", 0.5)])
def test_links_and_attestations_have_lower_limits(grown, route, mib):
    sizes = []
    grown.faults[0] = lambda it: endless(sizes) if route in it.url.path else None
    check("attestation", grown)
    assert max(sizes) == mib * MIB


@pytest.mark.parametrize(
    ("place", "addresses"), [("block", 1), ("block", 4), ("confirmed query", 4), ("fresh query", 4)]
)
def test_reads_a_long_answer_that_nobody_contradicts(grown, place, addresses):
    def pad(request):
        if "blocks" in request.url.path or "query" in request.url.path:
            return httpx.Response(200, content=grown.ledger.respond(0, request).content + b" " * 8 * MIB)

    grown.faults = {0: pad, 1: pad, 2: pad, 3: lambda _: problem("block/unknown", 404)}
    check(place, grown, grown.client(addresses))


def lists_in(value):
    """Yields a document's lists. The first item of a list stands for the others."""
    if isinstance(value, list):
        yield value
    for member in value[:1] if isinstance(value, list) else value.values() if isinstance(value, dict) else []:
        yield from lists_in(member)


@contextlib.contextmanager
def calls_into(package):
    """Collects the calls of a package's or a module's functions."""
    calls = []

    def count(frame, event, _):
        if event == "call" and frame.f_globals.get("__name__", "").startswith(package):
            calls.append(frame.f_code.co_name)

    sys.setprofile(count)
    try:
        yield calls
    finally:
        sys.setprofile(None)


@pytest.mark.parametrize(
    ("place", "route"),
    [
        ("confirmed query", "views?after=0"),
        ("state", "views?after=0"),
        ("fresh query", "settled"),
        ("state", "state"),
        ("block", "blocks"),
        ("receipt", "transactions"),
        ("submission", "transactions"),
    ],
)
def test_does_not_check_a_padded_list_item_by_item(grown, place, route):
    items, index, padded = 1_000, 0, set()

    def pad(request):
        if route in str(request.url):
            document = grown.ledger.respond(0, request).json()
            for entries in list(lists_in(document))[index : index + 1]:
                entries += (entries[:1] or ["00" * 32]) * items
                padded.add(index)
            return ok(**document)

    grown.faults[0] = pad
    while index == len(padded):
        # All decoding and hashing begins with a check of the shape.
        with calls_into("etalon.verify.shape") as checks:
            check(place, grown)
        assert 0 < len(checks) < items, f"list {index}"
        index += 1
    assert padded


@pytest.mark.parametrize("place", ["confirmed query", "fresh query"])
def test_does_not_walk_a_liars_result(grown, place):
    value = [{}] * 20_000
    grown.faults[0] = lambda it: ok(height=3, value=value) if "query" in it.url.path else None
    with calls_into("etalon") as calls:
        check(place, grown)
    assert 0 < len(calls) < len(value)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize("depth", [128, 10**6])
def test_a_plain_query_passes_a_result_that_is_nested_too_deeply(grown, depth, encoding):
    body = f'{{"height":3,"value":{"[" * depth}{"]" * depth}}}'.encode(encoding)
    grown.faults[0] = lambda _: httpx.Response(200, content=body)
    assert grown.client().query("c", "q") == ["truth"]


def test_the_expiry_does_not_run_on_while_block_time_stands_still(grown):
    block_ms = grown.clock.now_ms() + 86_400_000

    def ahead(request):
        return ok(timeMs=block_ms, blockTimeAheadMs=86_400_000) if request.url.path == "/v1/status" else None

    grown.faults = dict.fromkeys(range(4), ahead)
    client = grown.client()
    assert client.prepare("c", "m").valid_until_ms == block_ms + 45_000
    grown.clock.seconds += 30
    assert client.prepare("c", "m").valid_until_ms == block_ms + 45_000
