"""Whose answer to a query is accepted."""

import httpx
import pytest
from simulation import NEVER

from etalon import EtalonError, Token


def says(value, height=5, stale=None, **mark):
    headers = {"etalon-stale": f"it is {stale}", "etalon-stale-code": stale} if stale else {}
    return lambda: httpx.Response(200, json={"height": height, "value": value, **mark}, headers=headers)


def refuses():
    return httpx.Response(422, json={"code": "pki/unknown-instrument", "detail": "no"})


def down():
    raise httpx.ConnectError("refused")


TRUE, LIE, CUT_OFF = says("revoked"), says("entitled"), says("entitled", 4, "cut-off")


def outcome(network, replicas, identity=None, **options):
    """Returns the value or the error's code."""
    for index, replica in enumerate(replicas):
        network.faults[index] = lambda request, replica=replica: replica() if "/query/" in request.url.path else None
    try:
        return network.client(len(replicas), identity).query("pki", "status", **options)
    except EtalonError as error:
        return error.code


@pytest.mark.parametrize(
    ("replicas", "expected"),
    [
        ([LIE, TRUE, TRUE, TRUE], "revoked"),
        ([refuses, TRUE, TRUE], "revoked"),
        ([LIE, refuses, refuses], "pki/unknown-instrument"),
        ([LIE, TRUE], "client/no-quorum"),
        ([LIE, down, down, down], "client/no-quorum"),
        ([says("entitled", observer=True), down], "client/no-quorum"),
        ([says("entitled", observer=True), LIE, TRUE, TRUE], "revoked"),
        ([says("revoked", observer=True)] * 2, "revoked"),
        ([LIE, CUT_OFF, TRUE], "client/no-quorum"),
        ([says("revoked", stale="cut-off"), TRUE], "revoked"),
        ([down, down], "client/unreachable"),
        ([LIE], "entitled"),
        ([CUT_OFF], "read/behind"),
        ([CUT_OFF, CUT_OFF, down], "read/behind"),
    ],
)
def test_takes_what_f_plus_one_agree_on(grown, replicas, expected):
    assert outcome(grown, replicas) == expected


def test_does_not_wait_for_a_silent_replica(grown):
    grown.delays[0] = lambda path: NEVER if "/query/" in path else 0
    assert (outcome(grown, [TRUE] * 4), grown.clock.seconds) == ("revoked", 0)


@pytest.mark.parametrize(
    ("replicas", "expected"),
    [([LIE, TRUE], "client/no-quorum"), ([down, TRUE], "revoked"), ([LIE, says("revoked", 6)], "entitled")],
)
def test_believes_fewer_addresses_unless_they_differ_at_one_height(founded, replicas, expected):
    founded.ledger.change_view(7)
    assert outcome(founded, replicas) == expected


def test_believes_the_replica_of_a_token(grown):
    token = Token("org1", "billing", "secret", ["http://127.0.0.1:2"])
    assert outcome(grown, [LIE, TRUE, LIE, LIE], token) == "revoked"
    assert [replica for replica, _ in grown.requests] == [1]
    assert outcome(grown, [LIE, down, TRUE, TRUE], token) == "revoked"


@pytest.mark.parametrize(("seconds", "expected"), [(7, "revoked"), (9, "read/behind")])
def test_waits_for_a_replica_that_is_catching_up(grown, seconds, expected):
    def replica():
        return says("entitled", stale="catching-up")() if grown.clock.seconds < seconds else TRUE()

    assert outcome(grown, [replica]) == expected


def test_reads_stale_state_at_once_if_told_to(grown, caplog):
    assert (outcome(grown, [CUT_OFF], reject_stale=False), grown.clock.seconds) == ("entitled", 0)
    assert caplog.messages == ["http://127.0.0.1:1 may be behind the network: it is cut-off"]


def test_the_error_says_that_exactly_f_plus_one_addresses_tolerate_no_outage(grown):
    assert outcome(grown, [TRUE, down]) == "client/no-quorum"
    with pytest.raises(EtalonError, match=r"with exactly f \+ 1 = 2 addresses, all must answer"):
        grown.client(2).query("pki", "status")
