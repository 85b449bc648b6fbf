"""How the client learns the current view. All times are simulated."""

import httpx
import pytest
from client_support import note, problem, raises
from grown_ledger import ok
from simulation import NEVER, TIMEOUT

from etalon._view_links import LAST_VIEW


def refresher(simulation, addresses=4):
    views = simulation.client(addresses)._core.reads._replicas.views
    return lambda: simulation.run(views.refresh())


def outdated(_request):
    return ok(view=0, links=[])


def dead(_request):
    raise httpx.ConnectError("refused")


def downloads(simulation):
    return [replica for replica, path in simulation.requests if "views" in path and str(LAST_VIEW) not in path]


@pytest.mark.parametrize(
    "fault",
    [
        dead,
        lambda _: problem("api/too-many-requests", 429, view=0),
        lambda _: httpx.Response(200, json={"view": 0, "links": []}, headers={"etalon-stale": "it is catching up"}),
        lambda _: ok(view=7, links=[]),
        lambda _: ok(links=[]),
    ],
)
def test_waits_for_three_good_answers_of_four(grown, fault):
    grown.faults, grown.delays = {0: outdated, 1: outdated, 2: fault}, {3: lambda _: 5}
    assert refresher(grown)() == 1


@pytest.mark.parametrize("addresses", [1, 2, 4])
def test_learns_from_one_observer_among_dead_addresses(grown, addresses):
    grown.faults = dict.fromkeys(range(1, 4), dead)
    grown.faults[0] = lambda it: ok(**grown.ledger.respond(0, it).json(), observer=True)
    assert refresher(grown, addresses)() == 1


def test_gives_a_silent_address_half_a_second_for_a_minute(grown):
    grown.delays[0], refresh = lambda _: NEVER, refresher(grown, 3)
    assert [grown.seconds_of(refresh) for _ in range(122)] == [TIMEOUT, *[0.5] * 120, TIMEOUT]


def test_reads_all_pages_from_one_replica(founded):
    for voters in [1] * 204 + [4]:
        founded.ledger.change_view(voters)
    assert refresher(founded)() == 205
    assert downloads(founded) == [0, 0, 0]
    assert founded.client(1).state("key").height == len(founded.ledger.blocks)


@pytest.mark.parametrize(
    ("page", "proven", "reason"),
    [
        (lambda links: links, 0, "more than 100"),
        (lambda links: [links[0], *links[:9]], 1, "not consecutive"),
        (lambda links: [*links[:2], {**links[2], "header": links[3]["header"]}, *links[3:9]], 2, "is invalid"),
    ],
)
def test_stops_at_the_first_bad_link(founded, page, proven, reason):
    for _ in range(101):
        founded.ledger.change_view(1)
    founded.faults[0] = lambda it: ok(view=101, links=page(founded.ledger.links)) if "views" in it.url.path else None
    client = founded.client(1)
    with raises("client/unproven", reason):
        client.state("key")
    assert client._core.reads._verifier.newest_view == proven


def test_asks_the_next_replica_while_one_withholds_the_links(grown):
    grown.delays[0] = lambda path: 0 if str(LAST_VIEW) in path else NEVER
    assert refresher(grown)() == 1
    assert (grown.clock.seconds, downloads(grown)) == (1, [0, 1])


def test_gives_up_on_a_replica_that_sends_one_link_at_a_time(grown):
    def drip(request):
        if "views" in request.url.path:
            return ok(view=21, links=grown.ledger.respond(0, request).json()["links"][:1])

    for _ in range(20):
        grown.ledger.change_view(4)
    grown.faults[0], grown.delays[0] = drip, lambda _: TIMEOUT - 1
    assert not grown.client().state("key").exists
    assert downloads(grown) == [0, 0, 1]


def test_a_successful_submission_does_not_ask_for_the_view(grown):
    assert grown.client().logbook.append(**note()).status == "done"
    assert {path for _, path in grown.requests} == {"/v1/status", "/v1/transactions"}


def test_corrects_its_clock_with_the_voters_of_the_new_view(grown):
    ahead_ms = grown.clock.now_ms() + 3_600_000
    grown.faults = dict.fromkeys(range(4), lambda it: ok(timeMs=ahead_ms) if "status" in it.url.path else None)
    assert grown.client().prepare("c", "m").valid_until_ms == ahead_ms + 45_000
