"""Handles for the logs of replicated services."""

from ._commands import Command, Commands
from ._drivers import AsyncDriver, Driver
from ._service_calls import Bytes
from .verify import Receipt


class Log:
    """Submits commands to a log, and queries its services. Get one from `Client.log`."""

    def __init__(self, name: str, commands: Commands, driver: Driver) -> None:
        self.name = name
        self._commands = commands
        self._driver = driver

    def submit(
        self, command: Command, *, idempotency_key: str | None = None, valid_until: int | None = None
    ) -> Receipt:
        """Orders a command of up to 32 KiB, like `Client.submit`. If the receipt is refused, no service applies it."""
        return self._driver.run(self._commands.submit(self.name, command, idempotency_key, valid_until))

    def invoke(self, command: Command, *, idempotency_key: str | None = None, valid_until: int | None = None) -> bytes:
        """Orders a signed command, and returns the bytes that the services of f + 1 voters replied.

        Raises `NoReplyError` if the command was ordered, but its reply is not confirmed. Also raises
        `client/no-identity` without a `MemberKey`, the code of a refused receipt, and the errors of `submit`.
        """
        return self._driver.run(self._commands.invoke(self.name, command, idempotency_key, valid_until))

    def query(self, request: Bytes) -> bytes:
        """Returns the bytes that `query` of f + 1 voters' services answered to a request of up to 32 KiB.

        The read is linearizable, and writes nothing to the ledger, so it is safe to repeat. Raises `client/no-identity`
        without a `MemberKey`, `reply/query-failed` if `query` threw, `reply/unusable` for a result that is not bytes or
        exceeds 1 MiB, the code of a refusal that f + 1 replicas gave, or `client/no-quorum`.
        """
        return self._driver.run(self._commands.query(self.name, request))


class AsyncLog:
    """`Log` for asyncio. Get one from `AsyncClient.log`."""

    def __init__(self, name: str, commands: Commands, driver: AsyncDriver) -> None:
        self.name = name
        self._commands = commands
        self._driver = driver

    async def submit(
        self, command: Command, *, idempotency_key: str | None = None, valid_until: int | None = None
    ) -> Receipt:
        return await self._driver.run(self._commands.submit(self.name, command, idempotency_key, valid_until))

    async def invoke(
        self, command: Command, *, idempotency_key: str | None = None, valid_until: int | None = None
    ) -> bytes:
        return await self._driver.run(self._commands.invoke(self.name, command, idempotency_key, valid_until))

    async def query(self, request: Bytes) -> bytes:
        return await self._driver.run(self._commands.query(self.name, request))
