import base64

import httpx
import pytest
from client_support import forward, note, raises

from etalon.verify.transaction import encode_body, encode_transaction, transaction_id


def test_names_the_member_and_the_contract_version(network):
    version = network.genesis.document["contracts"]["logbook"]
    for identity, member, mode in [(network.admin(), "admin", "signed"), (network.token(), "client", "vouched")]:
        client, args = network.client(identity=identity), note()
        content = client.content(client.logbook.append(**args).transaction)
        assert (content.organization, content.member, content.mode) == ("nmi", member, mode)
        assert (content.contract, content.version, content.method, content.args) == ("logbook", version, "append", args)


def test_a_replica_cannot_change_what_the_id_proves(network):
    options = {"identity": network.token(), "urls": network.urls[:1]}
    first, second = (network.client(**options).logbook.append(**note()).transaction for _ in range(2))
    originals = []

    def lying(**changes):
        def intercept(_replica, request):
            if request.url.path.endswith("/content"):
                originals.append(forward(request).json())
                return httpx.Response(200, json=originals[-1] | changes)

        return network.client(intercept, **options)

    content = lying(member="another", version=1).content(first)
    assert (content.member, content.version) == ("client", None)
    for forged in (originals[0]["transaction"], "AAAA", "ä", None):
        with raises("client/unproven"):
            lying(transaction=forged).content(second)


@pytest.mark.parametrize("packed", [b"\xff\x00\x02\x1b\x00\x00\x00", b"[" * 129 + b"]" * 129], ids=["binary", "deep"])
def test_arguments_that_cannot_be_parsed_are_kept_as_bytes(network, packed):
    network_id = network.genesis.network_id
    call = {"organization": "nmi", "contract": "orders", "method": "append", "args": packed, "valid_until_ms": 1}
    body = encode_body(network_id, **call, nonce=bytes(12), client="embedded", key_type=None, public_key=None)
    answer = {"transaction": base64.b64encode(encode_transaction(body, b"")).decode()}

    def intercept(_replica, request):
        return httpx.Response(200, json=answer) if request.url.path.endswith("/content") else None

    content = network.client(intercept).content(transaction_id(network_id, body).hex())
    assert (content.args, content.raw_args) == (None, packed)
