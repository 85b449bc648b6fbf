"""A voter that runs alone, as after a restore for an audit."""

import httpx
import pytest
from client_support import raises

ALONE = "it is cut off from 3 of 4 voters, or they are down"


def stale_client(grown, reason, code=None, **mark):
    headers = {"etalon-stale": reason} | ({"etalon-stale-code": code} if code else {})

    def respond(request):
        if request.url.path == "/v1/blocks/latest":
            return httpx.Response(200, json={"height": 3, **mark}, headers=headers)

    grown.faults[0] = respond
    return grown.client(1)


def test_reads_the_height_and_the_blocks_with_a_warning(grown, caplog):
    client = stale_client(grown, ALONE)
    assert client.height() == 3
    assert [it.height for it in client.blocks(follow=False)] == [1, 2, 3]
    assert caplog.messages == [f"http://127.0.0.1:1 may be behind the network: {ALONE}"]


def test_strict_callers_and_outcome_checks_reject_it(grown):
    client = stale_client(grown, ALONE)
    with raises("read/behind", ALONE):
        client.height(reject_stale=True)
    with raises("transaction/outcome-unknown", ALONE):
        client.outcome(client.prepare("c", "m"))


@pytest.mark.parametrize(
    ("reason", "mark"), [(ALONE, {"observer": True}), ("it is catching up", {}), (f"{ALONE}!", {})]
)
def test_rejects_any_other_stale_replica(grown, reason, mark):
    with raises("read/behind", reason):
        stale_client(grown, reason, **mark).height()


def test_recognizes_it_by_its_code_whatever_the_wording(grown):
    assert stale_client(grown, "it hears nobody", "cut-off").height() == 3


@pytest.mark.parametrize(
    ("code", "mark"), [("cut-off-and-behind", {}), ("of-a-later-release", {}), ("cut-off", {"observer": True})]
)
def test_ignores_the_wording_if_there_is_a_code(grown, code, mark):
    with raises("read/behind", ALONE):
        stale_client(grown, ALONE, code, **mark).height()
