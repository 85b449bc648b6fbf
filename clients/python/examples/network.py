"""Connects the examples to the network that `npm start` runs. Your program has its own key and addresses."""

import json
import os
from pathlib import Path

from etalon import Client, Genesis, MemberKey

FOLDER = Path(os.environ.get("ETALON_NETWORK", ".etalon/up"))


def connect(organization: str) -> Client:
    """Returns a client that signs as the administrator of `nmi`, `notified`, `maker` or `utility`."""
    genesis = Genesis.parse((FOLDER / "genesis.json").read_bytes())
    configs = [json.loads((FOLDER / it.organization / "config.json").read_bytes()) for it in genesis.replicas]
    urls = [f"http://{it['api']['host']}:{it['api']['port']}" for it in configs]
    return Client(genesis, urls, MemberKey.read(FOLDER / organization / "admin.key.json"))
