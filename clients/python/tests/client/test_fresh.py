"""Fresh reads beside replicas that lag or lie. They replay signed answers that a real replica gave earlier."""

import asyncio
import itertools
import secrets
import threading
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest
from client_support import forward, note, problem, raises
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from etalon import AsyncClient, MemberKey
from etalon._fresh import HEIGHT_PATH


def is_round(request):
    return "settled" in request.url.params


def is_query(request):
    return "/query/" in request.url.path


def enroll(network, name):
    key = MemberKey("nmi", Ed25519PrivateKey.generate()).public_key.hex()
    return network.client().identity.enroll(name=name, key_type="ed25519", public_key=key, kind="client")


def member(client, name, **options):
    return client.identity.member(organization="nmi", name=name, **options)


def replay(recorded, replica, request, *, honest):
    """Answers as of the recorded height. An honest replica refuses a read that demands more."""
    if honest and int(request.url.params.get("minHeight", 0)) > recorded["height"]:
        return problem("read/behind", 503)
    if is_round(request):
        return httpx.Response(200, json={**recorded, "replica": replica})
    return problem("identity/unknown-member", 403) if is_query(request) else None


@pytest.fixture(scope="module")
def hidden(network):
    """A member whom replica 0 hides, and whom replica 1 has not seen yet."""
    name = f"m{secrets.token_hex(4)}"
    network.client(urls=network.urls[:1]).logbook.append(**note())
    before = httpx.get(network.urls[0] + HEIGHT_PATH).json()
    receipt = enroll(network, name)
    return name, receipt, lambda replica, it: replay(before, replica, it, honest=replica == 1) if replica < 2 else None


def test_sees_a_write_that_one_replica_lacks_and_another_one_hides(network, hidden):
    name, _, intercept = hidden
    with raises("identity/unknown-member"):
        member(network.client(intercept), name, confirmed=True)
    assert member(network.client(intercept), name, fresh=True)["name"] == name
    args = {"organization": "nmi", "name": name}
    assert network.client(intercept).confirmed_query("identity", "member", args, fresh=True)["name"] == name


def test_asks_for_state_and_receipts_at_the_certified_height(network, hidden):
    name, receipt, intercept = hidden
    demanded = []

    def watch(replica, request):
        if not is_round(request) and request.url.path not in ("/v1/status", "/v1/views"):
            demanded.append(int(request.url.params.get("minHeight", 0)))
        return intercept(replica, request)

    assert network.client(watch).state(f"identity/members/nmi/{name}", fresh=True).exists
    assert network.client(watch).receipt(receipt.transaction, fresh=True) == receipt
    assert min(demanded) >= receipt.height


def test_counts_only_certified_heights_and_each_voter_once(network, hidden):
    def client(**lie):
        def forge(replica, request):
            if replica == 0 and is_round(request):
                return httpx.Response(200, json={**forward(request).json(), **lie})

        return network.client(forge, urls=network.urls[:3])

    assert member(client(height=10**9), hidden[0], fresh=True)
    for lie in [{"replica": 1}, {"replica": 77}, {"header": "AAAA"}, {"certificate": 1}]:
        with raises("client/no-quorum", "2 replicas proved a height, 3 are needed"):
            member(client(**lie), hidden[0], fresh=True)


def test_takes_a_refusal_in_the_words_of_two_replicas(network):
    lied = threading.Event()

    def forge(replica, request):
        if is_query(request) and replica == 0:
            lied.set()
            return problem("identity/unknown-member", 403)
        assert not is_query(request) or lied.wait(60)

    with raises("identity/unknown-member", "nobody"):
        member(network.client(forge), "nobody", fresh=True)


def test_asks_again_while_the_state_changes(network):
    def client(differences, **options):
        asked = itertools.count()

        def answer(_, request):
            if is_query(request):
                return httpx.Response(200, json={"height": 10**6, "value": min(next(asked), differences)})

        return network.client(answer, **options)

    assert client(24).query("probe", "ask", fresh=True) == 24
    with raises("client/no-quorum"):
        client(10**9, timeout=0.5).query("probe", "ask", fresh=True)


def test_does_not_stop_at_the_last_block_of_a_view(network, hidden):
    view = network.view()
    network.change_view()
    [link] = httpx.get(f"{network.urls[0]}/v1/views?after={view}").json()["links"]
    last = {"header": link["header"], "certificate": link["certificate"]}

    def lag(replica, request, *, has_link):
        if request.url.path == "/v1/views" and not has_link:
            links = httpx.get(str(request.url)).json()["links"]
            return httpx.Response(200, json={"links": links[:-1]})
        return replay(last, replica, request, honest=False) if is_round(request) else None

    with raises("client/no-quorum", "0 replicas proved"):
        member(network.client(lambda *it: lag(*it, has_link=False), identity=None, timeout=1), hidden[0], fresh=True)
    client = network.client(lambda *it: lag(*it, has_link=True), identity=None)
    assert member(client, hidden[0], fresh=True)
    assert client._core.reads._verifier.newest_view == view + 1

    # Now that the client knows the view, a height from before it does not count.
    old = hidden[2](0, httpx.Request("GET", network.urls[0] + HEIGHT_PATH)).json()
    last.update(old)
    with raises("client/no-quorum", "0 replicas proved"):
        member(client, hidden[0], fresh=True)


class Held:
    """Counts the answers to rounds, and holds them back until they are released."""

    def __init__(self):
        self.answered, self.release = threading.Semaphore(0), threading.Event()

    def __call__(self, _replica, request):
        if not is_round(request):
            return None
        response = forward(request)
        self.answered.release()
        assert self.release.wait(60)
        return response


def test_threads_use_no_round_that_began_before_their_read(network):
    held, name, demanded = Held(), f"m{secrets.token_hex(4)}", []

    def watch(replica, request):
        if is_query(request) and name.encode() in request.content:
            demanded.append(int(request.url.params["minHeight"]))
        return held(replica, request)

    client = network.client(watch, urls=network.urls[:3])
    client.logbook.append(**note())
    with ThreadPoolExecutor(1) as pool:
        first = pool.submit(member, client, "admin", fresh=True)
        assert all(held.answered.acquire(timeout=60) for _ in range(3))
        receipt = enroll(network, name)
        steps = client._core.query("identity", "member", {"organization": "nmi", "name": name}, 0, False, True, None)
        waiting = next(steps)  # The read has begun.
        held.release.set()
        waiting.future.result(60)
        assert first.result() and client._driver.run(steps)["name"] == name
    assert min(demanded) >= receipt.height


def test_tasks_share_a_round_and_outlive_the_one_that_runs_it(network):
    async def main():
        rounds, asked, release = [], asyncio.Event(), asyncio.Event()

        async def hold(request):
            if is_round(request):
                rounds.append(request)
                asked.set()
                await release.wait()

        async with (
            httpx.AsyncClient(event_hooks={"request": [hold]}) as http,
            AsyncClient(network.genesis, network.urls[:3], timeout=30, http=http) as client,
        ):
            release.set()
            await member(client, "admin", fresh=True)  # learns the views
            rounds.clear(), asked.clear(), release.clear()
            reads = [asyncio.create_task(member(client, "admin", fresh=True)) for _ in range(20)]
            await asked.wait()
            reads[0].cancel(), reads[1].cancel()
            release.set()
            assert all(await asyncio.gather(*reads[2:]))
            assert len(rounds) == 2 * 3

    asyncio.run(main())
