"""Reads the counter through the Python client. reader.ts describes the argument and the output."""

import asyncio
import json
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "clients/python/src"))

from etalon import AsyncClient, Genesis, MemberKey


def now_us() -> int:
    return time.monotonic_ns() // 1_000


async def read_for(client: AsyncClient, method: str, callers: int, seconds: float) -> list[tuple[int, int, int]]:
    calls: list[tuple[int, int, int]] = []
    end_us = now_us() + seconds * 1e6
    read = getattr(client.log("commands"), method)

    async def call() -> None:
        while (call_us := now_us()) < end_us:
            count = int(await read(b""))
            calls.append((call_us, now_us(), count))

    await asyncio.gather(*(call() for _ in range(callers)))
    return calls


async def main(genesis: Genesis, key: MemberKey) -> None:
    async with AsyncClient(genesis, ORDER["urls"], key) as client:
        await read_for(client, ORDER["method"], ORDER["callers"], ORDER["warmUpSeconds"])
        print("warm", flush=True)
        before = time.process_time()
        calls = await read_for(client, ORDER["method"], ORDER["callers"], ORDER["seconds"])
        print(json.dumps({"calls": calls, "cpuMicros": (time.process_time() - before) * 1e6}))


if len(sys.argv) > 1:
    ORDER = json.loads(sys.argv[1])
    asyncio.run(main(Genesis.parse(Path(ORDER["genesis"]).read_bytes()), MemberKey.read(ORDER["key"])))
