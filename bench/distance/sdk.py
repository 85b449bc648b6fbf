"""Runs one task with the Python client: `sdk.py TASK KEY-FILE COUNT ARGUMENT`. It fails unless it gets COUNT items."""

import asyncio
import os
import sys
import time
from itertools import islice
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "clients/python/src"))

from etalon import AsyncClient, Client, Genesis, MemberKey

if len(sys.argv) == 1:
    sys.exit()  # The caller only checks that the imports work.

task, key_file, count_text, argument = sys.argv[1:]
count = int(count_text)
genesis = Genesis.parse(Path(os.environ["ETALON_GENESIS"]).read_text())
options = (genesis, os.environ["ETALON_URL"].split(), MemberKey.read(key_file))


def take(read):
    with Client(*options) as client:
        return sum(1 for _ in islice(read(client), count))


async def at_once(submit):
    async with AsyncClient(*options) as client:
        receipts = await asyncio.gather(*(submit(client, str(i)) for i in range(count)))
    return sum(receipt.status == "done" for receipt in receipts)


def register(client):
    after = None
    while True:
        page = client.pki.register(time_ms=int(time.time() * 1000), registrar=argument, limit=10_000, after=after)
        yield from page["instruments"]
        if (after := page["next"]) is None:
            return


TASKS = {
    "blocks": lambda: take(lambda client: client.blocks(int(argument), follow=False)),
    "follow": lambda: take(lambda client: client.blocks(int(argument))),
    "register": lambda: take(register),
    "submit": lambda: asyncio.run(
        at_once(lambda client, text: client.logbook.append(category="sdk", subject="burst", payload=text))
    ),
    "commands": lambda: asyncio.run(at_once(lambda client, text: client.log(argument).submit(text.encode()))),
}

if (found := TASKS[task]()) != count:
    sys.exit(f"{task} gave {found} items, not {count}")
