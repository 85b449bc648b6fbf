"""Commands and queries to replicated services, on four embedded replicas."""

import asyncio
import json
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import httpx
import pytest
from client_support import raises
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from etalon import AsyncClient, Client, EtalonError, Genesis, MemberKey, NoReplyError

ROOT = Path(__file__).parents[4]

# The first service always lies, and the last node has none. A reply counts how often its command was applied.
# A query returns that count, with its caller.
PROGRAM = """
import { startNetwork } from 'etalon'
import { defineLog } from 'etalon/contracts'

const orders = defineLog({ name: 'orders' })
const network = await startNetwork({ contracts: [orders], folder: process.argv[1] })
for (const [id, node] of network.nodes.slice(0, 3).entries()) {
  const counts = new Map()
  const replyTo = ({ bytes, mode }) => {
    const text = Buffer.from(bytes).toString()
    counts.set(text, (counts.get(text) ?? 0) + 1)
    if (id === 0) return Buffer.from('lie')
    return text === 'plain' ? text : Buffer.from(`${text} ${mode} ${counts.get(text)}`)
  }
  const query = (request, { organization }) => {
    const text = Buffer.from(request).toString()
    if (id === 0) return Buffer.from('lie')
    if (text === 'throw') throw new Error('as the test says')
    if (text === 'large') return Buffer.alloc(2 ** 20, 'x')
    return text === 'plain' ? text : Buffer.from(`${organization} ${counts.get(text) ?? 0}`)
  }
  node.replicate(orders, { apply: ({ commands }) => commands.map(replyTo), query })
}
console.log(JSON.stringify(network.nodes.map(({ url }) => url)))
process.stdin.on('end', () => network.stop()).resume()
"""


@dataclass(frozen=True)
class Services:
    genesis: Genesis
    urls: list[str]
    key: MemberKey


@pytest.fixture(scope="module")
def services(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Services]:
    if not (ROOT / "dist/bundle").exists() or shutil.which("node") is None:
        pytest.skip("these tests start a network: install Node, and run `npm run setup` in the repository")
    folder = tmp_path_factory.mktemp("services") / "network"
    command = ["node", "--input-type=module", "--eval", PROGRAM, folder]
    with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        urls = json.loads(process.stdout.readline())
        genesis = Genesis.parse((folder / "genesis.json").read_bytes())
        yield Services(genesis, urls, MemberKey.read(folder / "utility/admin.key.json"))


class Tampering(httpx.HTTPTransport):
    """Records the posted transactions, and lets a test replace responses."""

    def __init__(self, change: Callable[[httpx.Request, httpx.Response], httpx.Response]) -> None:
        super().__init__()
        self.posted: list[bytes] = []
        self._change = change

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/transactions":
            self.posted.append(request.read())
        response = super().handle_request(request)
        response.read()
        return self._change(request, httpx.Response(response.status_code, content=response.content))


def invoke_through(transport: Tampering, services: Services, command: bytes) -> bytes:
    with (
        httpx.Client(transport=transport) as http,
        Client(services.genesis, services.urls, services.key, http=http) as client,
    ):
        return client.log("orders").invoke(command)


def problem(status: int, code: str) -> httpx.Response:
    return httpx.Response(status, json={"code": code, "detail": code})


def test_submits_and_outvotes_a_liar(services: Services) -> None:
    with Client(services.genesis, services.urls, services.key) as client:
        orders = client.log("orders")
        assert orders.submit(bytearray(b"pizza")).status == "done"
        until = int(time.time() * 1_000) + 45_000
        for _ in range(2):
            assert orders.invoke(b"pizza", idempotency_key="once", valid_until=until) == b"pizza signed 2"
        assert orders.invoke(b"x" * 32_768) == b"x" * 32_768 + b" signed 1"


def test_works_with_asyncio(services: Services) -> None:
    async def run() -> bytes:
        async with AsyncClient(services.genesis, services.urls, services.key) as client:
            await client.log("orders").submit(b"")
            return await client.log("orders").invoke(b"")

    assert asyncio.run(run()) == b" signed 2"


def test_sends_nothing_for_a_bad_command_or_without_a_key(services: Services) -> None:
    transport = Tampering(lambda _, response: response)
    for command, code in [("text", "client/bad-arguments"), (bytes(32_769), "transaction/too-large")]:
        with pytest.raises(EtalonError, match=code):
            invoke_through(transport, services, command)
    assert transport.posted == []
    with Client(services.genesis, services.urls) as client, pytest.raises(EtalonError, match="invoke needs a key"):
        client.log("orders").invoke(b"x")


def test_says_that_a_command_without_a_confirmed_reply_was_ordered(services: Services) -> None:
    liar, honest, _, absent = services.urls
    with Client(services.genesis, [liar, honest, absent], services.key) as client:
        with pytest.raises(NoReplyError, match="the command was ordered") as raised:
            client.log("orders").invoke(b"lonely")
        assert (raised.value.receipt.status, raised.value.reported_codes) == ("done", ["reply/no-service"])
    with Client(services.genesis, services.urls, services.key) as client:
        assert client.log("orders").invoke(b"lonely") == b"lonely signed 2"
        with pytest.raises(NoReplyError, match="not a `Uint8Array`"):
            client.log("orders").invoke(b"plain")


def test_resends_the_same_bytes_if_a_response_is_lost(services: Services) -> None:
    def lose_first(request: httpx.Request, response: httpx.Response) -> httpx.Response:
        if request.url.path == "/v1/transactions" and len(transport.posted) == 1:
            raise httpx.ReadError("connection reset")
        return response

    transport = Tampering(lose_first)
    assert invoke_through(transport, services, b"failover") == b"failover signed 1"
    assert transport.posted == [transport.posted[0]] * 2


def test_asks_again_while_services_are_behind_and_ignores_older_releases(services: Services) -> None:
    asked = set()

    def delay(request: httpx.Request, response: httpx.Response) -> httpx.Response:
        url = f"http://{request.url.netloc.decode()}"
        if "/replies/" not in request.url.path or url in asked:
            return response
        if url not in services.urls[1:3]:
            return problem(404, "api/not-found")
        asked.add(url)
        return problem(503, "reply/pending")

    transport = Tampering(delay)
    assert invoke_through(transport, services, b"mixed") == b"mixed signed 1"
    assert len(transport.posted) == 1


@pytest.mark.parametrize("change", [{"observer": True}, {"ciphertext": "A" * 32}, {"ephemeral": 1}])
def test_counts_neither_observers_nor_damaged_replies(services: Services, change: dict[str, object]) -> None:
    def alter(request: httpx.Request, response: httpx.Response) -> httpx.Response:
        is_target = str(request.url).startswith(f"{services.urls[1]}/v1/logs/")
        return httpx.Response(200, json=response.json() | change) if is_target else response

    with pytest.raises(NoReplyError):
        invoke_through(Tampering(alter), services, b"altered")


def test_a_query_outvotes_a_liar_and_submits_nothing(services: Services) -> None:
    transport = Tampering(lambda _, response: response)
    with (
        httpx.Client(transport=transport) as http,
        Client(services.genesis, services.urls, services.key, http=http) as reader,
        Client(services.genesis, services.urls, services.key) as writer,
    ):
        orders = reader.log("orders")
        for count in range(3):
            assert orders.query(b"read") == b"utility %d" % count
            writer.log("orders").submit(b"read")
        assert orders.query(b"q" * 32_768) == b"utility 0"
        assert orders.query(b"large") == b"x" * 2**20
    assert transport.posted == []


def test_queries_with_asyncio(services: Services) -> None:
    async def run() -> list[bytes]:
        async with AsyncClient(services.genesis, services.urls, services.key) as client:
            orders = client.log("orders")
            count = (await orders.invoke(b"")).split()[-1]
            return [it.removesuffix(count) for it in await asyncio.gather(*(orders.query(b"") for _ in range(8)))]

    assert asyncio.run(run()) == [b"utility "] * 8


def test_queries_while_commands_change_the_answer(services: Services) -> None:
    done, acknowledged = threading.Event(), []
    with Client(services.genesis, services.urls, services.key, timeout=120) as client, ThreadPoolExecutor() as pool:
        orders = client.log("orders")

        def write() -> None:
            while not done.is_set():
                acknowledged.append(orders.submit(b"hot"))

        writers, count = [pool.submit(write) for _ in range(3)], 0
        try:
            while count < 30 and not any(it.done() for it in writers):
                least = max(count, len(acknowledged))
                count = int(orders.query(b"hot").split()[-1])
                assert count >= least
        finally:
            done.set()
        for writer in writers:
            writer.result()


def test_says_why_a_query_failed(services: Services) -> None:
    _, honest, _, absent = services.urls
    stranger = MemberKey("utility", Ed25519PrivateKey.generate())
    for urls, key, log, request, code in [
        (services.urls, services.key, "orders", b"throw", "reply/query-failed"),
        (services.urls, services.key, "orders", b"plain", "reply/unusable"),
        (services.urls, services.key, "unknown", b"", "reply/no-service"),
        (services.urls, stranger, "orders", b"", "api/unauthorized"),
        ([honest, absent], services.key, "orders", b"", "client/no-quorum"),
    ]:
        with Client(services.genesis, urls, key) as client, raises(code):
            client.log(log).query(request)
