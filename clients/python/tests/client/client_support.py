"""Clients of the test network whose answers a test can replace."""

import secrets
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx
import pytest

from etalon import Client, EtalonError, Genesis, MemberKey, Token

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
