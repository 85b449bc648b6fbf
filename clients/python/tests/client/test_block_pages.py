import asyncio
import json
from itertools import islice

import httpx
import pytest
from client_support import note, raises
from simulation import NEVER

from etalon import AsyncClient

TIP = 130
ALL = list(range(1, TIP + 1))


@pytest.fixture
def long(grown):
    while len(grown.ledger.blocks) < TIP:
        grown.ledger.append()
    return grown


def change_pages(simulation, change, padding=""):
    """Makes replica 0 change the blocks after the first of a page."""

    def respond(request):
        if "following" not in request.url.params:
            return None
        page = simulation.ledger.respond(0, request).json()
        page["following"] = change(page["following"])
        return httpx.Response(200, text=json.dumps(page) + padding)

    simulation.faults[0] = respond


def heights(client, follow=False):
    return [it.height for it in islice(client.blocks(follow=follow), TIP)]


def asked_for_pages(simulation):
    return [replica for replica, path in simulation.requests if "following=" in path]


@pytest.mark.parametrize("follow", [False, True])
def test_blocks_come_in_pages(long, follow):
    assert heights(long.client(), follow) == ALL
    assert asked_for_pages(long) == [0, 0, 0]


FAULTS = {
    "omits a block": (lambda it: it[:3] + it[4:], ""),
    "repeats a block": (lambda it: [*it[:3], it[2], *it[4:]], ""),
    "reorders blocks": (lambda it: it[::-1], ""),
    "changes a block": (lambda it: [*it[:-1], {**it[-1], "time": ""}], ""),
    "sends no list": (lambda _: 7, ""),
    "sends no blocks": (lambda _: [None, []], ""),
    "cuts off a page": (lambda it: it[:2], ""),
    "cuts off a page and pads it": (lambda _: [], " " * 2**20),
}


@pytest.mark.parametrize("fault", FAULTS)
def test_turns_to_another_replica_once_the_first(long, fault):
    change_pages(long, *FAULTS[fault])
    assert heights(long.client()) == ALL
    first, *others = asked_for_pages(long)
    assert (first, set(others)) == (0, {1})


def test_refuses_more_blocks_than_it_asked_for(long):
    change_pages(long, lambda it: [*it, long.ledger.blocks[len(it) + 1]])
    with raises("client/unproven"):
        next(long.client(1).blocks(follow=False))


def test_a_follower_leaves_a_replica_that_pretends_an_old_block_is_the_newest(long):
    change_pages(long, lambda _: [])
    long.clock.seconds += 60
    assert heights(long.client(), follow=True) == ALL
    assert asked_for_pages(long).count(0) == 2


def test_a_follower_stays_with_a_replica_whose_short_pages_end_at_the_tip(grown):
    blocks = grown.client().blocks(4)
    for height in range(4, 9):
        grown.clock.seconds += 60
        grown.ledger.append()
        assert next(blocks).height == height
    assert set(asked_for_pages(grown)) == {0}


def test_reads_from_a_sole_replica_that_sends_one_block_at_a_time(long):
    change_pages(long, lambda _: [])
    assert heights(long.client(1)) == ALL


def test_pages_shrink_if_the_line_cannot_carry_them(long):
    long.delays[0] = lambda path: NEVER if int(path.partition("following=")[2] or 0) > 20 else 0
    assert heights(long.client(1)) == ALL


def test_a_burst_asks_for_the_time_once(network):
    paths = []

    async def record(request):
        paths.append(request.url.path)

    async def main():
        async with (
            httpx.AsyncClient(event_hooks={"request": [record]}, trust_env=False) as http,
            AsyncClient(network.genesis, network.urls[:1], network.admin(), timeout=30, http=http) as client,
        ):
            await asyncio.gather(*(client.prepare("logbook", "append", note()) for _ in range(20)))

    asyncio.run(main())
    assert paths.count("/v1/status") == 1
