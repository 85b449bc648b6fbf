"""Clients of the test network whose answers a test can replace."""

import json
import secrets
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx
import pytest

from etalon import Client, EtalonError, Genesis, MemberKey, Receipt, Token, result_of

REAL = httpx.HTTPTransport()
Intercept = Callable[[int, httpx.Request], httpx.Response | None]
"""Gets the number of the replica. With `None`, the real one answers."""


def forward(request: httpx.Request) -> httpx.Response:
    response = REAL.handle_request(request)
    return httpx.Response(response.status_code, content=response.read())


def problem(code: str, status: int = 422, **more: Any) -> httpx.Response:
    return httpx.Response(status, json={"code": code, "detail": "as the test says", **more})


def is_submission(request: httpx.Request) -> bool:
    return request.url.path == "/v1/transactions"


def note(**more: Any) -> dict[str, Any]:
    return {"category": "note", "subject": f"s-{secrets.token_hex(6)}", "payload": "hello", **more}


def view_of(receipt: Receipt) -> int:
    return len(json.loads(receipt.file)["proof"].get("views", []))


@contextmanager
def raises(code: str, match: str | None = None) -> Iterator[Any]:
    with pytest.raises(EtalonError, match=match) as raised:
        yield raised
    assert raised.value.code == code, raised.value


@dataclass
class Network:
    folder: Path
    urls: list[str]

    @property
    def genesis(self) -> Genesis:
        return Genesis.parse((self.folder / "genesis.json").read_bytes())

    def admin(self, organization: str = "nmi") -> MemberKey:
        return MemberKey.read(self.folder / organization / "admin.key.json")

    def token(self) -> Token:
        return Token.read(self.folder / "nmi/client.token", organization="nmi", client="client", urls=self.urls[:1])

    def client(self, intercept: Intercept = lambda *_: None, **options: Any) -> Client:
        def handle(request: httpx.Request) -> httpx.Response:
            replica = self.urls.index(f"http://{request.url.netloc.decode()}")
            return intercept(replica, request) or forward(request)

        options = {"urls": self.urls, "identity": self.admin(), "timeout": 30, **options}
        return Client(self.genesis, http=httpx.Client(transport=httpx.MockTransport(handle)), **options)

    def vote_for(self, change: dict[str, Any]) -> int:
        """Has all organizations approve a change. Returns the height of the last vote."""
        expires_ms = int(time.time() + 3_600) * 1_000
        proposal = result_of(self.client().governance.propose(title="t", changes=[change], expires_ms=expires_ms))
        voters = (self.client(identity=self.admin(it)) for it in ("nmi", "notified", "maker", "utility"))
        return max(it.governance.vote(proposal=proposal["proposal"], approve=True).height for it in voters)

    def view(self) -> int:
        return view_of(self.client().logbook.append(**note()))

    def change_view(self) -> int:
        """Returns a height that the next view has ordered."""
        client, view = self.client(), self.view()
        self.vote_for({"kind": "bounds", "transactionsMax": 1024 - view})
        receipts = (client.logbook.append(**note()) for _ in range(30))
        return next(it.height for it in receipts if view_of(it) > view)
