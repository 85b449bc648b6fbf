import {
  boolean,
  decimal,
  EVENT_KEY,
  eventTable,
  integer,
  json,
  OF_BLOCK,
  OF_EVENT,
  OF_TRANSACTION,
  type Table,
  text,
  time,
} from './columns.js'
import { STATIONS } from './stations.js'

export type { ColumnType } from './cells.js'
export type { Column, Table } from './columns.js'

/** The tables of the ledger. docs/reference/tables.md is generated from this file. */

/** Grows with every change of the rows that a block gives. Tables and columns are only added. */
export const SCHEMA_VERSION: number = 6

const INSTRUMENT = text('instrument', 'data.instrument', 'instrument id')
const ORGANIZATION = text('organization', 'data.organization', "caller's organization")
const SIGNING_KEY = integer('key_number', 'data.key', "instrument's key number")
const COUNTER_SIGNED = boolean('counter_signed', 'data.counterSigned', 'whether the instrument signed the counter')
const GAP = integer('gap', 'data.gap', 'counters skipped since the previous record or batch')
const ROOT = text('root', 'data.root', 'Merkle root of the records')
const RECORDS = integer('records', 'data.count', 'number of records')
const DISPENSER = text('dispenser', 'data.dispenser', 'dispenser id')
const SYSTEM = text('measuring_system', 'data.system', 'measuring system id')
const DEVICE_PARAMETER = text('name', 'item.name', 'device parameter')
const CATEGORY = text('category', 'data.category', 'entry category')
const SUBJECT = text('subject', 'data.subject', 'entry subject')

const SOFTWARE_VERSION = [
  text('software', 'data.software', 'software name'),
  text('version', 'data.version', 'its version'),
]

const QUANTITY = [
  text('name', 'item.name', 'quantity name'),
  ...decimal('value', 'item.value', 'its value'),
  text('unit', 'item.unit', 'unit in the D-SI'),
  ...decimal('uncertainty', 'item.uncertainty', 'expanded uncertainty, in the same unit'),
  ...decimal('coverage_factor', 'item.coverageFactor', 'coverage factor k'),
]

const CHAIN = {
  blocks: {
    about: 'One row per block.',
    key: ['height'],
    columns: [
      ...OF_BLOCK,
      text('hash', 'hash', 'header hash'),
      text('previous_hash', 'header.previous', 'hash of the previous header'),
      text('state_root', 'header.stateRoot', 'state root after the block'),
      integer('transactions', 'header.transactions', 'number of transactions'),
    ],
  },
  transactions: {
    about: 'One row per executed transaction, from its receipt. A receipt has neither the caller nor the arguments.',
    key: ['height', 'transaction_index'],
    columns: [
      ...OF_TRANSACTION,
      text('status', 'transaction.status', '`done` or `refused`'),
      text('code', 'transaction.code', 'refusal code; empty if done'),
      text('detail', 'transaction.detail', 'refusal detail; empty if done'),
      json('result', 'result', "the method's result"),
    ],
  },
  events: {
    about: 'One row per event from any contract, including custom contracts.',
    key: EVENT_KEY,
    columns: [...OF_EVENT, text('name', 'name', 'such as `pki/anchored`'), json('data', 'data', 'event data')],
  },
} satisfies Record<string, Table>

const PKI = {
  instruments: eventTable({
    about: 'One row per registered instrument. Its status follows from `instrument_history`.',
    events: ['pki/proposed'],
    only: ['data.number', 1],
    columns: [
      INSTRUMENT,
      text('instrument_type', 'data.type', 'instrument type'),
      text('manufacturer', 'data.organization', 'organization that registered it'),
      text('operator', 'data.operator', 'original operator; see `instrument_life` for transfers'),
    ],
  }),
  instrument_history: eventTable({
    about:
      "One row per change to an instrument's keys or seals. `rotated` activates a new key and ends the use of the one it replaces.",
    events: [
      'pki/proposed',
      'pki/endorsed',
      'pki/activated',
      'pki/rotated',
      'pki/suspended',
      'pki/resumed',
      'pki/revoked',
      'pki/retired',
      'pki/seal-broken',
      'pki/seal-renewed',
    ],
    columns: [
      INSTRUMENT,
      text('change', 'shortName', 'event name without `pki/`'),
      integer('key_number', 'data.number', 'key number; null if the change applies to the whole instrument'),
      time(
        'effective_time',
        ['data.invalidSinceMs', 'data.sinceMs', 'header.timeMs'],
        'when the change takes effect. For a revocation, suspension, broken seal or retirement by exchange, this can precede its block',
      ),
      ORGANIZATION,
      text('member', 'data.by', 'calling member'),
      text('reason', 'data.reason', 'reason given by the caller'),
      text('public_key', 'data.key', 'a new key, in hexadecimal'),
      text('curve', 'data.curve', 'curve of a new key'),
      integer('replaces', 'data.replaces', 'number of the key that a rotation replaces'),
      json('seals', 'data.seals', 'the broken or the new seals'),
    ],
  }),
  readings: eventTable({
    about:
      'One row per individually anchored record. For a record with several readings, such as OCMF, the receipt has the first and last. Records in batches are not on the ledger, but [a gateway can add its own](../how-to/query-with-sql.md#add-the-records-of-a-gateway).',
    events: ['pki/anchored'],
    columns: [
      INSTRUMENT,
      SIGNING_KEY,
      integer('counter', 'data.counter', 'record counter'),
      COUNTER_SIGNED,
      GAP,
      text('format', 'data.format', 'record format'),
      text('message_hash', 'data.messageHash', 'SHA-256 of the message'),
      ORGANIZATION,
      time('signed_time', 'result.quality.timeMs', 'measurement time in the record; null if none is signed'),
      text('clock', 'result.quality.clock', "instrument's clock status"),
      time(
        'judged_time',
        'result.legal.timeMs',
        "time at which the key's status was evaluated: the stated time, or the block time",
      ),
      text(
        'legal_verdict',
        'result.legal.verdict',
        '`entitled` or `undecided`, as known at this height. A later revocation can overturn it',
      ),
      json('findings', 'data.findings', "array of findings on the record's quality"),
      ...decimal('value', ['result.quantity.value', 'result.readings.last.value'], 'the quantity, or the last reading'),
      text('unit', ['result.quantity.unit', 'result.readings.last.unit'], 'its unit in the D-SI'),
      text('obis', ['result.quantity.obis', 'result.readings.last.obis'], 'its OBIS code'),
      ...decimal('uncertainty', 'result.quantity.uncertainty', 'its expanded uncertainty'),
      integer('reading_count', 'result.readings.count', 'readings in the record; 0 in formats without readings'),
      time('start_time', 'result.readings.first.timeMs', 'time of the first reading'),
      ...decimal('start_value', 'result.readings.first.value', 'the first reading'),
      text('start_unit', 'result.readings.first.unit', 'its unit'),
      text('start_obis', 'result.readings.first.obis', 'its OBIS code'),
    ],
  }),
  instrument_batches: eventTable({
    about: 'One row per batch of records from one instrument.',
    events: ['pki/batch-anchored'],
    columns: [
      INSTRUMENT,
      SIGNING_KEY,
      ROOT,
      RECORDS,
      text('stream', 'data.stream', "which of the instrument's counters the records use"),
      integer('first_counter', 'data.firstCounter', 'counter of the first record'),
      integer('last_counter', 'data.lastCounter', 'counter of the last record'),
      COUNTER_SIGNED,
      GAP,
      integer('missing', 'data.missing', 'counters within the range that have no record'),
      ORGANIZATION,
    ],
  }),
  fleet_batches: eventTable({
    about: 'One row per batch of records from any instruments.',
    events: ['pki/records-anchored'],
    columns: [ROOT, RECORDS, ORGANIZATION],
  }),
}

const FUEL = {
  refuels: eventTable({
    about: 'One row per refuel that a vehicle revealed.',
    events: ['fuel/refuelled'],
    columns: [
      DISPENSER,
      text('vehicle', 'data.vehicle', 'vehicle pseudonym'),
      text('commitment', 'data.commitment', "vehicle's commitment to its reading"),
      integer('declared_microlitre', 'data.declaredMicrolitre', 'volume that the station declared'),
      integer('measured_microlitre', 'data.volumeMicrolitre', 'volume that the vehicle measured'),
      integer('log_ratio_ppm', 'data.logRatioPpm', 'natural logarithm of measured to declared volume'),
      text('counting', 'data.counting', '`counted`, or why analyses leave the refuel out'),
    ],
  }),
  verdicts: eventTable({
    about:
      'One row per dispenser verdict changed by an analysis. A dispenser starts as `inconclusive`, and returns to that after each row in `inspections`.',
    events: ['fuel/verdict-changed'],
    items: 'data.changes',
    columns: [
      text('region', 'data.region', 'region id'),
      text('dispenser', 'item.dispenser', 'dispenser id'),
      text('previous_verdict', 'item.from', 'verdict before the analysis'),
      text('verdict', 'item.to', 'verdict after it'),
    ],
  }),
  inspections: eventTable({
    about: 'One row per inspection of a dispenser.',
    events: ['fuel/inspected'],
    columns: [
      DISPENSER,
      ORGANIZATION,
      integer('error_ppm', 'data.errorPpm', 'error that the inspector measured'),
      integer('uncertainty_ppm', 'data.uncertaintyPpm', 'its uncertainty'),
      boolean('passed', 'data.passed', 'whether the error is within the limits'),
      text('outcome', 'data.outcome', '`passed` or `failed`; for a suspect, `cleared` or `confirmed`'),
      time('valid_until', 'data.untilMs', 'time until which analyses rely on the inspection'),
    ],
  }),
}

const MEASURING = {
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

const LOGBOOK = {
  logbook_entries: eventTable({
    about: 'One row per entry. The payload is in the transaction, and not in its receipt.',
    events: ['logbook/appended', 'logbook/recorded'],
    columns: [
      CATEGORY,
      SUBJECT,
      ORGANIZATION,
      text('member', 'data.member', 'calling member'),
      text('payload_hash', 'data.payloadHash', 'SHA-256 of the payload'),
      json('refers_to', 'data.references', 'array of references'),
    ],
  }),
  logbook_quantities: eventTable({
    about: 'One row per quantity of an entry.',
    events: ['logbook/recorded'],
    items: 'data.quantities',
    columns: [CATEGORY, SUBJECT, ...QUANTITY],
  }),
  certificates: eventTable({
    about:
      'One row per change to a digital calibration certificate. A certificate is identified by its issuer and identifier.',
    events: ['logbook/dcc-registered', 'logbook/dcc-superseded', 'logbook/dcc-revoked'],
    columns: [
      text('issuer', ['data.issuer', 'data.organization'], 'organization that registered the certificate'),
      text('identifier', 'data.identifier', 'its identifier'),
      text('change', 'shortName', 'event name without `logbook/`'),
      text('file_hash', 'data.hash', 'SHA-256 of a registered file'),
      text('supersedes', 'data.supersedes', 'identifier of the certificate that a registered one supersedes'),
      text('superseded_by', 'data.by', 'identifier of the successor of a superseded one'),
      ORGANIZATION,
      text('member', 'data.member', 'calling member'),
      text('reason', 'data.reason', 'reason for a revocation'),
    ],
  }),
}

const LEGAL_LIFE = {
  instrument_life: eventTable({
    about: 'One row per verification period, transfer and correction, and two per exchange. Requires pki 2.2.0.',
    added: 2,
    events: ['pki/verified', 'pki/transferred', 'pki/exchanged', 'pki/installed', 'pki/corrected'],
    columns: [
      INSTRUMENT,
      text('change', 'shortName', 'event name without `pki/`'),
      time('effective_time', ['data.sinceMs', 'header.timeMs'], 'when the change takes effect'),
      ORGANIZATION,
      text('member', 'data.by', 'calling member'),
      text('reason', 'data.reason', 'reason given by the caller'),
      time('verified_until', 'data.untilMs', 'end of a verification period (exclusive)'),
      text('operator', 'data.to', 'operator after a transfer'),
      text('previous_operator', 'data.from', 'operator before it'),
      text('successor', 'data.successor', 'instrument that replaced an exchanged one'),
      text('predecessor', 'data.predecessor', 'instrument that an installed one replaced'),
      text('serial', 'data.serial', 'serial number after a correction'),
      text('previous_serial', 'data.previousSerial', 'serial number before it'),
      integer('key_number', 'data.number', 'number of the key whose endorsement was corrected'),
      time('previous_time', 'data.previousSinceMs', 'time that the endorsement stated before'),
      time('active_since', 'data.activeSinceMs', 'time since which the key now counts as active, if it is'),
    ],
  }),
  instrument_serials: eventTable({
    about:
      "One row per serial number. An instrument's newest row applies. Instruments registered before pki 2.2.0 appear here once they have a row in `instrument_life`.",
    added: 2,
    events: ['pki/serial-listed'],
    columns: [INSTRUMENT, text('serial', 'data.serial', 'serial number')],
  }),
}

const SIGNED_MEASURING = {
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

const PROGRAMS = {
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

const DEVICES = {
  measuring_profiles: eventTable({
    about:
      'One row per proposed program with a profile. Other programs keep the host of release 0.6.0. Requires measuring 1.3.0.',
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

const ALL = {
  ...CHAIN,
  ...PKI,
  ...FUEL,
  ...MEASURING,
  ...LOGBOOK,
  ...LEGAL_LIFE,
  ...STATIONS,
  ...SIGNED_MEASURING,
  ...PROGRAMS,
  ...DEVICES,
}

export type TableName = keyof typeof ALL

export const TABLES: Readonly<Record<TableName, Table>> = ALL

export const TABLE_NAMES = Object.keys(ALL) as readonly TableName[]

/** Returns the tables that a folder or a database of this schema version lacks. */
export const tablesAfter = (version: number): readonly TableName[] =>
  TABLE_NAMES.filter((name) => (TABLES[name].added ?? 1) > version)

/** The tables for which an earlier release may have left out rows. They are filled from `events` and `transactions`. */
export const LATER_TABLES: readonly TableName[] = tablesAfter(1)

/** The events that give rows in those tables. */
export const LATER_EVENTS: readonly string[] = LATER_TABLES.flatMap((name) => TABLES[name].events ?? [])
