"""Real sockets to servers that answer every query alike, stay silent, or stand for a proxy."""

import asyncio
import contextlib
import json
import os
import socket
import ssl
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import httpx
import pytest
from client_support import raises

from etalon import AsyncClient, Client


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def answer(self):
        self.rfile.read(int(self.headers.get("content-length", 0)))
        self.server.paths.append(self.path)
        if self.path.startswith("/silent"):
            self.server.wake.wait()
        body = json.dumps({"height": 1, "value": 7, "view": 0, "timeMs": int(time.time() * 1_000)}).encode()
        self.send_response_only(200 if self.path.startswith("/") else 502)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_CONNECT = answer


class Server(ThreadingHTTPServer):
    request_queue_size = 256


@pytest.fixture
def server(monkeypatch):
    for name in [it for it in os.environ if it.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    with Server(("127.0.0.1", 0), Handler) as server:
        server.paths, server.wake, server.url = [], threading.Event(), f"http://127.0.0.1:{server.server_port}"
        server.urls = [f"{server.url}/{it}" for it in ("silent", "a", "b", "c")]
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.wake.set()
        server.shutdown()


@pytest.fixture
def closed():
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{bound.getsockname()[1]}"


def sent_to_silent(server):
    return sum(it.startswith(("/silent/v1/query/c/q", "/silent/v1/views")) for it in server.paths)


@pytest.mark.parametrize(("borrows", "share"), [(False, 50), (True, 25)])
def test_a_silent_replica_fills_only_its_share_and_is_used_again(network, server, borrows, share):
    with (
        httpx.Client() as http,
        Client(network.genesis, server.urls, timeout=120, http=http if borrows else None) as it,
    ):
        assert [it.confirmed_query("c", "q") for _ in range(110)] == [7] * 110
        assert sent_to_silent(server) <= share
        server.wake.set()
        deadline = time.monotonic() + 60
        while "/silent/v1/query/c/last?allowStale=true" not in server.paths:
            assert it.query("c", "last") == 7 and time.monotonic() < deadline
        assert sent_to_silent(server) <= share


def test_closes_a_connection_that_is_made_while_the_client_closes(network, server, monkeypatch):
    client, connect, sockets = Client(network.genesis, server.urls[1:2]), socket.create_connection, []

    def connect_late(*args, **options):
        client.close()
        sockets.append(connect(*args, **options))
        return sockets[-1]

    monkeypatch.setattr(socket, "create_connection", connect_late)
    assert client.query("c", "q") == 7
    assert [it.fileno() for it in sockets] == [-1]


def test_the_async_client_passes_a_silent_replica_in_a_burst_and_leaves_no_task(network, server):
    async def main():
        async with AsyncClient(network.genesis, server.urls, timeout=120, connections=3) as client:
            assert await asyncio.gather(*(client.confirmed_query("c", "q") for _ in range(20))) == [7] * 20
        assert sent_to_silent(server) <= 3
        assert len(asyncio.all_tasks()) == 1

    asyncio.run(main())


def test_no_connection_stays_taken_at_whatever_moment_an_answer_becomes_needless(network, server):
    async def main():
        server.wake.set()
        async with httpx.AsyncClient() as http:
            client = AsyncClient(network.genesis, server.urls, timeout=120, http=http)
            await client.confirmed_query("c", "q")
            for turns in range(60):
                call = asyncio.create_task(client.confirmed_query("c", "q"))
                for _ in range(turns):
                    await asyncio.sleep(0)
                call.cancel()
                await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True)
            assert [it for it in http._transport._pool.connections if not (it.is_idle() or it.is_closed())] == []

    asyncio.run(main())


def test_a_transaction_that_got_no_connection_counts_as_not_sent(network):
    wake = threading.Event()
    client = network.client(
        lambda *_: wake.wait() and httpx.Response(500), urls=network.urls[:1], timeout=0.01, connections=1
    )
    with raises("client/unreachable", "hold all connections"):
        client.submit("c", "m")
    wake.set()


@pytest.mark.parametrize(("name", "scheme"), [("HTTP_PROXY", "http"), ("https_proxy", "https"), ("ALL_PROXY", "http")])
@pytest.mark.parametrize("is_running", [False, True])
def test_errors_name_the_proxy_without_its_password(network, server, closed, monkeypatch, name, scheme, is_running):
    monkeypatch.setenv(name, "http://user:secret@" + (f"127.0.0.1:{server.server_port}" if is_running else closed))
    code = "client/unexpected-answer" if is_running and scheme == "http" else "client/unreachable"
    with Client(network.genesis, [f"{scheme}://{closed}"]) as client, raises(code, f"{name} sets a proxy") as raised:
        client.query("c", "q")
    assert "secret" not in str(raised.value)


def test_a_confirmed_query_names_the_proxy(network, server, monkeypatch):
    async def main():
        async with AsyncClient(network.genesis, server.urls) as client:
            await client.confirmed_query("c", "q")

    monkeypatch.setenv("HTTP_PROXY", server.url)
    with raises("client/no-quorum", "HTTP_PROXY"):
        asyncio.run(main())


def test_errors_name_no_proxy_that_is_not_used(network, server, closed, monkeypatch):
    monkeypatch.setenv("HTTP_PROXY", server.url)
    ignoring = Client(network.genesis, [f"http://{closed}"], http=httpx.Client(trust_env=False))
    monkeypatch.setenv("NO_PROXY", "127.0.0.1")
    for client in (ignoring, Client(network.genesis, [f"http://{closed}"])):
        with client, raises("client/unreachable") as raised:
            client.query("c", "q")
        assert "PROXY" not in raised.value.message


def test_refuses_unusable_settings(network, server, closed, monkeypatch):
    with raises("client/bad-arguments", "connections"):
        Client(network.genesis, server.urls, connections=0)
    monkeypatch.setenv("ALL_PROXY", f"socks://{closed}")
    with raises("client/unreachable", "ALL_PROXY"):
        Client(network.genesis, server.urls)


@pytest.mark.parametrize("failure", ["https:login", "http://xn--a/", ssl.SSLError("tlsv1 alert internal error")])
def test_any_failure_of_an_exchange_counts_against_its_address(network, failure):
    def answer(request):
        if request.url.host.startswith("good"):
            return httpx.Response(200, json={"height": 1, "value": 7, "view": 0})
        if isinstance(failure, Exception):
            raise failure
        return httpx.Response(302, headers={"location": failure})

    async def ask_async():
        async with httpx.AsyncClient(transport=transport) as http, AsyncClient(network.genesis, urls, http=http) as it:
            return await it.query("c", "q")

    transport, urls = httpx.MockTransport(answer), ["http://faulty", "http://good", "http://good-too"]
    with httpx.Client(transport=transport) as http, Client(network.genesis, urls, http=http) as it:
        assert it.query("c", "q") == 7
    assert asyncio.run(ask_async()) == 7
    with pytest.raises(RuntimeError, match="closed"):
        Client(network.genesis, urls, http=http).query("c", "q")
