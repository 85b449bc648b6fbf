"""Keeps personal data off the ledger, which stores a call's arguments for ever, even if the contract refuses it."""

import re
from collections.abc import Mapping

from .errors import EtalonError

_NAMES_USER = "a record that may name a user"
# What `\s` matches in JavaScript.
_SPACE = "\t-\r \xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff"


def _pattern(source: str, flags: int = 0) -> re.Pattern[str]:
    """Compiles a pattern of the TypeScript SDK with the meaning that it has there, so that both give one verdict."""
    spaced = re.sub(r"\[[^]]*\]", lambda it: it[0].replace(r"\s", _SPACE), source).replace(r"\s", f"[{_SPACE}]")
    return re.compile(spaced, re.ASCII | flags)


# A user that is not blank in OCMF, also if the record is quoted in JSON or XML.
_OCMF_USER = _pattern(r'(?:"|&quot;)ID\\*(?:"|&quot;)\s*:\s*(?:[-\d]|\\*(?:"|&quot;)\s*(?!\s|\\*(?:"|&quot;)))')
# A user that is not blank in a Mennekes bill, and in the OCPP message around a record.
_OTHER_USER = _pattern(r'[<:]CustomerIdent>\s*[^<\s]|"id(?:Tag|Token)\\*"\s*:\s*(?!\s|null|\\*"\s*\\*")')
_PCDF_USER = _pattern(r"\(SI:[^()*]")
# What tells PCDF from a note such as "(SI: kg)": its prefix, another of its fields, or `user*type*transaction`.
_PCDF_CONTENT = _pattern(
    r"128\.8\.0\(|\)\((?:CS|HW|DT|PK|SG):|\((?:ST|CT|CD|TV|BV|CSC|SP|RV):[^()]*\)\(|\(SI:[^()*]+\*\d+\*"
)
# The start of an Alfen record, however damaged, if a field is long enough for a card's four bytes in base32.
_ALFEN_CONTENT = _pattern(r"^\s*AP;(?:[^;]*;)*?[A-Za-z2-7]{7,}=*(?:;|\s*\Z)")
# Bytes 54 to 73 of its data are zero: the last three bits of one digit, 31 whole digits, and two bits of the next.
_ALFEN_WITHOUT_USER = _pattern(r"^(?:[^;]*;){4}\w{86}[AIQY]A{31}[A-H]\w{13}=*;")
_QUOTED_ALFEN_USER = _pattern(r"AP;(?:[^;]*;){3}(?!\w{86}[AIQY]A{31}[A-H])\w{87}")
# This package cannot read these formats, and each has a field for the user.
_UNREAD_FORMATS = ("sml", "mennekes", "signed-meter-value")
_UNREAD_CONTENT = _pattern(
    r"^\s*(?:(?:1\s*b\s*){4}|GxsbGw)|<(?:\w+:)?(?:ChargingProcess|signedMeterValue)[\s>]", re.IGNORECASE
)

_ALTERNATIVES = {
    "anchor": "Anchor only its hash, with `pki.anchor_batch` or a gateway.",
    "pki": "Use a record without a user, or leave it out and have an authority attest the key.",
    "logbook": "Keep the record, and log only its hash.",
    "measuring": "Use a measuring program, whose raw data stays off the ledger.",
}


def refuse_personal_data(contract: str, method: str, args: Mapping[str, object]) -> None:
    """Raises `cli/personal-data` if a call of a built-in contract would publish a user id or a load profile."""
    what = _personal_data_in(contract, args)
    if what is not None:
        alternative = _ALTERNATIVES[method if method == "anchor" else contract]
        error = EtalonError("cli/personal-data", f"{contract}.{method} would put {what} on the ledger, for ever")
        option = "create the client with `publish_personal_data=True`"
        error.remedy = f"{alternative} To let every organization read the data, {option}."
        raise error


def _personal_data_in(contract: str, args: Mapping[str, object]) -> str | None:
    if contract == "pki" and (_may_name_user(args) or _may_name_user(args.get("record"))):
        return _NAMES_USER
    if contract == "logbook" and _may_name_user({"message": args.get("payload")}):
        return _NAMES_USER
    if contract == "measuring" and _has_intervals(args.get("inputs")):
        return "a load profile"
    return None


def _has_intervals(inputs: object) -> bool:
    if isinstance(inputs, str):
        return '"energyWattHour"' in inputs
    return isinstance(inputs, Mapping) and ("energy" in inputs or "energyWattHour" in inputs)


def _may_name_user(record: object) -> bool:
    if not isinstance(record, Mapping) or not isinstance(message := record.get("message"), str):
        return False
    stated = record.get("format")
    if stated in _UNREAD_FORMATS or _UNREAD_CONTENT.search(message):
        return True
    if _OTHER_USER.search(message) or _QUOTED_ALFEN_USER.search(message):
        return True
    if _PCDF_USER.search(message) and (stated == "pcdf" or _PCDF_CONTENT.search(message)):
        return True
    # JSON can escape the letters of a member's name.
    unescaped = message.replace("\\u0049", "I").replace("\\u0044", "D")
    if (stated == "ocmf" or "OCMF|" in message) and _OCMF_USER.search(unescaped):
        return True
    return (stated == "alfen" or bool(_ALFEN_CONTENT.search(message))) and not _ALFEN_WITHOUT_USER.search(message)
