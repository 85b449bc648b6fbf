"""Pays the orders on its standard input through the Python client, and prints each reply."""

import json
import os
import sys
from pathlib import Path
from threading import Thread
from typing import Any

from etalon import Client, EtalonError, Genesis, MemberKey

access = json.loads(sys.argv[1])
genesis = Genesis.parse(Path(access["genesisFile"]).read_bytes())
client = Client(genesis, access["urls"], MemberKey.read(access["keyFile"]))


def answer(order: dict[str, Any]) -> None:
    args, options = order["args"], order.get("options", {})
    key, until = options.get("idempotencyKey"), options.get("validUntil")
    try:
        receipt = client.submit("invoices", "pay", args, idempotency_key=key, valid_until=until)
        reply = {"transaction": receipt.transaction}
    except EtalonError as error:
        reply = {"code": error.code}
    # A single write keeps the threads' lines apart.
    os.write(sys.stdout.fileno(), f"{json.dumps({'invoice': args['invoice'], **reply})}\n".encode())


print("ready", flush=True)
for line in sys.stdin:
    Thread(target=answer, args=[json.loads(line)], daemon=True).start()
