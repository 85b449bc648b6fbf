"""One network of real processes for all tests of the client, and replicas that fail or lie in front of it."""

import json
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest
from client_support import Network
from simulation import Simulation

CLI = Path(__file__).parents[4] / "dist/bundle/cli/main.js"


def free_ports(count: int) -> int:
    """Returns the first of some free ports in a row, below the range from which the system assigns them."""
    for first in range(10_000 + time.time_ns() // 1_000 % 20_000, 32_000, count):
        try:
            for port in range(first, first + count):
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", port))
        except OSError:
            continue
        return first
    raise AssertionError("no free ports")


def is_ready(url: str) -> bool:
    try:
        return httpx.get(f"{url}/v1/ready").status_code == 200
    except httpx.TransportError:
        return False


@pytest.fixture(scope="session")
def network(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Network]:
    if not CLI.exists() or shutil.which("node") is None:
        pytest.skip("these tests start a network: install Node, and run `npm run setup` in the repository")
    base, port = tmp_path_factory.mktemp("network"), free_ports(4)
    folder, log = base / "up", base / "up.log"
    urls = [f"http://127.0.0.1:{port + i}" for i in range(4)]
    # With --for, the network also ends if pytest is killed.
    command = ["node", CLI, "up", "--no-demo", "--data", folder, "--port", str(port), "--for", "900s", "--json"]
    with log.open("w") as output, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=output) as process:
        try:
            deadline = time.monotonic() + 180
            while not ("dashboard" in log.read_text() and all(map(is_ready, urls))):
                assert process.poll() is None and time.monotonic() < deadline, log.read_text()
                time.sleep(0.2)
            yield Network(folder, urls)
        finally:
            process.terminate()
            summary, _ = process.communicate(timeout=120)
    assert json.loads(summary)["divergent"] == 0


@pytest.fixture
def founded(monkeypatch: pytest.MonkeyPatch) -> Simulation:
    """A simulated network of one voter."""
    simulation = Simulation()
    for name, module in list(sys.modules.items()):
        # The drivers' threads from earlier tests may still be running.
        if name.startswith("etalon._") and name not in ("etalon._drivers", "etalon._names") and hasattr(module, "time"):
            monkeypatch.setattr(module, "time", simulation.clock)
    return simulation


@pytest.fixture
def grown(founded: Simulation) -> Simulation:
    founded.ledger.change_view(4)
    return founded
