"""Performs steps with httpx: blocking, or with asyncio."""

import asyncio
import queue
import threading
import time
from typing import cast

import httpx

from ._steps import Answer, Ask, Request, Sleep, Steps, T

ANSWER_BYTES_MAX = 256 * 2**20
"""Size of an answer. A larger one counts as none."""


def _build(http: httpx.Client | httpx.AsyncClient, request: Request) -> httpx.Request:
    return http.build_request(
        "GET" if request.body is None else "POST",
        request.url + request.path,
        headers={"accept-encoding": "identity", **request.headers},
        content=request.body,
        timeout=request.timeout,
    )


def _append(body: bytearray, chunk: bytes, deadline: float) -> None:
    body += chunk
    if len(body) > ANSWER_BYTES_MAX:
        raise httpx.ReadError(f"the answer has more than {ANSWER_BYTES_MAX} bytes")
    if time.monotonic() > deadline:
        raise httpx.ReadTimeout("the answer took too long")


def _refuse_compressed(response: httpx.Response) -> None:
    # The size of a compressed answer is known only after it has filled the memory.
    if response.headers.get("content-encoding", "identity") != "identity":
        raise httpx.DecodingError("the answer is compressed")


def _failed(request: Request, error: httpx.HTTPError) -> Answer:
    was_sent = not isinstance(error, httpx.ConnectError | httpx.ConnectTimeout)
    return Answer(request.url, failure=str(error) or type(error).__name__, was_sent=was_sent)


def _late(request: Request) -> Answer:
    return Answer(request.url, failure=f"no answer within {request.timeout:g} s")


def _deadline(request: Request) -> float:
    """Later than the timeouts of httpx, which know whether the request was sent."""
    return time.monotonic() + request.timeout + 0.5


def _fetch(http: httpx.Client, request: Request) -> Answer:
    body, deadline = bytearray(), _deadline(request)
    try:
        response = http.send(_build(http, request), stream=True, follow_redirects=False)
        try:
            _refuse_compressed(response)
            for chunk in response.iter_bytes():
                _append(body, chunk, deadline)
        finally:
            response.close()
    except httpx.HTTPError as error:
        return _failed(request, error)
    return Answer(request.url, response.status_code, bytes(body))


def _ask(http: httpx.Client, step: Ask) -> list[Answer]:
    arrived: queue.SimpleQueue[Answer | Exception] = queue.SimpleQueue()

    def work(request: Request) -> None:
        try:
            arrived.put(_fetch(http, request))
        except Exception as error:
            arrived.put(error)

    # Daemon threads, so that a replica that never answers does not keep the program from ending.
    for request in step.requests:
        threading.Thread(target=work, args=(request,), daemon=True).start()
    deadline = max(map(_deadline, step.requests), default=0)
    answers: list[Answer] = []
    while len(answers) < len(step.requests) and not step.enough(answers):
        try:
            answer = arrived.get(timeout=max(deadline - time.monotonic(), 0))
        except queue.Empty:
            return answers + [_late(it) for it in step.requests if all(it.url != got.url for got in answers)]
        if isinstance(answer, Exception):
            raise answer
        answers.append(answer)
    return answers


def run(http: httpx.Client, steps: Steps[T]) -> T:
    try:
        step = next(steps)
        while True:
            if isinstance(step, Sleep):
                time.sleep(step.seconds)
            step = steps.send([] if isinstance(step, Sleep) else _ask(http, step))
    except StopIteration as end:
        return cast(T, end.value)


async def _fetch_async(http: httpx.AsyncClient, request: Request) -> Answer:
    body, deadline = bytearray(), _deadline(request)

    async def receive() -> Answer:
        response = await http.send(_build(http, request), stream=True, follow_redirects=False)
        try:
            _refuse_compressed(response)
            async for chunk in response.aiter_bytes():
                _append(body, chunk, deadline)
        finally:
            await response.aclose()
        return Answer(request.url, response.status_code, bytes(body))

    try:
        return await asyncio.wait_for(receive(), deadline - time.monotonic())
    except asyncio.TimeoutError:
        return _late(request)
    except httpx.HTTPError as error:
        return _failed(request, error)


async def _ask_async(http: httpx.AsyncClient, step: Ask) -> list[Answer]:
    tasks = [asyncio.create_task(_fetch_async(http, request)) for request in step.requests]
    answers: list[Answer] = []
    try:
        for arrival in asyncio.as_completed(tasks):
            answers.append(await arrival)
            if step.enough(answers):
                break
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
    return answers


async def run_async(http: httpx.AsyncClient, steps: Steps[T]) -> T:
    try:
        step = next(steps)
        while True:
            if isinstance(step, Sleep):
                await asyncio.sleep(step.seconds)
            step = steps.send([] if isinstance(step, Sleep) else await _ask_async(http, step))
    except StopIteration as end:
        return cast(T, end.value)
