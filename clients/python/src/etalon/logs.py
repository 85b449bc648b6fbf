"""Handles for the logs of replicated services."""

from ._commands import Command, Commands
from ._drivers import AsyncDriver, Driver
from .verify import Receipt


class Log:
    """Submits commands to a log. Get one from `Client.log`."""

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
