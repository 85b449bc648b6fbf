"""Rules within signed messages. A mutation of a file cannot reach them, because it breaks the path of the record."""

import base64
import hashlib
import random

import pytest

from etalon.verify.curves import CURVES, verify_ecdsa
from etalon.verify.faults import Fault
from etalon.verify.jws import read_jws
from etalon.verify.ocmf import read_ocmf
from etalon.verify.reading import Record
from etalon.verify.record_formats import read_record

TIME = "2018-07-24T13:22:04,000+0200"
TIME_MS = 1_532_431_324_000


def jws(payload: str, header: str = '{"alg":"ES256"}') -> str:
    return ".".join(base64.urlsafe_b64encode(part.encode()).decode().rstrip("=") for part in (header, payload, "s"))


@pytest.mark.parametrize(
    ("payload", "counter", "time_ms"),
    [
        (f'{{"PG":"T7","RD":[{{"TM":"{TIME} S"}},5,{{}}],"X":"a|b"}}', 7, TIME_MS),
        (f'{{"PG":"T07","RD":[{{"TM":"{TIME} U"}},{{"TM":"{TIME} S"}}]}}', None, None),
        (f'{{"PG":"F0","RD":[{{}},{{"TM":"{TIME} S"}}]}}', 0, None),
        (f'{{"RD":[{{"TM":"early I"}},{{"TM":"{TIME} R"}}]}}', None, TIME_MS),
        ('{"RD":[{"TM":"2018-07-24T06:52:04,000-0430 S"}]}', None, TIME_MS),
        ('{"RD":[{"TM":"2018-07-24T06:52:04,000-04:30 S"}]}', None, TIME_MS),
        ('{"RD":[{"TM":"2018-02-29T13:22:04,000+0200 S"}]}', None, None),
        ('{"RD":[{"TM":"2018-07-24T13:22:04,000+1500 S"}]}', None, None),
        ('{"PG":"T9007199254740992"}', None, None),
        ('{"PG":"T1","PG":"T1"}', None, None),
        ('{"PG":"T1","X":"\\ud800"}', None, None),
        ('{"PG":"T1","X":[[[[[[[1]]]]]]]}', 1, None),
        ('{"PG":"T1","X":[[[[[[[[1]]]]]]]]}', None, None),
    ],
)
def test_ocmf_payload(payload: str, counter: int | None, time_ms: int | None) -> None:
    reading = read_ocmf(f'\ufeff OCMF|{payload}|{{"SD":"Ab","SA":null}}\n')
    assert (reading.signature.message, reading.counter, reading.time_ms) == (payload.encode(), counter, time_ms)


@pytest.mark.parametrize(
    "seal",
    ["[]", "{}", '{"SD":""}', '{"SD":"abc"}', '{"SD":"ab","SE":"base64"}', '{"SD":"ab","SM":""}', '{"SD":"ab","SA":1}'],
)
def test_unreadable_ocmf_seal(seal: str) -> None:
    with pytest.raises(Fault):
        read_ocmf("OCMF|{}|" + seal)


@pytest.mark.parametrize(
    ("payload", "counter", "time_ms"),
    [
        ('{"counter":3,"iat":1.0019,"sub":"m"}', 3, 1001),
        ('{"counter":1.0,"iat":-1,"sub":5}', None, None),
        ('{"counter":1.5e1,"iat":1e-61}', 15, None),
        ('{"counter":10e-1,"iat":"1"}', None, None),
        (' {"counter":3}', None, None),
    ],
)
def test_jws_claims(payload: str, counter: int | None, time_ms: int | None) -> None:
    reading = read_jws(jws(payload), "m")
    assert (reading.counter, reading.time_ms) == (counter, time_ms)


@pytest.mark.parametrize(
    "message", [jws('{"sub":"n"}'), jws("", '{"alg":"none"}'), jws("", '{"alg":"ES256","crit":[]}'), jws("") + "=="]
)
def test_unreadable_jws(message: str) -> None:
    with pytest.raises(Fault):
        read_jws(message, "m")


@pytest.mark.parametrize(
    ("record", "counter", "signed"),
    [
        (Record("etalon-1", "42", "AA=="), None, True),
        (Record("fabpki", "42", "AA==", counter=5), 5, False),
        (Record("ocmf", 'OCMF|{}|{"SD":"ab"}', counter=5), None, True),
        (Record("jws", jws("{}"), counter=5), 5, False),
    ],
)
def test_a_message_without_a_counter(record: Record, counter: int | None, signed: bool) -> None:
    reading = read_record(record, "m")
    assert (reading.counter, reading.counter_signed) == (counter, signed)


def test_damaged_messages_are_read_or_unreadable() -> None:
    rng, outcomes = random.Random(1), set()
    pieces = ["", "|", '"', "[", "{}", "null", "-", "e9", "0", ".", "\\ud800", "\u0663", " "]

    def damaged(text: str) -> str:
        at = rng.randrange(len(text))
        return text[:at] + rng.choice(pieces) + text[at + rng.randrange(4) :]

    for _ in range(2000):
        try:
            read_jws(jws(damaged('{"counter":1.5e1,"iat":12.5}')), "m")
            read_ocmf(damaged(f'OCMF|{{"PG":"T7","RD":[{{"TM":"{TIME} S"}}]}}|{{"SE":"hex","SD":"ab"}}'))
            outcomes.add("read")
        except Fault:
            outcomes.add("unreadable")
    assert outcomes == {"read", "unreadable"}


@pytest.mark.parametrize("name", CURVES)
def test_a_signature_that_leads_to_the_point_at_infinity_is_bad(name: str) -> None:
    curve = CURVES[name][1]
    digest = int.from_bytes(hashlib.sha256(b"m").digest()[: curve.baselen], "big")
    # With r = s = 1 and the private key -digest, the verifier computes [digest]G + [-digest]G.
    key = (curve.generator * (-digest % curve.order)).to_bytes("compressed")
    assert not verify_ecdsa(name, 256, key, b"m", 1, 1)
    assert not verify_ecdsa(name, 256, b"\2" + b"\xff" * (len(key) - 1), b"m", 1, 1)
