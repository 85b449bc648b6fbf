"""Transports for httpx that resolve names with our own backend. httpx has no option for that, but httpcore does."""

import contextlib
import ssl
from collections.abc import AsyncIterator, Iterator, Sequence
from typing import Any

import httpcore
import httpx

from ._names import AsyncBackend, Backend

IDLE_CONNECTIONS_MAX = 20
"""Idle connections that are kept for each address."""
IDLE_SECONDS = 5
"""How long an idle connection is kept, as in httpx."""

_ERRORS = (httpcore.TimeoutException, httpcore.NetworkError, httpcore.ProtocolError, httpcore.UnsupportedProtocol)


@contextlib.contextmanager
def _httpx_errors() -> Iterator[None]:
    """Each error of httpcore has a namesake in httpx. Its class tells the drivers whether a request was sent."""
    try:
        yield
    except _ERRORS as error:
        raise getattr(httpx, type(error).__name__, httpx.TransportError)(str(error)) from error


def _pool_options(context: ssl.SSLContext) -> dict[str, Any]:
    return {
        "ssl_context": context,
        "max_connections": None,
        "max_keepalive_connections": IDLE_CONNECTIONS_MAX,
        "keepalive_expiry": IDLE_SECONDS,
    }


def _core_request(request: httpx.Request) -> httpcore.Request:
    url = request.url
    target = httpcore.URL(scheme=url.raw_scheme, host=url.raw_host, port=url.port, target=url.raw_path)
    return httpcore.Request(
        request.method, target, headers=request.headers.raw, content=request.stream, extensions=request.extensions
    )


class _Body(httpx.SyncByteStream):
    def __init__(self, response: httpcore.Response) -> None:
        self._response = response

    def __iter__(self) -> Iterator[bytes]:
        with _httpx_errors():
            yield from self._response.iter_stream()

    def close(self) -> None:
        self._response.close()


class _AsyncBody(httpx.AsyncByteStream):
    def __init__(self, response: httpcore.Response) -> None:
        self._response = response

    async def __aiter__(self) -> AsyncIterator[bytes]:
        with _httpx_errors():
            async for chunk in self._response.aiter_stream():
                yield chunk

    async def aclose(self) -> None:
        await self._response.aclose()


class Transport(httpx.BaseTransport):
    def __init__(self, context: ssl.SSLContext, hosts: Sequence[str]) -> None:
        self._pool = httpcore.ConnectionPool(network_backend=Backend(hosts), **_pool_options(context))

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        with _httpx_errors():
            core = self._pool.handle_request(_core_request(request))
        return httpx.Response(core.status, headers=core.headers, stream=_Body(core), extensions=core.extensions)

    def close(self) -> None:
        self._pool.close()


class AsyncTransport(httpx.AsyncBaseTransport):
    def __init__(self, context: ssl.SSLContext, hosts: Sequence[str]) -> None:
        self._pool = httpcore.AsyncConnectionPool(network_backend=AsyncBackend(hosts), **_pool_options(context))

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        with _httpx_errors():
            core = await self._pool.handle_async_request(_core_request(request))
        return httpx.Response(core.status, headers=core.headers, stream=_AsyncBody(core), extensions=core.extensions)

    async def aclose(self) -> None:
        await self._pool.aclose()
