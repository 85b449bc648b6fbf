"""Names that are silent, die or move. The resolver is a stand-in, and every address is on loopback."""

import asyncio
import socket
import threading

import pytest
from client_support import raises
from test_connections import server  # noqa: F401 (a fixture, so the tests' arguments repeat its name: F811)

from etalon import AsyncClient, Client, _names

SILENT = [f"silent{it}.invalid" for it in range(40)]
"""More than the threads of asyncio."""


@pytest.fixture
def zone(monkeypatch):
    """Maps names to addresses. Lookups of other names hang until the test ends."""
    records, ended, real = {}, threading.Event(), socket.getaddrinfo

    def getaddrinfo(host, *more, **options):
        name = host.decode() if isinstance(host, bytes) else host
        if not name.endswith(".invalid"):
            return real(host, *more, **options)
        if name not in records:
            ended.wait()
        if not records.get(name):
            raise socket.gaierror(socket.EAI_NONAME, "unknown")
        return [found for it in records[name] for found in real(it, *more, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    monkeypatch.setattr(_names, "_names", {})
    monkeypatch.setattr(_names, "FRESH_SECONDS", 0)
    yield records
    ended.set()


def test_the_async_client_passes_silent_names_and_ends_while_their_lookups_hang(network, server, zone):  # noqa: F811
    zone.update({"a.invalid": ["127.0.0.1"], "b.invalid": ["127.0.0.1"]})

    async def main():
        # The client waits for the views of more than two thirds of its addresses.
        hosts = SILENT + list(zone) * (len(SILENT) + 1)
        urls = [f"http://{host}:{server.server_port}/{at}" for at, host in enumerate(hosts)]
        async with AsyncClient(network.genesis, urls, timeout=900) as client:
            assert await client.confirmed_query("c", "q") == 7

    asyncio.run(main())


def test_a_name_is_blamed_then_followed_and_then_keeps_its_last_addresses(network, server, zone):  # noqa: F811
    def query():
        with Client(network.genesis, [f"http://a.invalid:{server.server_port}"], timeout=900) as client:
            return client.query("c", "q")

    zone["a.invalid"] = []
    with raises("client/unreachable", "the name a.invalid does not resolve"):
        query()
    zone["a.invalid"] = ["127.0.0.2", "127.0.0.1"]
    assert query() == 7
    zone.clear()
    assert query() == 7
