"""Keeps personal data off the ledger, which stores a call's arguments for ever, even if the contract refuses it."""

import base64
import json
import re
from collections.abc import Mapping

from .errors import EtalonError

_NAMES_USER = "a record that may name a user"
# A user that is not blank in OCMF, also if the record is quoted in JSON or XML.
_OCMF_USER = re.compile(r'(?:"|&quot;)ID\\*(?:"|&quot;)\s*:\s*(?:[-\d]|\\*(?:"|&quot;)\s*(?!\s|\\*(?:"|&quot;)))')
# The user in PCDF, in a Mennekes bill, and in the OCPP message around a record.
_OTHER_USER = re.compile(r'\(SI:[^()*]|[<:]CustomerIdent>[^<\s]|"id(?:Tag|Token)\\*"\s*:')
# This package cannot read these formats, and each has a field for the user.
_UNREAD_FORMATS = ("sml", "mennekes", "signed-meter-value")
_UNREAD_CONTENT = re.compile(r"^\s*(?:1[bB]){4}|^\s*GxsbGw|<(?:\w+:)?(?:ChargingProcess|signedMeterValue)[\s>]")
_ALFEN_LENGTH = 82
_ALFEN_USER = slice(54, 74)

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
    if record.get("format") in _UNREAD_FORMATS or _UNREAD_CONTENT.search(message):
        return True
    if _OTHER_USER.search(message) or _ocmf_names_user(message):
        return True
    return (record.get("format") == "alfen" or message.lstrip().startswith("AP;")) and _alfen_may_name_user(message)


def _ocmf_names_user(message: str) -> bool:
    if "OCMF|" not in message:
        return False
    if _OCMF_USER.search(message):
        return True
    # JSON can escape the letters of a member's name.
    try:
        payload = json.loads(message[message.index("|") + 1 : message.rindex("|")])
    except ValueError, RecursionError:
        return False
    user = payload.get("ID") if isinstance(payload, dict) else None
    return isinstance(user, str) and user.strip() != ""


def _alfen_may_name_user(message: str) -> bool:
    try:
        text = message.split(";")[4].rstrip("=")
        data = base64.b32decode(text + "=" * (-len(text) % 8), casefold=True)
    except IndexError, ValueError:
        return True
    return len(data) != _ALFEN_LENGTH or any(data[_ALFEN_USER])
