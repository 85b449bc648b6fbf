import asyncio
import inspect
import json
import secrets
import threading
from itertools import islice

import httpx
import pytest
from client_support import forward, note, problem, raises
from cryptography.hazmat.primitives.asymmetric import ec

from etalon import AsyncClient, Client, MemberKey, Verifier, result_of
from etalon._drivers import Driver
from etalon._replicas import Replicas

KEY = "identity/organizations/nmi"


@pytest.fixture(scope="module", autouse=True)
def receipts(network):
    client = network.client()
    return [client.logbook.append(**note()) for _ in range(3)]


def test_proves_a_value_and_an_absence(network, receipts):
    client = network.client()
    state = client.state(KEY, min_height=receipts[-1].height)
    assert "nmi" in state.value["roles"] and state.height >= receipts[-1].height
    assert Verifier(network.genesis).state_file(state.file) == state
    assert not client.state("pki/no such ü?#%/key").exists


def test_skips_a_forged_value(network):
    def forge(replica, request):
        if replica == 0 and "state" in request.url.path:
            return httpx.Response(200, json={**forward(request).json(), "value": "e30="})

    assert "roles" in network.client(forge).state(KEY).value
    with raises("client/unproven"):
        network.client(forge, urls=network.urls[:1]).state(KEY)


def test_does_not_take_a_state_from_before_its_own_write(network):
    old = httpx.get(f"{network.urls[0]}/v1/state/{KEY}").json()
    client = network.client(lambda _, it: httpx.Response(200, json=old) if "state" in it.url.path else None)
    client.logbook.append(**note())
    with raises("read/behind"):
        client.state(KEY)


@pytest.mark.parametrize(
    "body", [b"", b"<html>", b"[]", b"\xff", b'{"height":1e999999999999999999999}', b"[" * 100_000]
)
@pytest.mark.parametrize("status", [200, 302, 502])
def test_reads_past_a_server_that_is_no_replica(network, receipts, status, body):
    def client():
        return network.client(lambda replica, _: httpx.Response(status, content=body) if replica == 0 else None)

    assert client().state(KEY).exists and client().identity.organization(id="nmi")
    assert client().receipt(receipts[0].transaction) == receipts[0]


def test_signs_reads_as_replicas_expect(network, receipts):
    """The content of a transaction needs a signature at every replica, also if its reads are open."""
    p256 = MemberKey("nmi", ec.generate_private_key(ec.SECP256R1()))
    name, public_key = f"r{secrets.token_hex(4)}", p256.public_key.hex()
    client = network.client(urls=network.urls[:1])
    receipt = client.identity.enroll(name=name, key_type="p256", public_key=public_key, kind="client")
    client.state(KEY)
    path = f"/v1/transactions/{receipt.transaction}/content"
    with httpx.Client() as http:
        for identity, status in [(None, 401), (network.admin(), 200), (p256, 200)]:
            steps = Replicas(network.genesis, network.urls, identity, 30).ask(network.urls[:1], path)
            [answer] = Driver(network.urls, http, None).run(steps)
            assert answer.status == status


def test_confirms_a_query_against_a_liar(network):
    def lie(replica, request):
        if "query" in request.url.path:
            if replica == 0:
                return httpx.Response(200, json={"height": 10**6, "value": "a lie"})
            return None

    assert network.client(lie, urls=network.urls[:1]).identity.organization(id="nmi") == "a lie"
    assert "nmi" in network.client(lie).identity.organization(id="nmi")["roles"]
    assert "nmi" in network.client(lie).identity.organization(id="nmi", confirmed=True)["roles"]
    for urls in (network.urls[:1], network.urls[:2]):
        with raises("client/no-quorum"):
            network.client(lie, urls=urls).identity.organization(id="nmi", confirmed=True)


@pytest.mark.parametrize("confirmed", [False, True])
def test_a_refused_query_raises_the_code_of_the_contract(network, confirmed):
    with raises("pki/unknown-instrument"):
        network.client().pki.instrument(instrument="nowhere", confirmed=confirmed)


def test_errors_show_the_control_characters_of_a_replica_as_escapes(network):
    client = network.client(lambda *_: problem("own/code", detail="\x1b[2J", remedy="Ask\n"))
    with raises("own/code") as raised:
        client.query("own", "query")
    assert (raised.value.message, raised.value.remedy) == (r"\x1b[2J", r"Ask\n")


def test_a_liar_cannot_raise_the_height_or_swap_a_block(network, receipts):
    first = httpx.get(f"{network.urls[0]}/v1/blocks/1/receipts").json()

    def lie(replica, request):
        if replica == 0 and "blocks" in request.url.path:
            return httpx.Response(200, json={"height": 10**6} if "latest" in request.url.path else first)

    assert receipts[0].height <= network.client(lie).height() < 10**6
    assert network.client(lie).block(2).height == 2


def test_events_resume_after_a_position(network, receipts):
    client = network.client()
    client.logbook.append(**note())
    events = list(client.events("logbook", start=receipts[0].height, follow=False))
    assert [it.transaction for it in events[:3]] == [it.transaction for it in receipts]
    assert all(it.name.startswith("logbook/") for it in events)
    assert list(client.events("logbook", after=events[1].position, follow=False)) == events[2:]


def test_follows_new_blocks_through_an_outage(network, caplog):
    writer = network.client()
    start, failures, written = writer.logbook.append(**note()).height + 1, [], []

    lock = threading.Lock()

    def fail(_replica, request):
        if "blocks" not in request.url.path:
            return
        with lock:
            if len(failures) < 12:
                failures.append(request)
                raise httpx.ConnectError("refused")
            if not written:
                written.extend(writer.logbook.append(**note()).transaction for _ in range(2))

    assert [it.transaction for it in islice(network.client(fail).events("logbook", start=start), 2)] == written
    assert f"waiting for block {start}: client/unreachable" in caplog.text


def test_a_stream_ends_if_all_replicas_have_pruned_its_blocks(network):
    with raises("block/pruned"):
        next(network.client(lambda _, it: problem("block/pruned", 410) if "blocks" in it.url.path else None).blocks())


def test_retries_a_read_while_all_are_busy(network):
    refusals = [problem("replica/busy", 429, retryAfterMs=20) for _ in range(6)]
    client = network.client(lambda _, it: refusals.pop() if "state" in it.url.path and refusals else None)
    assert client.state(KEY).exists and refusals == []


def test_fetches_the_link_to_a_new_view(network):
    view = network.view()
    height = network.change_view()
    assert network.client(identity=None).block(height).height == height
    state = network.client(identity=None).state(KEY, min_height=height)
    assert len(json.loads(state.file)["views"]) == view + 1
    assert Verifier(network.genesis).state_file(state.file) == state


def test_the_async_client_has_the_methods_of_the_blocking_one():
    def methods(kind):
        public = {name: it for name, it in vars(kind).items() if name[0] != "_" and "close" not in name}
        return {name: list(inspect.signature(it).parameters.values()) for name, it in public.items()}

    assert methods(AsyncClient) == methods(Client) != {}


def test_the_async_client_passes_a_silent_replica(network):
    async def main():
        async def ignore(reader, writer):
            await reader.read()
            writer.close()

        async with await asyncio.start_server(ignore, "127.0.0.1", 0) as silent:
            urls = [f"http://127.0.0.1:{silent.sockets[0].getsockname()[1]}", *network.urls]
            async with AsyncClient(network.genesis, urls, network.admin(), timeout=2) as client:
                receipts = await asyncio.gather(*(client.logbook.append(**note()) for _ in range(10)))
                assert len({result_of(it)["entry"] for it in receipts}) == 10
                assert (await client.state(KEY)).exists
                assert await client.identity.organization(id="nmi", confirmed=True)
                transaction = await client.prepare("logbook", "append", note())
                last = await client.send(transaction)
                assert await client.outcome(transaction) == await client.receipt(transaction.id) == last
                assert (await client.block(last.height)).time_ms == last.time_ms
                start = min(it.height for it in receipts)
                seen = {it.transaction async for it in client.events("logbook", start=start, follow=False)}
                assert seen == {it.transaction for it in [*receipts, last]}

    asyncio.run(main())
