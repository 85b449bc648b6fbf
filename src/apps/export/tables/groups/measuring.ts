import { boolean, eventTable, INSTRUMENT, integer, json, ORGANIZATION, QUANTITY, text } from '../columns.ts'

/** The tables of measuring software, calibrations and results, grouped by the schema version that added them. */

const SYSTEM = text('measuring_system', 'data.system', 'measuring system id')
const DEVICE_PARAMETER = text('name', 'item.name', 'device parameter')

const SOFTWARE_VERSION = [
  text('software', 'data.software', 'software name'),
  text('version', 'data.version', 'its version'),
]

export const MEASURING = {
  measuring_results: eventTable({
    about:
      'One row per measurement, and per attempt with a software version that was not allowed. All replicas computed a measurement, unless it has rows in `measuring_attestations`.',
    events: ['measuring/measured', 'measuring/version-refused'],
    columns: [
      SYSTEM,
      integer('counter', 'data.counter', "position in the system's log"),
      ...SOFTWARE_VERSION,
      ORGANIZATION,
      text('member', 'data.by', 'calling member'),
      text('outcome', 'result.outcome', '`measured` or `refused-version`'),
      text('reason', 'data.reason', 'why the version was not allowed'),
      text('verdict', 'data.verdict', '`conforming`, `not-conforming` or `none`'),
      text('input_hash', 'data.inputHash', "hash of the raw data; salted if it is a program's"),
      text('finding_hash', 'data.findingHash', 'hash of the finding'),
      json('checks', 'result.finding.checks', 'the rules that were checked, with their outcomes'),
      json('amounts', 'result.finding.amounts', 'amounts of money'),
    ],
  }),
  measuring_values: eventTable({
    about: 'One row per value of a measurement.',
    events: ['measuring/measured'],
    items: 'result.finding.values',
    columns: [SYSTEM, ...QUANTITY],
  }),
}

export const SIGNED_MEASURING = {
  measuring_signatures: eventTable({
    about:
      'One row per measurement whose raw data an instrument signed. A result without a row here was only submitted by its operator.',
    added: 4,
    events: ['measuring/measured'],
    only: ['data.origin', 'instrument'],
    columns: [
      SYSTEM,
      text('instrument', 'data.signed.instrument', 'instrument id'),
      integer('key_number', 'data.signed.key', "instrument's key number"),
      integer('counter', 'data.signed.counter', 'counter that the instrument signed'),
      integer(
        'gap',
        'data.signed.gap',
        'counters that this result skips. Late results may fill them; see `fills_gap` in `measuring_result_details`',
      ),
    ],
  }),
}

export const PROGRAMS = {
  measuring_versions: eventTable({
    about:
      'One row per proposal, vote, approval and withdrawal of a software version. Each `vote` is one organization approving it, and `approved` follows the last one needed.',
    added: 5,
    events: ['measuring/proposed', 'measuring/vote', 'measuring/approved', 'measuring/withdrawn'],
    columns: [
      ...SOFTWARE_VERSION,
      text('change', 'shortName', 'event name without `measuring/`'),
      text('organization', 'data.organization', 'organization that proposed, voted or withdrew'),
      text('member', 'data.by', 'member who voted or withdrew'),
      text(
        'algorithm',
        'data.algorithm',
        'proposed algorithm: a built-in name, `code:NAME`, `program:wasi` or `program:js`',
      ),
      text('code_hash', 'data.codeHash', 'hash of the proposed or approved code'),
      text('parameters_hash', 'data.parametersHash', 'hash of its parameters, without device values'),
      text('source_hash', 'result.sourceHash', "SHA-256 of a proposed program's source archive"),
      text('certificate', 'data.certificate', 'approval certificate that the proposal cites'),
      text('reason', 'data.reason', 'reason for a withdrawal'),
    ],
  }),
  measuring_attestations: eventTable({
    about:
      "One row per replica that attested a program's result. The other replicas checked only the signatures. Requires measuring 1.2.0.",
    added: 5,
    events: ['measuring/measured'],
    items: 'data.attestation.attesters',
    columns: [
      SYSTEM,
      integer('view_id', 'data.attestation.view', 'view in which the replica voted'),
      integer('replica', 'item.replica', 'replica id'),
      text('organization', 'item.organization', 'organization that runs it'),
    ],
  }),
}

export const DEVICES = {
  measuring_profiles: eventTable({
    about:
      'One row per proposed program with a profile. Other programs keep the host of measuring 1.2.0. Requires measuring 1.3.0.',
    added: 6,
    events: ['measuring/proposed'],
    only: ['result.profile', 1],
    columns: [...SOFTWARE_VERSION, integer('profile', 'result.profile', 'profile under which the program runs')],
  }),
  measuring_device_parameters: eventTable({
    about: 'One row per device parameter that a proposed version declares.',
    added: 6,
    events: ['measuring/proposed'],
    items: 'result.deviceParameters',
    columns: [
      ...SOFTWARE_VERSION,
      DEVICE_PARAMETER,
      integer('minimum', 'item.minimum', 'lowest permitted value'),
      integer('maximum', 'item.maximum', 'highest permitted value'),
    ],
  }),
  measuring_calibrations: eventTable({
    about:
      'One row per device value that was set. It applies to all systems with this software and instrument, or only to this system if there is no instrument.',
    added: 6,
    events: ['measuring/calibrated'],
    items: 'data.changes',
    columns: [
      SYSTEM,
      integer('counter', 'data.counter', "position in the system's log"),
      ...SOFTWARE_VERSION,
      INSTRUMENT,
      integer('revision', 'data.revision', 'number of this calibration, from 1'),
      DEVICE_PARAMETER,
      integer('old_value', 'item.from', 'value before the change; null for the first one'),
      integer('new_value', 'item.to', 'value after it'),
      ORGANIZATION,
      text('member', 'data.by', 'calling member'),
      text('reason', 'data.reason', 'reason given by the caller'),
    ],
  }),
  measuring_result_details: eventTable({
    about:
      "One row per measurement. An instrument's missing results are the sum of `gap` in `measuring_signatures`, minus its rows with `fills_gap`.",
    added: 6,
    events: ['measuring/measured'],
    columns: [
      SYSTEM,
      text(
        'parameters_hash',
        'result.finding.parametersHash',
        "hash of the parameters with the device values. It differs from the version's if there are any",
      ),
      json('device_values', 'data.calibration.values', 'device values in force for this result, by name'),
      integer('revision', 'data.calibration.revision', 'number of the calibration that set them'),
      text('calibration_id', 'data.calibration.entry', 'its `transaction_id` in `measuring_calibrations`'),
      boolean(
        'independent',
        'data.attestation.independent',
        'whether a voter of neither the operator nor the manufacturer attested it; null if all replicas computed it, and before measuring 1.3.0',
      ),
      boolean(
        'fills_gap',
        'data.signed.fillsGap',
        'whether an earlier result skipped its counter; null for unsigned raw data, and before measuring 1.3.0',
      ),
    ],
  }),
}

export const INSTRUMENT_CHECKS = {
  measuring_calibration_counters: eventTable({
    about: 'One row per calibration, with the first signed raw data that it applies to.',
    added: 7,
    events: ['measuring/calibrated'],
    columns: [
      SYSTEM,
      INSTRUMENT,
      integer('revision', 'data.revision', 'number of this calibration, from 1'),
      integer(
        'from_counter',
        'data.fromCounter',
        "instrument's first counter with these values; null before measuring 1.4.0, where they apply to all later results",
      ),
    ],
  }),
  measuring_findings: eventTable({
    about:
      "One row per finding on the instrument that signed a result's raw data, as known at this height. The result's `verdict` covers only the calculation. Requires measuring 1.4.0.",
    added: 7,
    events: ['measuring/measured'],
    items: 'data.quality.findings',
    columns: [
      SYSTEM,
      text('instrument', 'data.signed.instrument', 'instrument id'),
      text('finding', 'item', '`verification-expired` or `weak-curve`'),
    ],
  }),
}

export const RETIREMENTS = {
  measuring_retired_parameters: eventTable({
    about:
      'One row per device parameter that a proposed version retires. Once approved, the version may ignore its stored values. Requires measuring 1.5.0.',
    added: 9,
    events: ['measuring/proposed'],
    items: 'result.retiredParameters',
    columns: [...SOFTWARE_VERSION, text('name', 'item', 'device parameter')],
  }),
}
