"""Where a token goes, in a network that serves only members."""

import httpx
import pytest
from client_support import problem

from etalon import EtalonError, Token

OWN = "http://127.0.0.1:3"


def dead(_request):
    raise httpx.ConnectError("refused")


@pytest.mark.parametrize(
    ("own", "code"),
    [(dead, "client/unreachable"), (lambda _: problem("api/unauthorized", 401), "api/unauthorized")],
)
def test_reports_the_failure_of_the_own_replica_and_mentions_the_others(grown, own, code):
    received = []

    def members_only(request):
        received.append(request.headers.get("authorization"))
        return problem("api/unauthorized", 401)

    grown.faults = {0: members_only, 1: members_only, 2: own, 3: members_only}
    client = grown.client(identity=Token(organization="org2", client="c", secret="s3cret", urls=[OWN]))
    with pytest.raises(EtalonError) as raised:
        client.state("a/b")
    assert raised.value.code == code
    assert raised.value.message.count("was not sent the token") == 3
    assert received == [None] * 3
