import json
from decimal import Decimal

import pytest
from client_support import raises
from cryptography.hazmat.primitives import serialization as pem
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

from etalon import MemberKey, Token, statements, to_json, with_decimals
from etalon._replicas import _addresses
from etalon.verify.signatures import verify_member

SEED = bytes(range(32))
PUBLIC = ed25519.Ed25519PrivateKey.from_private_bytes(SEED).public_key().public_bytes_raw()
FILE = {
    "format": "etalon-member-key-1",
    "organization": "nmi",
    "name": "a",
    "keyType": "ed25519",
    "seed": SEED.hex(),
    "publicKey": PUBLIC.hex(),
}


@pytest.fixture
def saved(tmp_path):
    def save(data, mode=0o600):
        path = tmp_path / "secret"
        path.write_bytes(data if isinstance(data, bytes) else json.dumps(data).encode())
        path.chmod(mode)
        return path

    return save


@pytest.mark.parametrize("text", ["12.50", "-0.000000010", "1.2e+3", "0", "12345678901234567890123456789012.50"])
def test_a_decimal_travels_with_all_its_digits(text):
    sent = json.loads(to_json({"value": Decimal(text), "unit": "m"}))
    assert sent["value"] == text
    assert with_decimals([sent])[0]["value"].as_tuple() == Decimal(text).as_tuple()


def test_only_measured_values_become_decimals():
    other = [{"issuer": "a", "value": "007"}, {"value": "NaN", "unit": "m"}, {"value": None, "unit": "1"}]
    assert with_decimals(other) == other
    assert with_decimals({"amount": "0.10", "currency": "EUR"})["amount"] == Decimal("0.1")


@pytest.mark.parametrize(
    ("value", "reason"),
    [
        (0.1, r"args.a\[0\] is the float 0.1"),
        (2.0, "Pass a Decimal"),
        (Decimal("NaN"), "not a finite number"),
        (Decimal("1" * 65), "more than 64 characters"),
        (2**53, "beyond"),
        ("\ud800", "surrogate"),
        (b"x", "bytes"),
        ({1: 2}, "not a text"),
        ([[[[[[[[1]]]]]]]], "9 levels deep, and the limit is 8"),
    ],
)
def test_refuses_what_json_cannot_carry(value, reason):
    with raises("client/bad-arguments", reason):
        to_json({"a": [value]})


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_reads_secrets_as_editors_save_them(saved, encoding):
    text = json.dumps(FILE, indent=2).replace("\n", "\r\n")
    assert MemberKey.read(saved(text.encode(encoding))).public_key == PUBLIC
    token = Token.read(saved("s3cret\r\n".encode(encoding)), organization="nmi", client="c", urls=[])
    assert token.secret == "s3cret" and "s3cret" not in repr(token)


@pytest.mark.parametrize(
    ("content", "code"),
    [
        (b"", "keys/invalid"),
        (b"\x80", "keys/invalid"),
        ([], "keys/invalid"),
        pytest.param({**FILE, "a": json.loads("[" * 128 + "]" * 128)}, "keys/invalid", id="deep"),
        ({**FILE, "seed": "00"}, "keys/invalid"),
        ({**FILE, "seed": "00" * 32}, "keys/invalid"),
        ({**FILE, "keyType": "p256"}, "keys/invalid"),
        ({**FILE, "format": "etalon-member-key-2"}, "release/newer"),
    ],
)
def test_refuses_a_damaged_key(saved, content, code):
    with raises(code):
        MemberKey.read(saved(content))


def test_refuses_a_missing_or_public_key_file(saved, tmp_path):
    with raises("keys/unreadable"):
        MemberKey.read(tmp_path / "missing")
    with raises("keys/too-open"):
        MemberKey.read(saved(FILE, 0o644))


def test_reads_pem_and_signs_with_a_low_s(saved):
    private = ec.generate_private_key(ec.SECP256R1())
    path = saved(private.private_bytes(pem.Encoding.PEM, pem.PrivateFormat.PKCS8, pem.BestAvailableEncryption(b"pw")))
    key = MemberKey.read_pem(path, "nmi", "pw")
    assert all(verify_member("p256", key.public_key, b"m", key.sign(b"m")) for _ in range(40))
    for passphrase, code in [(None, "keys/no-passphrase"), ("other", "keys/wrong-passphrase")]:
        with raises(code):
            MemberKey.read_pem(path, "nmi", passphrase)
    with raises("keys/invalid"):
        MemberKey("nmi", ec.generate_private_key(ec.SECP384R1()))


@pytest.mark.parametrize("url", ["", "localhost:8001", "ftp://localhost", "http://localhost:x", "http://localhost/?a"])
def test_refuses_what_is_no_address(url):
    with raises("client/unreachable", "is not an address"):
        _addresses([url])


def test_counts_spellings_of_one_address_once():
    assert _addresses(["https://localhost", " HTTPS://LocalHost:443/ "]) == ["https://localhost"]


def test_statement_of_raw_data_is_canonical() -> None:
    inputs = {"\uffff": 0, "\U0001f600": True, "b": "é\n", "a": [{"z": 1, "y": None}]}
    text = '{"a":[{"y":null,"z":1}],"b":"é\\n","\U0001f600":true,"\uffff":0}'
    assert (
        statements.raw_data("ab", "i", "s", 7, inputs) == f"etalon measuring raw data 1\nab\ni\ns\n7\n{text}".encode()
    )
