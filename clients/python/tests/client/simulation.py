"""Runs the client's steps on a simulated clock, so that the order of answers is fixed and timeouts take no time."""

import httpx
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from grown_ledger import GENESIS, Ledger

from etalon import Client, MemberKey, _drivers
from etalon._steps import Ask, Sleep, Start, WaitAny

TIMEOUT = 8
NEVER = float("inf")


class Clock:
    """Stands in for the module `time`."""

    def __init__(self):
        self.seconds = 0.0

    def monotonic(self):
        return self.seconds

    def time(self):
        return 1_800_000_000 + self.seconds

    def now_ms(self):
        return int(self.time() * 1_000)


class Simulation:
    """Replica 0 is the founder. Among answers that take equally long, its own arrives first."""

    def __init__(self):
        self.clock = Clock()
        self.ledger = Ledger(self.clock)
        self.faults = {}
        """By replica: returns the response to a request, or `None` for the correct one."""
        self.delays = {}
        """By replica: returns the seconds that a path takes."""
        self.requests = []
        self._arrivals = {}
        self._http = httpx.Client(transport=httpx.MockTransport(self._respond))

    def client(self, addresses=4, identity=None, **options):
        urls = [f"http://127.0.0.1:{it + 1}" for it in range(addresses)]
        key = MemberKey("org0", Ed25519PrivateKey.generate())
        client = Client(GENESIS, urls, identity or key, timeout=TIMEOUT, http=self._http, **options)
        client._driver = self
        return client

    def seconds_of(self, call):
        start = self.clock.seconds
        call()
        return self.clock.seconds - start

    def run(self, steps):
        try:
            step = next(steps)
            for _ in range(2_000):
                step = steps.send(self._perform(step))
        except StopIteration as end:
            return end.value
        raise AssertionError("the call does not end")

    def _respond(self, request):
        replica = request.url.port - 1
        return self.faults.get(replica, lambda _: None)(request) or self.ledger.respond(replica, request)

    def _send(self, request):
        """Returns the time of arrival, the replica and its answer."""
        replica = httpx.URL(request.url).port - 1
        self.requests.append((replica, request.path))
        delay = self.delays.get(replica, lambda _: 0)(request.path)
        try:
            if delay > request.timeout:
                raise httpx.ReadTimeout("timed out")
            answer = _drivers._fetch(self._http, request, NEVER)
        except httpx.HTTPError as error:
            answer = _drivers._failed(request, error)
        return self.clock.seconds + min(delay, request.timeout), replica, answer

    def _perform(self, step):
        clock, answers = self.clock, []
        match step:
            case Sleep():
                clock.seconds += step.seconds
            case Start():
                self._arrivals[step.answer] = self._send(step.request)
            case WaitAny():
                first = min(step.answers, key=lambda it: self._arrivals[it][:2])
                arrival, _, answer = self._arrivals[first]
                end = NEVER if step.seconds is None else clock.seconds + step.seconds
                clock.seconds = max(clock.seconds, min(arrival, end))
                if arrival <= end:
                    first.set_result(answer)
            case Ask():
                for arrival, _, answer in sorted(map(self._send, step.requests)):
                    if step.enough(answers):
                        break
                    clock.seconds = arrival
                    answers.append(answer)
        return answers
