"""Like sdk-call.mjs, for the Python client: `sdk_call.py CLASS METHOD`. Without arguments, it lists the methods."""

import asyncio
import base64
import inspect
import json
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "clients/python/src"))

import etalon

CLASSES = ("Client", "AsyncClient")
NOTE = ("logbook", "append", {"category": "note", "subject": "sdk", "payload": "text"})


def methods_of(kind):
    """The generated handles of the contracts, such as `client.pki`, only call `submit` and `query`."""
    return [name for name, it in vars(kind).items() if not name.startswith("_") and callable(it)]


async def settled(value):
    if inspect.isasyncgen(value):
        return len([it async for it in value])
    if inspect.isgenerator(value):
        return len(list(value))
    return await value if inspect.isawaitable(value) else value


async def call(client, method):
    transaction, height = os.environ["TRANSACTION"], int(os.environ["HEIGHT"])
    if method == "send":
        return await settled(client.send(await settled(client.prepare(*NOTE))))
    if method == "prepare":
        return type(await settled(client.prepare(*NOTE))).__name__
    calls = {
        "close": lambda: None,
        "receipt": lambda: client.receipt(transaction),
        "content": lambda: client.content(transaction),
        "block": lambda: client.block(height),
        "outcome": lambda: client.outcome(base64.b64decode(json.loads(Path("transaction.json").read_text())["bytes"])),
        "height": client.height,
        "blocks": lambda: client.blocks(1, follow=False),
        "events": lambda: client.events("logbook", follow=False),
        "query": lambda: client.query("governance", "view"),
        "confirmed_query": lambda: client.confirmed_query("governance", "view"),
        "state": lambda: client.state("identity/organizations/maker"),
        "submit": lambda: client.submit(*NOTE),
        "log.submit": lambda: client.log("orders").submit(b"1"),
        "measure": lambda: client.measure("own-heat", "1.0.0", b"1"),
    }
    return await settled(calls[method]())


async def main(kind, method):
    genesis = etalon.Genesis.parse(Path("genesis.json").read_text())
    client = getattr(etalon, kind)(genesis, os.environ["ETALON_URL"].split(), etalon.MemberKey.read(os.environ["KEY"]))
    try:
        result = await call(client, method)
        shown = [getattr(result, name) for name in ("value", "transaction", "hash") if hasattr(result, name)]
        print(json.dumps({"result": shown[0] if shown else result}, default=str))
        return 0
    except etalon.EtalonError as error:
        print(json.dumps({"error": {"code": error.code, "message": error.message, "remedy": error.remedy}}))
        return 3 if isinstance(error, etalon.OutcomeUnknownError) else 1
    finally:
        await settled(client.close() if kind == "Client" else client.aclose())


if len(sys.argv) == 1:
    logs = {"Client": etalon.logs.Log, "AsyncClient": etalon.logs.AsyncLog}
    listed = {it: methods_of(getattr(etalon, it)) + [f"log.{name}" for name in methods_of(logs[it])] for it in CLASSES}
    print(json.dumps(listed))
else:
    sys.exit(asyncio.run(main(*sys.argv[1:])))
