"""The first replica marks its answers as an observer does, so the client must not count them."""

import time

import httpx
import pytest
from client_support import forward, is_submission, note, problem, raises


def observe(replica, request):
    if replica != 0:
        return None
    response = forward(request)
    is_marked = response.status_code != 200 or request.url.path.startswith(("/v1/query", "/v1/status"))
    return httpx.Response(response.status_code, json={**response.json(), "observer": True}) if is_marked else response


def test_confirms_a_query_without_the_observer(network):
    assert network.client(observe, urls=network.urls[:1]).identity.organization(id="nmi")
    assert network.client(observe, urls=network.urls[:3]).identity.organization(id="nmi", confirmed=True)
    with raises("client/no-quorum", "an observer, which does not count"):
        network.client(observe, urls=network.urls[:2]).identity.organization(id="nmi", confirmed=True)


def test_confirms_a_refusal_without_the_observer(network):
    for count, code in [(1, "valid-too-long"), (2, "outcome-unknown"), (3, "valid-too-long")]:
        with raises(f"transaction/{code}"):
            network.client(observe, urls=network.urls[:count], valid_for=3_600).logbook.append(**note())


def test_takes_no_time_from_the_observer(network):
    def late(replica, request):
        if request.url.path == "/v1/status":
            mark = {"observer": {}} if replica == 0 else {}
            return httpx.Response(200, json={"timeMs": int(time.time() + 7_200) * 1_000, **mark})

    assert network.client(late, urls=network.urls[:2]).logbook.append(**note()).status == "done"


def cut_off(replica, request):
    """The first replica takes no submission, and marks its answers as stale. Its queries give a value of their own."""
    if replica != 0:
        return None
    if is_submission(request):
        return problem("replica/stopping", 503)
    response = forward(request)
    if request.url.path.startswith("/v1/query"):
        response = httpx.Response(200, json={**response.json(), "value": "old"})
    response.headers["etalon-stale"] = "it is cut off"
    return response


@pytest.fixture
def hasty(monkeypatch):
    monkeypatch.setattr("etalon._stale.STALE_WAIT_SECONDS", 0)


def test_passes_on_that_its_replica_is_cut_off(network, hasty, caplog):
    client = network.client(cut_off, urls=network.urls[:1], valid_for=1)
    with raises("read/behind", "it is cut off"):
        client.height()
    query = ("identity", "organization", {"id": "nmi"})
    with raises("read/behind", "it is cut off"):
        client.query(*query)
    assert [client.query(*query, reject_stale=False) for _ in range(2)] == ["old", "old"]
    assert caplog.messages == [f"{network.urls[0]} may be behind the network: it is cut off"]
    with raises("transaction/outcome-unknown", "may be behind the network"):
        client.logbook.append(**note())


def test_prefers_a_current_replica(network, hasty, caplog):
    client = network.client(cut_off, urls=network.urls[:3])
    assert client.query("identity", "organization", {"id": "nmi"})["id"] == "nmi"
    client.height()
    assert caplog.messages == []
