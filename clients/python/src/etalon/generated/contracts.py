# Made by `npm run codegen` from the schemas of the contracts.
"""Methods and queries of the built-in contracts. Arguments are in snake case; nested objects keep the names of JSON."""

from collections.abc import Callable, Sequence
from decimal import Decimal
from typing import Any, Generic, Literal, NotRequired, TypedDict, TypeVar

Submitted = TypeVar("Submitted")
Answered = TypeVar("Answered")

FuelListStationsStations = TypedDict("FuelListStationsStations", {"id": str, "name": str, "address": NotRequired[str], "city": NotRequired[str], "area": NotRequired[str], "taxId": NotRequired[str], "closed": NotRequired[bool], "newOwner": NotRequired[bool]})
FuelReportSurveyResultsRecent = TypedDict("FuelReportSurveyResultsRecent", {"deviationPpm": int, "uncertaintyPpm": int})
FuelReportSurveyResultsPumps = TypedDict("FuelReportSurveyResultsPumps", {"pump": str, "method": Literal["level", "counter", "odometer"], "deviationPpm": int, "uncertaintyPpm": int, "refuels": int, "vehicles": int, "uncreditedPpm": NotRequired[int], "from": NotRequired[str]})
FuelReportSurveyResults = TypedDict("FuelReportSurveyResults", {"station": str, "product": Literal["diesel", "gasoline", "ethanol"], "method": Literal["level", "counter", "odometer"], "deviationPpm": int, "uncertaintyPpm": int, "refuels": int, "vehicles": int, "from": NotRequired[str], "to": NotRequired[str], "recent": NotRequired[FuelReportSurveyResultsRecent], "uncreditedPpm": NotRequired[int], "pumps": NotRequired[Sequence[FuelReportSurveyResultsPumps]]})
GovernanceProposeChangesAdd = TypedDict("GovernanceProposeChangesAdd", {"kind": Literal["add"], "organization": str, "consensusKey": str, "peerId": str, "addresses": Sequence[str]})
GovernanceProposeChangesRemove = TypedDict("GovernanceProposeChangesRemove", {"kind": Literal["remove"], "replica": int})
GovernanceProposeChangesRotate = TypedDict("GovernanceProposeChangesRotate", {"kind": Literal["rotate"], "replica": int, "consensusKey": str})
GovernanceProposeChangesBounds = TypedDict("GovernanceProposeChangesBounds", {"kind": Literal["bounds"], "transactionsMax": NotRequired[int], "bytesMax": NotRequired[int], "costMax": NotRequired[int]})
GovernanceProposeChangesAdmitAdmin = TypedDict("GovernanceProposeChangesAdmitAdmin", {"name": str, "keyType": Literal["ed25519", "p256"], "publicKey": str})
GovernanceProposeChangesAdmit = TypedDict("GovernanceProposeChangesAdmit", {"kind": Literal["admit"], "organization": str, "name": str, "roles": Sequence[Literal["nmi", "notified-body", "manufacturer", "utility", "owner", "laboratory", "surveillance", "enroller"]], "admin": GovernanceProposeChangesAdmitAdmin, "possession": NotRequired[str]})
GovernanceProposeChangesExpel = TypedDict("GovernanceProposeChangesExpel", {"kind": Literal["expel"], "organization": str})
GovernanceProposeChangesRoles = TypedDict("GovernanceProposeChangesRoles", {"kind": Literal["roles"], "organization": str, "roles": Sequence[Literal["nmi", "notified-body", "manufacturer", "utility", "owner", "laboratory", "surveillance", "enroller"]]})
GovernanceProposeChangesParameters = TypedDict("GovernanceProposeChangesParameters", {"kind": Literal["parameters"], "contract": str, "values": str})
GovernanceProposeChangesContract = TypedDict("GovernanceProposeChangesContract", {"kind": Literal["contract"], "contract": str, "version": str, "code": str, "from": int})
GovernanceProposeChangesCode = TypedDict("GovernanceProposeChangesCode", {"kind": Literal["code"], "contract": str, "version": str, "code": str})
GovernanceProposeChangesRetire = TypedDict("GovernanceProposeChangesRetire", {"kind": Literal["retire"], "contract": str})
GovernanceProposeChangesCancelSwitch = TypedDict("GovernanceProposeChangesCancelSwitch", {"kind": Literal["cancel-switch"], "contract": str})
GovernanceProposeChangesReplaceAdminAdmin = TypedDict("GovernanceProposeChangesReplaceAdminAdmin", {"name": str, "keyType": Literal["ed25519", "p256"], "publicKey": str})
GovernanceProposeChangesReplaceAdmin = TypedDict("GovernanceProposeChangesReplaceAdmin", {"kind": Literal["replace-admin"], "organization": str, "admin": GovernanceProposeChangesReplaceAdminAdmin, "possession": str, "delayMs": int})
GovernanceProposeChangesKeepAdmins = TypedDict("GovernanceProposeChangesKeepAdmins", {"kind": Literal["keep-admins"], "organization": str})
LogbookRecordQuantities = TypedDict("LogbookRecordQuantities", {"name": str, "value": Decimal | str, "unit": str, "uncertainty": NotRequired[Decimal | str], "coverageFactor": NotRequired[Decimal | str], "coverageProbability": NotRequired[Decimal | str], "distribution": NotRequired[str]})
LogbookRegisterDccItemsIdentifications = TypedDict("LogbookRegisterDccItemsIdentifications", {"issuer": str, "value": str})
LogbookRegisterDccItems = TypedDict("LogbookRegisterDccItems", {"name": str, "identifications": Sequence[LogbookRegisterDccItemsIdentifications]})
LogbookRegisterDccPerformed = TypedDict("LogbookRegisterDccPerformed", {"begin": str, "end": str})
MeasuringProposeParametersSpeedMpe = TypedDict("MeasuringProposeParametersSpeedMpe", {"fixedCentiKilometrePerHour": int, "fixedUpToCentiKilometrePerHour": int, "abovePpm": int})
MeasuringProposeParametersSpeed = TypedDict("MeasuringProposeParametersSpeed", {"baseLengthMicrometre": int, "baseLengthUncertaintyMicrometre": int, "timeUncertaintyNanosecond": int, "mpe": MeasuringProposeParametersSpeedMpe})
MeasuringProposeParametersBrake = TypedDict("MeasuringProposeParametersBrake", {"heavyAboveKilogram": int, "imbalancePercentMax": int, "parkingPercentMin": int, "heavyPercentMin": int, "lightPercentMin": int, "forceUncertaintyPpm": int, "weightUncertaintyPpm": int})
MeasuringProposeParametersEnergyTariffs = TypedDict("MeasuringProposeParametersEnergyTariffs", {"name": str, "priceMicro": int})
MeasuringProposeParametersEnergyBands = TypedDict("MeasuringProposeParametersEnergyBands", {"days": Literal["workday", "weekend"], "fromMinute": int, "tariff": str})
MeasuringProposeParametersEnergyOffsets = TypedDict("MeasuringProposeParametersEnergyOffsets", {"fromMs": int, "minutes": int})
MeasuringProposeParametersEnergy = TypedDict("MeasuringProposeParametersEnergy", {"currency": str, "tariffs": Sequence[MeasuringProposeParametersEnergyTariffs], "bands": Sequence[MeasuringProposeParametersEnergyBands], "offsets": Sequence[MeasuringProposeParametersEnergyOffsets], "energyUncertaintyPpm": int})
MeasuringProposeParameters = TypedDict("MeasuringProposeParameters", {"speed": NotRequired[MeasuringProposeParametersSpeed], "brake": NotRequired[MeasuringProposeParametersBrake], "energy": NotRequired[MeasuringProposeParametersEnergy]})
MeasuringApproveDeviceParameters = TypedDict("MeasuringApproveDeviceParameters", {"name": str, "minimum": int, "maximum": int})
MeasuringMeasureInputsSpeedPassages = TypedDict("MeasuringMeasureInputsSpeedPassages", {"firstNanosecond": int, "secondNanosecond": int})
MeasuringMeasureInputsSpeedReference = TypedDict("MeasuringMeasureInputsSpeedReference", {"centiKilometrePerHour": int})
MeasuringMeasureInputsSpeed = TypedDict("MeasuringMeasureInputsSpeed", {"passages": Sequence[MeasuringMeasureInputsSpeedPassages], "reference": NotRequired[MeasuringMeasureInputsSpeedReference]})
MeasuringMeasureInputsBrakeAxles = TypedDict("MeasuringMeasureInputsBrakeAxles", {"leftForceNewton": int, "rightForceNewton": int, "weightNewton": int})
MeasuringMeasureInputsBrakeParking = TypedDict("MeasuringMeasureInputsBrakeParking", {"leftForceNewton": int, "rightForceNewton": int})
MeasuringMeasureInputsBrake = TypedDict("MeasuringMeasureInputsBrake", {"axles": Sequence[MeasuringMeasureInputsBrakeAxles], "parking": MeasuringMeasureInputsBrakeParking})
MeasuringMeasureInputsEnergy = TypedDict("MeasuringMeasureInputsEnergy", {"startMs": int, "intervalMinutes": Literal[15, 30, 60], "energyWattHour": Sequence[int]})
MeasuringMeasureInputs = TypedDict("MeasuringMeasureInputs", {"speed": NotRequired[MeasuringMeasureInputsSpeed], "brake": NotRequired[MeasuringMeasureInputsBrake], "energy": NotRequired[MeasuringMeasureInputsEnergy]})
MeasuringMeasureSignedInputsSpeedPassages = TypedDict("MeasuringMeasureSignedInputsSpeedPassages", {"firstNanosecond": int, "secondNanosecond": int})
MeasuringMeasureSignedInputsSpeedReference = TypedDict("MeasuringMeasureSignedInputsSpeedReference", {"centiKilometrePerHour": int})
MeasuringMeasureSignedInputsSpeed = TypedDict("MeasuringMeasureSignedInputsSpeed", {"passages": Sequence[MeasuringMeasureSignedInputsSpeedPassages], "reference": NotRequired[MeasuringMeasureSignedInputsSpeedReference]})
MeasuringMeasureSignedInputsBrakeAxles = TypedDict("MeasuringMeasureSignedInputsBrakeAxles", {"leftForceNewton": int, "rightForceNewton": int, "weightNewton": int})
MeasuringMeasureSignedInputsBrakeParking = TypedDict("MeasuringMeasureSignedInputsBrakeParking", {"leftForceNewton": int, "rightForceNewton": int})
MeasuringMeasureSignedInputsBrake = TypedDict("MeasuringMeasureSignedInputsBrake", {"axles": Sequence[MeasuringMeasureSignedInputsBrakeAxles], "parking": MeasuringMeasureSignedInputsBrakeParking})
MeasuringMeasureSignedInputsEnergy = TypedDict("MeasuringMeasureSignedInputsEnergy", {"startMs": int, "intervalMinutes": Literal[15, 30, 60], "energyWattHour": Sequence[int]})
MeasuringMeasureSignedInputs = TypedDict("MeasuringMeasureSignedInputs", {"speed": NotRequired[MeasuringMeasureSignedInputsSpeed], "brake": NotRequired[MeasuringMeasureSignedInputsBrake], "energy": NotRequired[MeasuringMeasureSignedInputsEnergy]})
MeasuringMeasureSignedSigned = TypedDict("MeasuringMeasureSignedSigned", {"counter": int, "signature": str})
MeasuringMeasureCodeSigned = TypedDict("MeasuringMeasureCodeSigned", {"counter": int, "signature": str})
MeasuringProposeProgramVectorsResultValues = TypedDict("MeasuringProposeProgramVectorsResultValues", {"name": str, "value": Decimal | str, "unit": str, "uncertainty": NotRequired[Decimal | str], "coverageFactor": NotRequired[Decimal | str], "coverageProbability": NotRequired[Decimal | str], "distribution": NotRequired[str]})
MeasuringProposeProgramVectorsResultChecks = TypedDict("MeasuringProposeProgramVectorsResultChecks", {"rule": str, "demand": str, "holds": bool})
MeasuringProposeProgramVectorsResultAmounts = TypedDict("MeasuringProposeProgramVectorsResultAmounts", {"name": str, "amount": str, "currency": str})
MeasuringProposeProgramVectorsResult = TypedDict("MeasuringProposeProgramVectorsResult", {"values": Sequence[MeasuringProposeProgramVectorsResultValues], "checks": Sequence[MeasuringProposeProgramVectorsResultChecks], "amounts": Sequence[MeasuringProposeProgramVectorsResultAmounts]})
MeasuringProposeProgramVectors = TypedDict("MeasuringProposeProgramVectors", {"rawData": str, "result": MeasuringProposeProgramVectorsResult, "deviceValues": NotRequired[str]})
MeasuringProposeProgramDeviceParameters = TypedDict("MeasuringProposeProgramDeviceParameters", {"name": str, "minimum": int, "maximum": int})
MeasuringMeasureAttestedSigned = TypedDict("MeasuringMeasureAttestedSigned", {"counter": int, "signature": str})
MeasuringMeasureAttestedAttestedResultValues = TypedDict("MeasuringMeasureAttestedAttestedResultValues", {"name": str, "value": Decimal | str, "unit": str, "uncertainty": NotRequired[Decimal | str], "coverageFactor": NotRequired[Decimal | str], "coverageProbability": NotRequired[Decimal | str], "distribution": NotRequired[str]})
MeasuringMeasureAttestedAttestedResultChecks = TypedDict("MeasuringMeasureAttestedAttestedResultChecks", {"rule": str, "demand": str, "holds": bool})
MeasuringMeasureAttestedAttestedResultAmounts = TypedDict("MeasuringMeasureAttestedAttestedResultAmounts", {"name": str, "amount": str, "currency": str})
MeasuringMeasureAttestedAttestedResult = TypedDict("MeasuringMeasureAttestedAttestedResult", {"values": Sequence[MeasuringMeasureAttestedAttestedResultValues], "checks": Sequence[MeasuringMeasureAttestedAttestedResultChecks], "amounts": Sequence[MeasuringMeasureAttestedAttestedResultAmounts]})
MeasuringMeasureAttestedAttestedSignatures = TypedDict("MeasuringMeasureAttestedAttestedSignatures", {"replica": int, "signature": str})
MeasuringMeasureAttestedAttested = TypedDict("MeasuringMeasureAttestedAttested", {"view": int, "result": MeasuringMeasureAttestedAttestedResult, "signatures": Sequence[MeasuringMeasureAttestedAttestedSignatures]})
MeasuringReevaluateInputsSpeedPassages = TypedDict("MeasuringReevaluateInputsSpeedPassages", {"firstNanosecond": int, "secondNanosecond": int})
MeasuringReevaluateInputsSpeedReference = TypedDict("MeasuringReevaluateInputsSpeedReference", {"centiKilometrePerHour": int})
MeasuringReevaluateInputsSpeed = TypedDict("MeasuringReevaluateInputsSpeed", {"passages": Sequence[MeasuringReevaluateInputsSpeedPassages], "reference": NotRequired[MeasuringReevaluateInputsSpeedReference]})
MeasuringReevaluateInputsBrakeAxles = TypedDict("MeasuringReevaluateInputsBrakeAxles", {"leftForceNewton": int, "rightForceNewton": int, "weightNewton": int})
MeasuringReevaluateInputsBrakeParking = TypedDict("MeasuringReevaluateInputsBrakeParking", {"leftForceNewton": int, "rightForceNewton": int})
MeasuringReevaluateInputsBrake = TypedDict("MeasuringReevaluateInputsBrake", {"axles": Sequence[MeasuringReevaluateInputsBrakeAxles], "parking": MeasuringReevaluateInputsBrakeParking})
MeasuringReevaluateInputsEnergy = TypedDict("MeasuringReevaluateInputsEnergy", {"startMs": int, "intervalMinutes": Literal[15, 30, 60], "energyWattHour": Sequence[int]})
MeasuringReevaluateInputs = TypedDict("MeasuringReevaluateInputs", {"speed": NotRequired[MeasuringReevaluateInputsSpeed], "brake": NotRequired[MeasuringReevaluateInputsBrake], "energy": NotRequired[MeasuringReevaluateInputsEnergy]})
PkiProposeRecord = TypedDict("PkiProposeRecord", {"format": Literal["etalon-1", "etalon-2", "fabpki", "ocmf", "jws", "alfen", "pcdf", "sml", "mennekes", "signed-meter-value"], "message": str, "signature": NotRequired[str], "counter": NotRequired[int], "timeMs": NotRequired[int], "clock": NotRequired[Literal["unknown", "informative", "relative", "synchronized"]]})
PkiAddKeyRecord = TypedDict("PkiAddKeyRecord", {"format": Literal["etalon-1", "etalon-2", "fabpki", "ocmf", "jws", "alfen", "pcdf", "sml", "mennekes", "signed-meter-value"], "message": str, "signature": NotRequired[str], "counter": NotRequired[int], "timeMs": NotRequired[int], "clock": NotRequired[Literal["unknown", "informative", "relative", "synchronized"]]})
PkiRotateRecord = TypedDict("PkiRotateRecord", {"format": Literal["etalon-1", "etalon-2", "fabpki", "ocmf", "jws", "alfen", "pcdf", "sml", "mennekes", "signed-meter-value"], "message": str, "signature": NotRequired[str], "counter": NotRequired[int], "timeMs": NotRequired[int], "clock": NotRequired[Literal["unknown", "informative", "relative", "synchronized"]]})
PkiEmergencyRotateRecord = TypedDict("PkiEmergencyRotateRecord", {"format": Literal["etalon-1", "etalon-2", "fabpki", "ocmf", "jws", "alfen", "pcdf", "sml", "mennekes", "signed-meter-value"], "message": str, "signature": NotRequired[str], "counter": NotRequired[int], "timeMs": NotRequired[int], "clock": NotRequired[Literal["unknown", "informative", "relative", "synchronized"]]})
PrivacyPublishRecipients = TypedDict("PrivacyPublishRecipients", {"organization": str, "member": str, "version": int})


def _given(args: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in args.items() if value is not None}


class _Calls(Generic[Submitted, Answered]):
    def __init__(self, submit: Callable[[str, str, dict[str, Any]], Submitted], query: Callable[[str, str, dict[str, Any], bool], Answered], fresh_query: Callable[[str, str, dict[str, Any]], Answered] | None = None) -> None:
        self._submit: Callable[..., Submitted] = submit
        self._query = query
        self._fresh_query = fresh_query

    def _call(self, contract: str, method: str, args: dict[str, Any], idempotency_key: str | None, valid_until: int | None) -> Submitted:
        return self._submit(contract, method, args, **_given({"idempotency_key": idempotency_key, "valid_until": valid_until}))

    def _read(self, contract: str, query: str, args: dict[str, Any], confirmed: bool, fresh: bool) -> Answered:
        if not fresh:
            return self._query(contract, query, args, confirmed)
        if self._fresh_query is None:
            raise TypeError("a fresh read needs the argument fresh_query of the constructor")
        return self._fresh_query(contract, query, args)


class Fuel(_Calls[Submitted, Answered]):
    """Monitors fuel stations using fleets' statements, and dispensers using the vehicles that refuel at them."""

    def open_region(self, *, region: str, country: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Opens a region. Its dispensers are analysed together, under one country's limits."""
        return self._call("fuel", "openRegion", _given({"region": region, "country": country}), idempotency_key, valid_until)

    def register_station(self, *, station: str, region: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers one of the calling organization's stations in a region."""
        return self._call("fuel", "registerStation", _given({"station": station, "region": region}), idempotency_key, valid_until)

    def register_dispenser(self, *, dispenser: str, station: str, instrument: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers a dispenser at one of the owner's stations. If the pulser has a key in pki, it must sign declarations."""
        return self._call("fuel", "registerDispenser", _given({"dispenser": dispenser, "station": station, "instrument": instrument}), idempotency_key, valid_until)

    def withdraw_dispenser(self, *, dispenser: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Takes a dispenser out of service permanently."""
        return self._call("fuel", "withdrawDispenser", _given({"dispenser": dispenser}), idempotency_key, valid_until)

    def register_vehicle(self, *, vehicle: str, tank_microlitre: int, sensor_class: Literal["obd", "can", "flow-meter"], key: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Enrolls a vehicle under a pseudonym, with its tank, sensor class and first key."""
        return self._call("fuel", "registerVehicle", _given({"vehicle": vehicle, "tankMicrolitre": tank_microlitre, "sensorClass": sensor_class, "key": key}), idempotency_key, valid_until)

    def rotate_key(self, *, vehicle: str, key: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Replaces a vehicle's pseudonym key. Commitments made with the old key stay valid."""
        return self._call("fuel", "rotateKey", _given({"vehicle": vehicle, "key": key}), idempotency_key, valid_until)

    def commit(self, *, vehicle: str, dispenser: str, sequence: int, commitment: str, signature: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Commits a vehicle to its reading of a refuel before the dispenser declares the volume. The vehicle signs it."""
        return self._call("fuel", "commit", _given({"vehicle": vehicle, "dispenser": dispenser, "sequence": sequence, "commitment": commitment, "signature": signature}), idempotency_key, valid_until)

    def declare(self, *, dispenser: str, commitment: str, volume_microlitre: int, signature: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Declares the volume that the dispenser sold in a refuel. The pulser signs it if it has a key in pki."""
        return self._call("fuel", "declare", _given({"dispenser": dispenser, "commitment": commitment, "volumeMicrolitre": volume_microlitre, "signature": signature}), idempotency_key, valid_until)

    def reveal(self, *, commitment: str, volume_microlitre: int, samples: int, stationary: bool, level_after_ppm: int | None = None, nonce: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Reveals a vehicle's reading after the declaration. This settles the refuel, and the reading counts if it meets the conditions."""
        return self._call("fuel", "reveal", _given({"commitment": commitment, "volumeMicrolitre": volume_microlitre, "samples": samples, "stationary": stationary, "levelAfterPpm": level_after_ppm, "nonce": nonce}), idempotency_key, valid_until)

    def inspect(self, *, dispenser: str, error_ppm: int, uncertainty_ppm: int, passed: bool, until_ms: int, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records an on-site inspection. It clears or confirms a suspicion, and makes the dispenser a reference (anchor) until it expires."""
        return self._call("fuel", "inspect", _given({"dispenser": dispenser, "errorPpm": error_ppm, "uncertaintyPpm": uncertainty_ppm, "passed": passed, "untilMs": until_ms}), idempotency_key, valid_until)

    def analyse(self, *, region: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Computes estimates, evidence and verdicts for all of a region's dispensers from their readings."""
        return self._call("fuel", "analyse", _given({"region": region}), idempotency_key, valid_until)

    def list_stations(self, *, region: str, stations: Sequence[FuelListStationsStations], idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Adds or updates stations from an official register. With a new tax number or `newOwner`, existing evidence is attributed to the former owner."""
        return self._call("fuel", "listStations", _given({"region": region, "stations": stations}), idempotency_key, valid_until)

    def report_survey(self, *, survey: str, region: str, from_: str, to: str, calculation: int, total: int, offset: int, results: Sequence[FuelReportSurveyResults], replace: bool | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Reports the next results of a fleet's survey, optionally with single pumps. Each replaces the organization's result and pumps for that station and product, unless the existing one is better evidence."""
        return self._call("fuel", "reportSurvey", _given({"survey": survey, "region": region, "from": from_, "to": to, "calculation": calculation, "total": total, "offset": offset, "results": results, "replace": replace}), idempotency_key, valid_until)

    def withdraw_results(self, *, stations: Sequence[str], idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Withdraws the calling organization's results at the given stations, including from earlier accusations."""
        return self._call("fuel", "withdrawResults", _given({"stations": stations}), idempotency_key, valid_until)

    def inspect_station(self, *, station: str, passed: bool, note: str | None = None, date_ms: int | None = None, pump: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records an inspection of a listed station, or of only one of its pumps. Only periods that begin later count, and an earlier accusation stays visible."""
        return self._call("fuel", "inspectStation", _given({"station": station, "passed": passed, "note": note, "dateMs": date_ms, "pump": pump}), idempotency_key, valid_until)

    def withdraw_inspection(self, *, station: str, pump: str, height: int, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Withdraws a pump's newest inspection, which the caller's organization recorded at `height`. The pump is judged as if it had never been recorded, and it stays visible."""
        return self._call("fuel", "withdrawInspection", _given({"station": station, "pump": pump, "height": height, "reason": reason}), idempotency_key, valid_until)

    def verdict(self, *, dispenser: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The verdict on a dispenser with its evidence, its last inspection, and the analysis."""
        return self._read("fuel", "verdict", _given({"dispenser": dispenser}), confirmed, fresh)

    def ranking(self, *, region: str, limit: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A region's dispensers by inspection priority, least likely to conform first."""
        return self._read("fuel", "ranking", _given({"region": region, "limit": limit}), confirmed, fresh)

    def dispenser(self, *, dispenser: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A dispenser: its station, pulser, status, last inspection, and number of counted readings."""
        return self._read("fuel", "dispenser", _given({"dispenser": dispenser}), confirmed, fresh)

    def vehicle(self, *, vehicle: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A vehicle: its organization, tank, sensor, key, and the sequence number of its last refuel."""
        return self._read("fuel", "vehicle", _given({"vehicle": vehicle}), confirmed, fresh)

    def station(self, *, station: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A station and its dispensers."""
        return self._read("fuel", "station", _given({"station": station}), confirmed, fresh)

    def refuel(self, *, commitment: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """An unsettled refuel. For a settled one, see the fuel/refuelled event in the receipt of its reveal."""
        return self._read("fuel", "refuel", _given({"commitment": commitment}), confirmed, fresh)

    def region(self, *, region: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A region: its country, number of dispensers, and last analysis."""
        return self._read("fuel", "region", _given({"region": region}), confirmed, fresh)

    def parameters(self, *, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The current settings, including each country's limits."""
        return self._read("fuel", "parameters", _given({}), confirmed, fresh)

    def station_ranking(self, *, region: str, time_ms: int, limit: int | None = None, place: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A region's listed stations by inspection priority, optionally filtered by city or area."""
        return self._read("fuel", "stationRanking", _given({"region": region, "timeMs": time_ms, "limit": limit, "place": place}), confirmed, fresh)

    def station_verdict(self, *, station: str, time_ms: int, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The verdicts on a listed station and its pumps, with the results of each organization, the last inspection and a former owner."""
        return self._read("fuel", "stationVerdict", _given({"station": station, "timeMs": time_ms}), confirmed, fresh)

    def listed_stations(self, *, region: str, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The next page of a region's listed stations. An empty page marks the end."""
        return self._read("fuel", "listedStations", _given({"region": region, "after": after}), confirmed, fresh)

    def survey(self, *, organization: str, survey: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A fleet's report: its period, how much of it has arrived, and the hash of its results."""
        return self._read("fuel", "survey", _given({"organization": organization, "survey": survey}), confirmed, fresh)


class Governance(_Calls[Submitted, Answered]):
    """Voting by replica operators on replicas, organizations, proposal bounds, and contract settings and versions."""

    def propose(self, *, title: str, changes: Sequence[GovernanceProposeChangesAdd | GovernanceProposeChangesRemove | GovernanceProposeChangesRotate | GovernanceProposeChangesBounds | GovernanceProposeChangesAdmit | GovernanceProposeChangesExpel | GovernanceProposeChangesRoles | GovernanceProposeChangesParameters | GovernanceProposeChangesContract | GovernanceProposeChangesCode | GovernanceProposeChangesRetire | GovernanceProposeChangesCancelSwitch | GovernanceProposeChangesReplaceAdmin | GovernanceProposeChangesKeepAdmins], expires_ms: int, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Proposes changes to replicas, organizations, proposal bounds, or contract settings and versions. They are applied atomically."""
        return self._call("governance", "propose", _given({"title": title, "changes": changes, "expiresMs": expires_ms}), idempotency_key, valid_until)

    def vote(self, *, proposal: int, approve: bool, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Votes on a proposal. Each replica operator has one vote. Once a quorum approves, changes to organizations and settings apply immediately, and changes to views and contracts one window later. A proposal that adds replicas waits until they have caught up."""
        return self._call("governance", "vote", _given({"proposal": proposal, "approve": approve}), idempotency_key, valid_until)

    def withdraw(self, *, proposal: int, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Withdraws one of the calling organization's open proposals."""
        return self._call("governance", "withdraw", _given({"proposal": proposal}), idempotency_key, valid_until)

    def announce_key(self, *, consensus_key: str, signature: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Announces the key that the caller's replica will vote with from the next view. Replicas call this automatically, and erase the old key when that view begins."""
        return self._call("governance", "announceKey", _given({"consensusKey": consensus_key, "signature": signature}), idempotency_key, valid_until)

    def ready(self, *, replica: int, height: int, time_ms: int, header: str, signature: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Submits a replica's statement that it has caught up and holds its proposed key. Members forward it automatically. A proposal with enough approvals is then applied."""
        return self._call("governance", "ready", _given({"replica": replica, "height": height, "timeMs": time_ms, "header": header, "signature": signature}), idempotency_key, valid_until)

    def retire_keys(self, *, organization: str, proposal: int, members: Sequence[str], is_last: bool, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Retires the members of an organization whose takeover is due, and installs the new admin once none are left. Replicas call this automatically. `isLast` confirms that the caller found no more members."""
        return self._call("governance", "retireKeys", _given({"organization": organization, "proposal": proposal, "members": members, "isLast": is_last}), idempotency_key, valid_until)

    def upload(self, *, code: str, part: int, parts: int, text: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Uploads one part of a file of code, which `code` names by its SHA-256. The last part completes the file."""
        return self._call("governance", "upload", _given({"code": code, "part": part, "parts": parts, "text": text}), idempotency_key, valid_until)

    def view(self, *, id: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """One view with its replicas, proposal bounds and first height. Defaults to the newest."""
        return self._read("governance", "view", _given({"id": id}), confirmed, fresh)

    def views(self, *, limit: int | None = None, after: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Views in ascending order. `after` is the last id of the previous page."""
        return self._read("governance", "views", _given({"limit": limit, "after": after}), confirmed, fresh)

    def proposal(self, *, id: int, confirmed: bool = False, fresh: bool = False) -> Answered:
        """One proposal with its votes."""
        return self._read("governance", "proposal", _given({"id": id}), confirmed, fresh)

    def proposals(self, *, limit: int | None = None, after: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Proposals in ascending order, including closed ones. `after` is the last id of the previous page."""
        return self._read("governance", "proposals", _given({"limit": limit, "after": after}), confirmed, fresh)

    def candidates(self, *, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Replicas that open proposals would add or rekey. Members already let them fetch blocks."""
        return self._read("governance", "candidates", _given({}), confirmed, fresh)

    def parameters(self, *, contract: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A contract's approved settings, with their proposal; null if the defaults apply."""
        return self._read("governance", "parameters", _given({"contract": contract}), confirmed, fresh)

    def versions(self, *, contract: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Approved versions of a contract, each with its first height. Empty if the initial version is in force."""
        return self._read("governance", "versions", _given({"contract": contract}), confirmed, fresh)

    def audit(self, *, limit: int | None = None, after: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Changes to permissions and settings, in chronological order. `after` is the last index of the previous page."""
        return self._read("governance", "audit", _given({"limit": limit, "after": after}), confirmed, fresh)

    def code(self, *, code: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The text of an uploaded code file. Compare its SHA-256 with the hash."""
        return self._read("governance", "code", _given({"code": code}), confirmed, fresh)

    def deployments(self, *, contract: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The decisions to deploy or retire code under a name, oldest first."""
        return self._read("governance", "deployments", _given({"contract": contract}), confirmed, fresh)

    def observers(self, *, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Replicas that receive the ledger and never vote, in order of admission."""
        return self._read("governance", "observers", _given({}), confirmed, fresh)


class Identity(_Calls[Submitted, Answered]):
    """Organizations, their roles, and the members and keys that act for them."""

    def enroll(self, *, name: str, key_type: Literal["ed25519", "p256"], public_key: str, kind: Literal["admin", "operator", "client"], allow: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Enrolls a new member with a key in the caller's organization. `allow` limits its calls. Names and keys cannot be reused."""
        return self._call("identity", "enroll", _given({"name": name, "keyType": key_type, "publicKey": public_key, "kind": kind, "allow": allow}), idempotency_key, valid_until)

    def retire(self, *, name: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Permanently retires a member of the caller's organization. The last admin cannot be retired."""
        return self._call("identity", "retire", _given({"name": name}), idempotency_key, valid_until)

    def rotate(self, *, name: str, key_type: Literal["ed25519", "p256"], public_key: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Replaces a member's key. Admins can do this for anyone in their organization, other members only for themselves. The old key is retired permanently."""
        return self._call("identity", "rotate", _given({"name": name, "keyType": key_type, "publicKey": public_key}), idempotency_key, valid_until)

    def limit(self, *, name: str, allow: Sequence[str], idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Replaces the calls that a member of the caller's organization may make. Each entry of `allow` is `CONTRACT.METHOD`, `CONTRACT.*`, or `*` for every call. An empty list makes the member read-only. An admin cannot be limited."""
        return self._call("identity", "limit", _given({"name": name, "allow": allow}), idempotency_key, valid_until)

    def organization(self, *, id: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """One organization with its roles."""
        return self._read("identity", "organization", _given({"id": id}), confirmed, fresh)

    def organizations(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Organizations sorted by id. `after` is the last id of the previous page."""
        return self._read("identity", "organizations", _given({"limit": limit, "after": after}), confirmed, fresh)

    def member(self, *, organization: str, name: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """One member of an organization."""
        return self._read("identity", "member", _given({"organization": organization, "name": name}), confirmed, fresh)

    def members(self, *, organization: str, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """An organization's members sorted by name, including retired ones."""
        return self._read("identity", "members", _given({"organization": organization, "limit": limit, "after": after}), confirmed, fresh)

    def did(self, *, id: str, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Resolves the DID of an organization or member. Returns its document with the current keys, and whether it is deactivated. If there are more keys, pass `next` as `after` to get the next page."""
        return self._read("identity", "did", _given({"id": id, "limit": limit, "after": after}), confirmed, fresh)

    def audit(self, *, limit: int | None = None, after: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Changes to permissions and settings, in chronological order. `after` is the last index of the previous page."""
        return self._read("identity", "audit", _given({"limit": limit, "after": after}), confirmed, fresh)


class Logbook(_Calls[Submitted, Answered]):
    """An immutable log of entries by category and subject, and the registry of digital calibration certificates."""

    def append(self, *, category: str, subject: str, payload: str | None = None, payload_hash: str | None = None, references: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Appends an entry permanently. The payload stays in the transaction, and the receipt contains its SHA-256."""
        return self._call("logbook", "append", _given({"category": category, "subject": subject, "payload": payload, "payloadHash": payload_hash, "references": references}), idempotency_key, valid_until)

    def record(self, *, category: str, subject: str, payload: str | None = None, payload_hash: str | None = None, quantities: Sequence[LogbookRecordQuantities] | None = None, references: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Appends a listed entry, which can be found by subject, category and time. Quantities must conform to the D-SI."""
        return self._call("logbook", "record", _given({"category": category, "subject": subject, "payload": payload, "payloadHash": payload_hash, "quantities": quantities, "references": references}), idempotency_key, valid_until)

    def register_dcc(self, *, identifier: str, hash: str, schema_version: str, laboratory: str, items: Sequence[LogbookRegisterDccItems], performed: LogbookRegisterDccPerformed, signature: Literal["valid", "none", "not-checked", "invalid"] | None = None, supersedes: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers a digital calibration certificate by the hash of its file. It may supersede an earlier one, or correct a revoked one."""
        return self._call("logbook", "registerDcc", _given({"identifier": identifier, "hash": hash, "schemaVersion": schema_version, "laboratory": laboratory, "items": items, "performed": performed, "signature": signature, "supersedes": supersedes}), idempotency_key, valid_until)

    def revoke_dcc(self, *, identifier: str, organization: str | None = None, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Revokes a digital calibration certificate, giving a reason."""
        return self._call("logbook", "revokeDcc", _given({"identifier": identifier, "organization": organization, "reason": reason}), idempotency_key, valid_until)

    def subjects(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Subjects of listed entries in ascending order, each with its entry count and latest entry."""
        return self._read("logbook", "subjects", _given({"limit": limit, "after": after}), confirmed, fresh)

    def categories(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Categories of listed entries in ascending order, each with its entry count and latest entry."""
        return self._read("logbook", "categories", _given({"limit": limit, "after": after}), confirmed, fresh)

    def dcc(self, *, identifier: str, organization: str | None = None, hash: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Digital calibration certificates with this identifier, one per registering organization, and the file's status: valid, superseded, revoked, altered or unknown."""
        return self._read("logbook", "dcc", _given({"identifier": identifier, "organization": organization, "hash": hash}), confirmed, fresh)

    def dcc_by_hash(self, *, hash: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The certificates with this file: identifiers and the organizations that registered them."""
        return self._read("logbook", "dccByHash", _given({"hash": hash}), confirmed, fresh)

    def dccs(self, *, limit: int | None = None, organization: str | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Certificates sorted by organization and identifier. `after` is the last identifier of the previous page if `organization` is given, otherwise ORGANIZATION/IDENTIFIER."""
        return self._read("logbook", "dccs", _given({"limit": limit, "organization": organization, "after": after}), confirmed, fresh)


class Measuring(_Calls[Submitted, Answered]):
    """Approved measuring software, the systems that use it, and reproducible results."""

    def propose(self, *, software: str, version: str, algorithm: str, code_hash: str, parameters: MeasuringProposeParameters, certificate: str, certificate_hash: str | None = None, allowed_from: int | None = None, supersedes: str | None = None, retired_parameters: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Proposes a version of legally relevant software: a built-in algorithm and its parameters. It may ignore stored values only of its `retiredParameters`."""
        return self._call("measuring", "propose", _given({"software": software, "version": version, "algorithm": algorithm, "codeHash": code_hash, "parameters": parameters, "certificate": certificate, "certificateHash": certificate_hash, "allowedFrom": allowed_from, "supersedes": supersedes, "retiredParameters": retired_parameters}), idempotency_key, valid_until)

    def approve(self, *, software: str, version: str, code_hash: str, parameters_hash: str, device_parameters: Sequence[MeasuringApproveDeviceParameters] | None = None, retired_parameters: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Approves a version on behalf of the caller's organization, citing the hashes it examined, and the device parameters that the version declares and retires."""
        return self._call("measuring", "approve", _given({"software": software, "version": version, "codeHash": code_hash, "parametersHash": parameters_hash, "deviceParameters": device_parameters, "retiredParameters": retired_parameters}), idempotency_key, valid_until)

    def withdraw(self, *, software: str, version: str, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Withdraws a version. It cannot be used for new measurements, but its results stay reproducible. A manufacturer can withdraw its own pending proposal."""
        return self._call("measuring", "withdraw", _given({"software": software, "version": version, "reason": reason}), idempotency_key, valid_until)

    def register(self, *, system: str, software: str, operator: str | None = None, instrument: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers a measuring system with its software, its operator, and the instrument that must sign its raw data."""
        return self._call("measuring", "register", _given({"system": system, "software": software, "operator": operator, "instrument": instrument}), idempotency_key, valid_until)

    def retire(self, *, system: str, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Retires a measuring system. It accepts no new measurements, but its log is kept."""
        return self._call("measuring", "retire", _given({"system": system, "reason": reason}), idempotency_key, valid_until)

    def measure(self, *, system: str, version: str, inputs: MeasuringMeasureInputs, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Computes a result from a measuring system's raw data, using one version of its software."""
        return self._call("measuring", "measure", _given({"system": system, "version": version, "inputs": inputs}), idempotency_key, valid_until)

    def upload(self, *, code: str, part: int, parts: int, text: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Uploads one part of a file of code, which `code` names by its SHA-256. The last part completes the file."""
        return self._call("measuring", "upload", _given({"code": code, "part": part, "parts": parts, "text": text}), idempotency_key, valid_until)

    def propose_code(self, *, software: str, version: str, code_hash: str, parameters: str, certificate: str, certificate_hash: str | None = None, allowed_from: int | None = None, supersedes: str | None = None, retired_parameters: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Proposes a version whose algorithm is an uploaded code file. Its parameters are a JSON object, encoded as a string. It may ignore stored values only of its `retiredParameters`."""
        return self._call("measuring", "proposeCode", _given({"software": software, "version": version, "codeHash": code_hash, "parameters": parameters, "certificate": certificate, "certificateHash": certificate_hash, "allowedFrom": allowed_from, "supersedes": supersedes, "retiredParameters": retired_parameters}), idempotency_key, valid_until)

    def measure_signed(self, *, system: str, version: str, inputs: MeasuringMeasureSignedInputs, signed: MeasuringMeasureSignedSigned, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Computes a result with a built-in algorithm, from raw data signed by the system's instrument."""
        return self._call("measuring", "measureSigned", _given({"system": system, "version": version, "inputs": inputs, "signed": signed}), idempotency_key, valid_until)

    def measure_code(self, *, system: str, version: str, inputs: str, signed: MeasuringMeasureCodeSigned | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Computes a result with a custom algorithm. The raw data is a JSON object, encoded as a string."""
        return self._call("measuring", "measureCode", _given({"system": system, "version": version, "inputs": inputs, "signed": signed}), idempotency_key, valid_until)

    def upload_file(self, *, hash: str, bytes: int, part: int, data: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Uploads one 32 KiB part of a program or a test vector, in base64. The file is named by its SHA-256."""
        return self._call("measuring", "uploadFile", _given({"hash": hash, "bytes": bytes, "part": part, "data": data}), idempotency_key, valid_until)

    def complete_file(self, *, hash: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Checks that the uploaded parts of a file match its hash. After that, they cannot change."""
        return self._call("measuring", "completeFile", _given({"hash": hash}), idempotency_key, valid_until)

    def propose_program(self, *, software: str, version: str, code_hash: str, parameters: str, source_hash: str, vectors: Sequence[MeasuringProposeProgramVectors], certificate: str, certificate_hash: str | None = None, allowed_from: int | None = None, supersedes: str | None = None, profile: Literal[1] | None = None, device_parameters: Sequence[MeasuringProposeProgramDeviceParameters] | None = None, retired_parameters: Sequence[str] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Proposes a version whose algorithm is an uploaded program, with its profile, device parameters, test vectors and the hash of its source archive. It may ignore stored values only of its `retiredParameters`."""
        return self._call("measuring", "proposeProgram", _given({"software": software, "version": version, "codeHash": code_hash, "parameters": parameters, "sourceHash": source_hash, "vectors": vectors, "certificate": certificate, "certificateHash": certificate_hash, "allowedFrom": allowed_from, "supersedes": supersedes, "profile": profile, "deviceParameters": device_parameters, "retiredParameters": retired_parameters}), idempotency_key, valid_until)

    def measure_attested(self, *, system: str, version: str, input_hash: str, signed: MeasuringMeasureAttestedSigned | None = None, attested: MeasuringMeasureAttestedAttested | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records a program's result that voters have attested, or an attempt with a version that is not in force."""
        return self._call("measuring", "measureAttested", _given({"system": system, "version": version, "inputHash": input_hash, "signed": signed, "attested": attested}), idempotency_key, valid_until)

    def calibrate(self, *, system: str, version: str, values: str, reason: str, from_counter: int | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Sets device values of a system's instrument, within the ranges of an approved version. The values are a JSON object, encoded as a string. Changing an instrument's values requires `fromCounter`, its first counter with the new ones."""
        return self._call("measuring", "calibrate", _given({"system": system, "version": version, "values": values, "reason": reason, "fromCounter": from_counter}), idempotency_key, valid_until)

    def algorithms(self, *, confirmed: bool = False, fresh: bool = False) -> Answered:
        """This release's algorithms and their code hashes."""
        return self._read("measuring", "algorithms", _given({}), confirmed, fresh)

    def version(self, *, software: str, version: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """One software version."""
        return self._read("measuring", "version", _given({"software": software, "version": version}), confirmed, fresh)

    def versions(self, *, software: str, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The software's versions, sorted by name."""
        return self._read("measuring", "versions", _given({"software": software, "limit": limit, "after": after}), confirmed, fresh)

    def system(self, *, system: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A measuring system, its device values, and the end of its event log."""
        return self._read("measuring", "system", _given({"system": system}), confirmed, fresh)

    def systems(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Measuring systems sorted by name."""
        return self._read("measuring", "systems", _given({"limit": limit, "after": after}), confirmed, fresh)

    def identify(self, *, system: str, height: int, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A system's software: versions, hashes, approvals, and which version may be used at a given height."""
        return self._read("measuring", "identify", _given({"system": system, "height": height}), confirmed, fresh)

    def reevaluate(self, *, software: str, version: str, inputs: MeasuringReevaluateInputs, input_hash: str, finding_hash: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Recomputes an earlier result from its raw data, using the original version."""
        return self._read("measuring", "reevaluate", _given({"software": software, "version": version, "inputs": inputs, "inputHash": input_hash, "findingHash": finding_hash}), confirmed, fresh)

    def code(self, *, code: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The text of an uploaded algorithm. Compare its SHA-256 with the hash."""
        return self._read("measuring", "code", _given({"code": code}), confirmed, fresh)


class Pki(_Calls[Submitted, Answered]):
    """The key lifecycle of measuring instruments, and the records they sign."""

    def approve_type(self, *, approval: str, type: str, manufacturer: str, document_hash: str, valid_until_ms: int | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records a type approval for a manufacturer's instruments."""
        return self._call("pki", "approveType", _given({"approval": approval, "type": type, "manufacturer": manufacturer, "documentHash": document_hash, "validUntilMs": valid_until_ms}), idempotency_key, valid_until)

    def withdraw_type(self, *, approval: str, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Withdraws a type approval. No further instruments can be registered under it. Registered ones are not affected."""
        return self._call("pki", "withdrawType", _given({"approval": approval, "reason": reason}), idempotency_key, valid_until)

    def propose(self, *, instrument: str, type: str, pem: str | None = None, public_key: str | None = None, curve: Literal["p256", "p384", "p521", "secp256k1", "brainpoolP256r1", "brainpoolP384r1", "brainpoolP512r1", "secp192r1", "secp192k1", "ed25519"] | None = None, possession: str | None = None, record: PkiProposeRecord | None = None, valid_until_ms: int | None = None, operator: str | None = None, approval: str | None = None, serial: str | None = None, seals: Sequence[str] | None = None, usages: Sequence[Literal["measure", "software", "config", "tls"]] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers an instrument with its key. Instruments cannot be overwritten. Without a proof of possession, an authority must attest the key before it becomes active."""
        return self._call("pki", "propose", _given({"instrument": instrument, "type": type, "pem": pem, "publicKey": public_key, "curve": curve, "possession": possession, "record": record, "validUntilMs": valid_until_ms, "operator": operator, "approval": approval, "serial": serial, "seals": seals, "usages": usages}), idempotency_key, valid_until)

    def add_key(self, *, instrument: str, pem: str | None = None, public_key: str | None = None, curve: Literal["p256", "p384", "p521", "secp256k1", "brainpoolP256r1", "brainpoolP384r1", "brainpoolP512r1", "secp192r1", "secp192k1", "ed25519"] | None = None, possession: str | None = None, record: PkiAddKeyRecord | None = None, valid_until_ms: int | None = None, usages: Sequence[Literal["measure", "software", "config", "tls"]] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Proposes another key for a registered instrument, either for another usage or to succeed a key that is no longer valid."""
        return self._call("pki", "addKey", _given({"instrument": instrument, "pem": pem, "publicKey": public_key, "curve": curve, "possession": possession, "record": record, "validUntilMs": valid_until_ms, "usages": usages}), idempotency_key, valid_until)

    def endorse(self, *, instrument: str, key: int | None = None, attested: Literal["instrument", "register"] | None = None, since_ms: int | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Endorses a proposed key on behalf of the caller's organization. The key becomes active once it has enough endorsements. An endorsement can attest that the key belongs to the instrument, and since when."""
        return self._call("pki", "endorse", _given({"instrument": instrument, "key": key, "attested": attested, "sinceMs": since_ms}), idempotency_key, valid_until)

    def suspend(self, *, instrument: str, key: int | None = None, reason: str, case: str | None = None, since_ms: int | None = None, reserved: bool | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Suspends a key or an instrument for a case, as of the block or an earlier time. The case's name defaults to the reason. Only the caller's organization or an NMI can lift a `reserved` suspension."""
        return self._call("pki", "suspend", _given({"instrument": instrument, "key": key, "reason": reason, "case": case, "sinceMs": since_ms, "reserved": reserved}), idempotency_key, valid_until)

    def resume(self, *, instrument: str, key: int | None = None, reason: str | None = None, case: str | None = None, imposed_by: str | None = None, since_ms: int | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Closes one case of a key or an instrument, as of the block or an earlier time. Without `case`, that is the caller's only case, or else the only one that it may close. `remaining` lists those that are still open."""
        return self._call("pki", "resume", _given({"instrument": instrument, "key": key, "reason": reason, "case": case, "imposedBy": imposed_by, "sinceMs": since_ms}), idempotency_key, valid_until)

    def rotate(self, *, instrument: str, key: int | None = None, pem: str | None = None, public_key: str | None = None, curve: Literal["p256", "p384", "p521", "secp256k1", "brainpoolP256r1", "brainpoolP384r1", "brainpoolP512r1", "secp192r1", "secp192k1", "ed25519"] | None = None, possession: str | None = None, record: PkiRotateRecord | None = None, valid_until_ms: int | None = None, co_signature: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Replaces an active key with a new one, co-signed by the old key. The new key becomes active and the old one is retired immediately."""
        return self._call("pki", "rotate", _given({"instrument": instrument, "key": key, "pem": pem, "publicKey": public_key, "curve": curve, "possession": possession, "record": record, "validUntilMs": valid_until_ms, "coSignature": co_signature}), idempotency_key, valid_until)

    def emergency_rotate(self, *, instrument: str, key: int | None = None, pem: str | None = None, public_key: str | None = None, curve: Literal["p256", "p384", "p521", "secp256k1", "brainpoolP256r1", "brainpoolP384r1", "brainpoolP512r1", "secp192r1", "secp192k1", "ed25519"] | None = None, possession: str | None = None, record: PkiEmergencyRotateRecord | None = None, valid_until_ms: int | None = None, attested: Literal["instrument", "register"] | None = None, reason: str, invalid_since_ms: int, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Replaces a compromised key on the authority's decision. The old key is revoked and the new one becomes active immediately."""
        return self._call("pki", "emergencyRotate", _given({"instrument": instrument, "key": key, "pem": pem, "publicKey": public_key, "curve": curve, "possession": possession, "record": record, "validUntilMs": valid_until_ms, "attested": attested, "reason": reason, "invalidSinceMs": invalid_since_ms}), idempotency_key, valid_until)

    def revoke(self, *, instrument: str, key: int | None = None, reason: str, invalid_since_ms: int, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Revokes a key as of the block time or earlier. A later revocation can only move that time back."""
        return self._call("pki", "revoke", _given({"instrument": instrument, "key": key, "reason": reason, "invalidSinceMs": invalid_since_ms}), idempotency_key, valid_until)

    def retire(self, *, instrument: str, key: int | None = None, reason: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Retires a key, whose earlier signatures stay valid. An instrument without keys is removed, by its registrar or an NMI."""
        return self._call("pki", "retire", _given({"instrument": instrument, "key": key, "reason": reason}), idempotency_key, valid_until)

    def break_seal(self, *, instrument: str, reason: str, since_ms: int | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records that a seal was broken in a repair or an inspection. The instrument may not measure until the seal is renewed."""
        return self._call("pki", "breakSeal", _given({"instrument": instrument, "reason": reason, "sinceMs": since_ms}), idempotency_key, valid_until)

    def renew_seal(self, *, instrument: str, seals: Sequence[str], reason: str | None = None, since_ms: int | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records the seals of a new verification, as of the block or an earlier time. They replace all previous seals."""
        return self._call("pki", "renewSeal", _given({"instrument": instrument, "seals": seals, "reason": reason, "sinceMs": since_ms}), idempotency_key, valid_until)

    def anchor(self, *, instrument: str, key: int | None = None, format: Literal["etalon-1", "etalon-2", "fabpki", "ocmf", "jws", "alfen", "pcdf", "sml", "mennekes", "signed-meter-value"], message: str, signature: str | None = None, counter: int | None = None, time_ms: int | None = None, clock: Literal["unknown", "informative", "relative", "synchronized"] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Anchors one signed record from an instrument. Counters must increase. Gaps are reported and replays are refused."""
        return self._call("pki", "anchor", _given({"instrument": instrument, "key": key, "format": format, "message": message, "signature": signature, "counter": counter, "timeMs": time_ms, "clock": clock}), idempotency_key, valid_until)

    def anchor_batch(self, *, instrument: str, key: int | None = None, root: str, count: int, first_counter: int, last_counter: int, stream: Literal["record", "ocmf-T", "ocmf-F"] | None = None, signature: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Anchors a batch of records signed with one key, using their RFC 6962 tree root and counter range."""
        return self._call("pki", "anchorBatch", _given({"instrument": instrument, "key": key, "root": root, "count": count, "firstCounter": first_counter, "lastCounter": last_counter, "stream": stream, "signature": signature}), idempotency_key, valid_until)

    def anchor_records(self, *, root: str, count: int, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Anchors records from any instruments by their RFC 6962 tree root. Checks neither signatures nor counters."""
        return self._call("pki", "anchorRecords", _given({"root": root, "count": count}), idempotency_key, valid_until)

    def open_archive(self, *, archive: int, id: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Opens the calling organization's next archive, and ends its current one. `archive` is the new number."""
        return self._call("pki", "openArchive", _given({"archive": archive, "id": id}), idempotency_key, valid_until)

    def close_archive(self, *, id: str, closing: int, previous: str, root: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Adds the next closing to the current archive with this `id`. `previous` is the previous closing's root, or zeros."""
        return self._call("pki", "closeArchive", _given({"id": id, "closing": closing, "previous": previous, "root": root}), idempotency_key, valid_until)

    def set_verification(self, *, instrument: str, since_ms: int | None = None, until_ms: int, reason: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Sets an instrument's verification period. From its start, a running period overrides all periods set earlier. One that has ended overrides none that start later."""
        return self._call("pki", "setVerification", _given({"instrument": instrument, "sinceMs": since_ms, "untilMs": until_ms, "reason": reason}), idempotency_key, valid_until)

    def transfer(self, *, instrument: str, operator: str, reason: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Transfers an instrument to another operator, as of the block. The caller must be an NMI, its operator, or if it has no keys, its registrar."""
        return self._call("pki", "transfer", _given({"instrument": instrument, "operator": operator, "reason": reason}), idempotency_key, valid_until)

    def exchange(self, *, instrument: str, successor: str, since_ms: int, reason: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records that `successor` replaced an instrument at a given time, and retires the old one's keys just after that. The caller must operate both."""
        return self._call("pki", "exchange", _given({"instrument": instrument, "successor": successor, "sinceMs": since_ms, "reason": reason}), idempotency_key, valid_until)

    def correct_serial(self, *, instrument: str, serial: str, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Corrects an instrument's serial number for all its records. The history keeps the previous one."""
        return self._call("pki", "correctSerial", _given({"instrument": instrument, "serial": serial, "reason": reason}), idempotency_key, valid_until)

    def correct_endorsement(self, *, instrument: str, key: int | None = None, since_ms: int, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Corrects when a key came into use, in the calling organization's endorsement. The latest time among all endorsements applies."""
        return self._call("pki", "correctEndorsement", _given({"instrument": instrument, "key": key, "sinceMs": since_ms, "reason": reason}), idempotency_key, valid_until)

    def enter(self, *, instrument: str, type: str, serial: str | None = None, make: str | None = None, approval: str | None = None, place: str | None = None, pump: str | None = None, holder: str | None = None, public: bool | None = None, removed: bool | None = None, reason: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Enters an instrument without keys under the caller's prefix, as in `office::4711`. Repeating it replaces all values, which records a move, a sale or a removal."""
        return self._call("pki", "enter", _given({"instrument": instrument, "type": type, "serial": serial, "make": make, "approval": approval, "place": place, "pump": pump, "holder": holder, "public": public, "removed": removed, "reason": reason}), idempotency_key, valid_until)

    def inspect(self, *, instrument: str, since_ms: int | None = None, latest_ms: int | None = None, order: int | None = None, due_ms: int | None = None, seals: Sequence[str] | None = None, reason: str | None = None, passed: bool, until_ms: int | None = None, error_ppm: int | None = None, certificate: str | None = None, kind: Literal["initial", "periodic", "after-repair", "spot-check", "complaint"] | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records a verification until `untilMs`, or a rejection with the deadline `dueMs`. If only the day is known, `sinceMs` and `latestMs` are its first and last moment. A day's rejection outranks its pass, unless that has a higher `order`. Passing a spot check or a complaint is recorded, but changes no status."""
        return self._call("pki", "inspect", _given({"instrument": instrument, "sinceMs": since_ms, "latestMs": latest_ms, "order": order, "dueMs": due_ms, "seals": seals, "reason": reason, "passed": passed, "untilMs": until_ms, "errorPpm": error_ppm, "certificate": certificate, "kind": kind}), idempotency_key, valid_until)

    def repair(self, *, instrument: str, since_ms: int | None = None, latest_ms: int | None = None, order: int | None = None, due_ms: int | None = None, seals: Sequence[str] | None = None, reason: str | None = None, repairer: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Records a repair under a licence that was valid on its date. The instrument may be used until the licence's deadline for its verification, or until `dueMs` if an authority gives one, unless its period had ended before its rejection. A repairer must send its own report within 14 days. It lifts no suspension."""
        return self._call("pki", "repair", _given({"instrument": instrument, "sinceMs": since_ms, "latestMs": latest_ms, "order": order, "dueMs": due_ms, "seals": seals, "reason": reason, "repairer": repairer}), idempotency_key, valid_until)

    def withdraw_entry(self, *, instrument: str, entry: int, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Withdraws an entry by its position in the history: an authority's own inspection, repair, period or seal entry, or a repairer's report, which the licence's issuer or an NMI may withdraw too. It stays visible, but no longer counts at any time."""
        return self._call("pki", "withdrawEntry", _given({"instrument": instrument, "entry": entry, "reason": reason}), idempotency_key, valid_until)

    def license(self, *, repairer: str, kinds: Sequence[str], since_ms: int | None = None, until_ms: int, organization: str | None = None, verify_within_ms: int | None = None, reason: str | None = None, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Licenses a repairer, such as `office::R-17`, for some instrument types. For each type, the term that starts last applies. Only `organization` may report the repairs itself."""
        return self._call("pki", "license", _given({"repairer": repairer, "kinds": kinds, "sinceMs": since_ms, "untilMs": until_ms, "organization": organization, "verifyWithinMs": verify_within_ms, "reason": reason}), idempotency_key, valid_until)

    def revoke_licence(self, *, repairer: str, since_ms: int | None = None, reason: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Ends all terms of a repairer's licence, as of the block or another time. Recorded repairs still count."""
        return self._call("pki", "revokeLicence", _given({"repairer": repairer, "sinceMs": since_ms, "reason": reason}), idempotency_key, valid_until)

    def instrument(self, *, instrument: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """An instrument with its history and its keys, their status and last counters."""
        return self._read("pki", "instrument", _given({"instrument": instrument}), confirmed, fresh)

    def instruments(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Instruments sorted by id, with their status. `after` is the last id of the previous page."""
        return self._read("pki", "instruments", _given({"limit": limit, "after": after}), confirmed, fresh)

    def key_owner(self, *, public_key: str, curve: Literal["p256", "p384", "p521", "secp256k1", "brainpoolP256r1", "brainpoolP384r1", "brainpoolP512r1", "secp192r1", "secp192k1", "ed25519"] | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The instrument that owns a public key, given in any supported form."""
        return self._read("pki", "keyOwner", _given({"publicKey": public_key, "curve": curve}), confirmed, fresh)

    def type_approval(self, *, approval: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A type approval."""
        return self._read("pki", "typeApproval", _given({"approval": approval}), confirmed, fresh)

    def status_at(self, *, instrument: str, key: int | None = None, time_ms: int, known_at_height: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Whether a key was entitled to sign at a given time, as known now or at a given height."""
        return self._read("pki", "statusAt", _given({"instrument": instrument, "key": key, "timeMs": time_ms, "knownAtHeight": known_at_height}), confirmed, fresh)

    def verify(self, *, instrument: str, key: int | None = None, format: Literal["etalon-1", "etalon-2", "fabpki", "ocmf", "jws", "alfen", "pcdf", "sml", "mennekes", "signed-meter-value"] | None = None, message: str, signature: str | None = None, counter: int | None = None, time_ms: int | None = None, clock: Literal["unknown", "informative", "relative", "synchronized"] | None = None, known_at_height: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Verifies a signed record. Returns separate cryptographic, legal and quality verdicts."""
        return self._read("pki", "verify", _given({"instrument": instrument, "key": key, "format": format, "message": message, "signature": signature, "counter": counter, "timeMs": time_ms, "clock": clock, "knownAtHeight": known_at_height}), confirmed, fresh)

    def anchored_root(self, *, organization: str, root: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The transaction in which an organization anchored a root with `anchorRecords`, or null if there is none."""
        return self._read("pki", "anchoredRoot", _given({"organization": organization, "root": root}), confirmed, fresh)

    def look_up(self, *, instruments: Sequence[str], confirmed: bool = False, fresh: bool = False) -> Answered:
        """The records of several instruments in the given order, with null for unregistered ones. The list stops at the first record that does not fit in the response."""
        return self._read("pki", "lookUp", _given({"instruments": instruments}), confirmed, fresh)

    def directory(self, *, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Instrument records after the id `after`, in ascending order, as many as fit in one response. An empty list marks the end."""
        return self._read("pki", "directory", _given({"after": after}), confirmed, fresh)

    def by_serial(self, *, serial: str, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Instruments with exactly this serial number, in the format of the `instruments` query."""
        return self._read("pki", "bySerial", _given({"serial": serial, "limit": limit, "after": after}), confirmed, fresh)

    def archives(self, *, after: str | None = None, limit: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Each organization's current archive with its latest closing, starting after the name `after`."""
        return self._read("pki", "archives", _given({"after": after, "limit": limit}), confirmed, fresh)

    def archive(self, *, organization: str, archive: int, confirmed: bool = False, fresh: bool = False) -> Answered:
        """An organization's archive by number, even if it has ended, or null if there is none."""
        return self._read("pki", "archive", _given({"organization": organization, "archive": archive}), confirmed, fresh)

    def by_approval(self, *, approval: str, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The instruments that name a type approval, sorted by id. Pass `next` as `after` until it is null, even if a page is empty. Summed over all pages, `withoutApproval` counts the instruments of the same type and manufacturer that name no approval."""
        return self._read("pki", "byApproval", _given({"approval": approval, "limit": limit, "after": after}), confirmed, fresh)

    def legal_status(self, *, instrument: str, time_ms: int, known_at_height: int | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """An instrument's legal status at a given time, as known now or at a given height."""
        return self._read("pki", "legalStatus", _given({"instrument": instrument, "timeMs": time_ms, "knownAtHeight": known_at_height}), confirmed, fresh)

    def register(self, *, time_ms: int, registrar: str | None = None, place: str | None = None, pump: str | None = None, type: str | None = None, approval: str | None = None, search: str | None = None, holder: str | None = None, operator: str | None = None, statuses: Sequence[Literal["removed", "suspended", "rejected", "seal-broken", "expired", "repaired", "verified", "unknown"]] | None = None, due_by_ms: int | None = None, only_due: bool | None = None, limit: int | None = None, count_all: bool | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Instruments with their legal status at `timeMs`, sorted by id. `onlyDue` selects those that need a repair or a verification by `dueByMs`, and `search` a part of the id or serial number. Pass `next` as `after` until it is null, and sum up the pages. `counts` and `due` ignore `statuses` and `onlyDue`. With a `limit`, the scan ends at that many rows, unless `countAll` is set."""
        return self._read("pki", "register", _given({"timeMs": time_ms, "registrar": registrar, "place": place, "pump": pump, "type": type, "approval": approval, "search": search, "holder": holder, "operator": operator, "statuses": statuses, "dueByMs": due_by_ms, "onlyDue": only_due, "limit": limit, "countAll": count_all, "after": after}), confirmed, fresh)

    def report(self, *, from_ms: int, to_ms: int, by: str | None = None, registrar: str | None = None, place: str | None = None, pump: str | None = None, type: str | None = None, approval: str | None = None, search: str | None = None, holder: str | None = None, operator: str | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Counts the inspections dated from `fromMs` until before `toMs` by instrument type, kind and result, and the instruments by type and legal status at the end of that period. `by` selects the inspecting organization. Instruments without any entry by then are left out. Pass `next` as `after` until it is null, and sum up the pages."""
        return self._read("pki", "report", _given({"fromMs": from_ms, "toMs": to_ms, "by": by, "registrar": registrar, "place": place, "pump": pump, "type": type, "approval": approval, "search": search, "holder": holder, "operator": operator, "after": after}), confirmed, fresh)

    def licence(self, *, repairer: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A repairer's licence with all its terms."""
        return self._read("pki", "licence", _given({"repairer": repairer}), confirmed, fresh)

    def licences(self, *, time_ms: int, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Repairers sorted by id, with the instrument types that they may repair at `timeMs`."""
        return self._read("pki", "licences", _given({"timeMs": time_ms, "limit": limit, "after": after}), confirmed, fresh)


class Privacy(_Calls[Submitted, Answered]):
    """Sums of encrypted readings, and confidential documents with selective disclosure."""

    def register_key(self, *, key: str, n: str, g: str | None = None, n_squared: str | None = None, roots: Sequence[str], idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers a public Paillier key with the proof that a sum has only one valid opening."""
        return self._call("privacy", "registerKey", _given({"key": key, "n": n, "g": g, "nSquared": n_squared, "roots": roots}), idempotency_key, valid_until)

    def create_cohort(self, *, cohort: str, key: str, minimum: int, value_max: int, unit: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Creates a cohort: a sum with its key, minimum number of contributions, and unit."""
        return self._call("privacy", "createCohort", _given({"cohort": cohort, "key": key, "minimum": minimum, "valueMax": value_max, "unit": unit}), idempotency_key, valid_until)

    def contribute(self, *, cohort: str, meter: str, ciphertext: str, signature: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Adds an encrypted value signed by the meter."""
        return self._call("privacy", "contribute", _given({"cohort": cohort, "meter": meter, "ciphertext": ciphertext, "signature": signature}), idempotency_key, valid_until)

    def close_cohort(self, *, cohort: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Closes a cohort with enough contributions. The product of its ciphertexts is final."""
        return self._call("privacy", "closeCohort", _given({"cohort": cohort}), idempotency_key, valid_until)

    def open_cohort(self, *, cohort: str, sum: str, randomness: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Publishes the sum of a closed cohort with the randomness that proves it."""
        return self._call("privacy", "openCohort", _given({"cohort": cohort, "sum": sum, "randomness": randomness}), idempotency_key, valid_until)

    def register_recipient(self, *, public_key: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Registers the caller's X25519 key, which encrypts the keys of confidential documents. It replaces the previous one."""
        return self._call("privacy", "registerRecipient", _given({"publicKey": public_key}), idempotency_key, valid_until)

    def publish(self, *, document: str, ciphertext_hash: str, ciphertext: str | None = None, root: str, fields: int, recipients: Sequence[PrivacyPublishRecipients], idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """Commits to a confidential document: hash of the ciphertext, Merkle root of its salted fields, and recipients."""
        return self._call("privacy", "publish", _given({"document": document, "ciphertextHash": ciphertext_hash, "ciphertext": ciphertext, "root": root, "fields": fields, "recipients": recipients}), idempotency_key, valid_until)

    def destroy_key(self, *, document: str, idempotency_key: str | None = None, valid_until: int | None = None) -> Submitted:
        """States that the caller has destroyed its key to a document. The document is erased once all holders have done so."""
        return self._call("privacy", "destroyKey", _given({"document": document}), idempotency_key, valid_until)

    def key(self, *, key: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A public Paillier key."""
        return self._read("privacy", "key", _given({"key": key}), confirmed, fresh)

    def keys(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Public Paillier keys sorted by name."""
        return self._read("privacy", "keys", _given({"limit": limit, "after": after}), confirmed, fresh)

    def cohort(self, *, cohort: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A cohort: its size, the product of its ciphertexts, and its sum if published."""
        return self._read("privacy", "cohort", _given({"cohort": cohort}), confirmed, fresh)

    def cohorts(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Cohorts sorted by name."""
        return self._read("privacy", "cohorts", _given({"limit": limit, "after": after}), confirmed, fresh)

    def contribution(self, *, cohort: str, meter: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A meter's contribution to a cohort with its ciphertext hash, or null."""
        return self._read("privacy", "contribution", _given({"cohort": cohort, "meter": meter}), confirmed, fresh)

    def recipient(self, *, organization: str, member: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """A member's encryption key."""
        return self._read("privacy", "recipient", _given({"organization": organization, "member": member}), confirmed, fresh)

    def document(self, *, document: str, confirmed: bool = False, fresh: bool = False) -> Answered:
        """The public data of a confidential document, and whether it is erased."""
        return self._read("privacy", "document", _given({"document": document}), confirmed, fresh)

    def documents(self, *, limit: int | None = None, after: str | None = None, confirmed: bool = False, fresh: bool = False) -> Answered:
        """Confidential documents sorted by name."""
        return self._read("privacy", "documents", _given({"limit": limit, "after": after}), confirmed, fresh)


class BuiltInContracts(Generic[Submitted, Answered]):
    """One attribute for each built-in contract."""

    def __init__(self, submit: Callable[[str, str, dict[str, Any]], Submitted], query: Callable[[str, str, dict[str, Any], bool], Answered], fresh_query: Callable[[str, str, dict[str, Any]], Answered] | None = None) -> None:
        self.fuel = Fuel(submit, query, fresh_query)
        self.governance = Governance(submit, query, fresh_query)
        self.identity = Identity(submit, query, fresh_query)
        self.logbook = Logbook(submit, query, fresh_query)
        self.measuring = Measuring(submit, query, fresh_query)
        self.pki = Pki(submit, query, fresh_query)
        self.privacy = Privacy(submit, query, fresh_query)
