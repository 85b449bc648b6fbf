"""The signed documents of a network that one voter founded, and what its correct replicas respond."""

import json
import struct

import httpx
from client_support import problem
from nacl.signing import SigningKey

from etalon import Genesis, ReplicaAttestation
from etalon._attesters import Question
from etalon.verify.hashing import sha256
from etalon.verify.header import read_header
from etalon.verify.lists import list_root
from etalon.verify.messages import encode
from etalon.verify.text import to_base64
from etalon.verify.transaction import check_transaction
from etalon.verify.views import View, read_replica

KEYS = [SigningKey(bytes([it + 1]) * 32) for it in range(7)]
MEMBERS = [
    {"id": at, "organization": f"org{at}", "consensusKey": bytes(key.verify_key).hex(), "peerId": f"peer{at}"}
    for at, key in enumerate(KEYS)
]
PARAMETERS = {"dedupWindowMs": 60_000, "clockDriftMsMax": 5_000, "proposalBytesMax": 1}
GENESIS = Genesis.parse(json.dumps({"format": "etalon-genesis-1", "replicas": MEMBERS[:1], "parameters": PARAMETERS}))
NETWORK = GENESIS.network_id.hex()
DONE = {"status": "done", "code": "", "detail": "", "result": None, "events": []}


def ok(**document):
    return httpx.Response(200, json=document)


class Ledger:
    """Each block has one transaction, and the state is empty."""

    def __init__(self, clock):
        self.clock, self.view = clock, View(0, GENESIS.replicas)
        self.links, self.blocks, self.receipts = [], [], {}
        self.append()

    def append(self, transaction=None, next_view=None):
        height, view = len(self.blocks) + 1, self.view
        transaction = transaction or sha256(b"%d" % height)
        receipt = encode("Receipt", transaction=transaction)
        fields = dict.fromkeys(("previous", "value", "transaction_root", "state_root", "contracts"), bytes(32))
        fields |= {"receipt_root": list_root([receipt]), "view": (next_view or view).hash, "transactions": 1}
        encoded = to_base64(encode("BlockHeader", height=height, time_ms=self.clock.now_ms(), **fields))
        header, numbers = read_header(encoded), struct.pack(">IBQQ", view.number, 3, 1, height)
        vote = b"etalon/consensus/2" + GENESIS.network_id + numbers + header.value + header.hash
        signatures = [
            {"replica": it, "signature": to_base64(KEYS[it].sign(vote).signature)} for it in range(view.quorum)
        ]
        self.finality = {
            "header": encoded,
            "certificate": {"view": view.number, "regency": 1, "signatures": signatures},
        }

        common = {"network": NETWORK, "height": height, "time": header.time_text}
        block = {
            "format": "etalon-block-1",
            "hash": header.hash.hex(),
            "transactions": [{"id": transaction.hex(), **DONE}],
        }
        self.blocks.append({**block, **common, "proof": {**self.finality, "receipts": [to_base64(receipt)]}})
        proof = {**self.finality, "receipt": to_base64(receipt), "index": 0, "path": []}
        proof |= {"views": list(self.links)} if self.links else {}
        file = {"format": "etalon-receipt-1", "transaction": transaction.hex(), **DONE, **common, "proof": proof}
        self.receipts[transaction.hex()] = file
        return file

    def change_view(self, voters):
        view = View(self.view.number + 1, tuple(map(read_replica, MEMBERS[:voters])))
        self.append(next_view=view)
        self.links.append({"view": view.number, "replicas": MEMBERS[:voters], **self.finality})
        self.view = view
        self.append()

    def respond(self, replica, request):
        height, params = len(self.blocks), request.url.params
        if int(params.get("minHeight", 0)) > height:
            return problem("read/behind", 503)
        match request.url.path.split("/")[2:]:
            case ["status"]:
                return ok(
                    replica=replica, view=self.view.number, timeMs=self.clock.now_ms(), attestation={"enabled": True}
                )
            case ["views"]:
                return ok(view=self.view.number, links=self.links[int(params["after"]) :][:100])
            case ["state", *key]:
                entry = {"key": "/".join(key), "value": None, "proof": {"siblings": []}}
                return ok(replica=replica, height=height, **entry, **self.finality)
            case ["query", *_]:
                return ok(height=height, value=["truth"])
            case ["blocks", "latest"]:
                return ok(height=height)
            case ["blocks", number, "receipts"] if "following" in params:
                first, *following = self.blocks[int(number) - 1 :][: int(params["following"]) + 1]
                return ok(**first, following=following)
            case ["blocks", number, "receipts"]:
                return ok(**self.blocks[int(number) - 1]) if int(number) <= height else problem("block/unknown", 404)
            case ["transactions"]:
                return ok(**self.append(check_transaction(GENESIS.network_id, request.content).id))
            case ["transactions", wanted]:
                return ok(**self.receipts[wanted]) if wanted in self.receipts else problem("transaction/unknown", 404)
            case ["attestations", system, version]:
                return self._attest(replica, Question(system, version, None, params["inputHash"], b"", 0))
        raise AssertionError(f"unexpected request for {request.url}")

    def _attest(self, replica, question):
        zero, result, view = "00" * 32, {"values": [1]}, self.view.number
        statement = question.statement(NETWORK, ReplicaAttestation("", replica, view, zero, zero, result, ""))
        signature = to_base64(KEYS[replica].sign(statement).signature)
        return ok(view=view, codeHash=zero, parametersHash=zero, result=result, signature=signature)
