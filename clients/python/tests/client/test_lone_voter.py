"""A voter that runs alone, as after a restore for an audit."""

import httpx
from client_support import raises

ALONE = "it is cut off from 3 of 4 voters, or they are down"


def stale_client(grown, **options):
    headers = {"etalon-stale": ALONE, "etalon-stale-code": "cut-off"}

    def respond(request):
        if request.url.path == "/v1/blocks/latest":
            return httpx.Response(200, json={"height": 3}, headers=headers)
        if request.url.path.startswith("/v1/state/"):
            response = grown.ledger.respond(0, request)
            response.headers.update(headers)
            return response

    grown.faults[0] = respond
    return grown.client(1, **options)


def test_reads_of_the_newest_state_fail_but_blocks_are_served(grown):
    client = stale_client(grown)
    for read in (client.height, lambda: client.state("etalon/height"), lambda: list(client.blocks(follow=False))):
        with raises("read/behind", ALONE) as caught:
            read()
        assert "reject_stale=False" in caught.value.remedy
    assert client.block(2).height == 2
    with raises("transaction/outcome-unknown", ALONE):
        client.outcome(client.prepare("c", "m"))


def test_an_audit_reads_the_height_and_the_blocks_with_a_warning(grown, caplog):
    assert stale_client(grown).height(reject_stale=False) == 3
    caplog.clear()
    client = stale_client(grown, reject_stale=False)
    assert [it.height for it in client.blocks(follow=False)] == [1, 2, 3]
    assert caplog.messages == [f"http://127.0.0.1:1 may be behind the network: {ALONE}"]
    with raises("read/behind", ALONE):
        client.height(reject_stale=True)
