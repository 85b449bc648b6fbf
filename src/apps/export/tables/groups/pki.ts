import { boolean, decimal, eventTable, INSTRUMENT, integer, json, ORGANIZATION, text, time } from '../columns.ts'

/** The tables of instruments, their keys and their signed records. */

const SIGNING_KEY = integer('key_number', 'data.key', "instrument's key number")
const COUNTER_SIGNED = boolean('counter_signed', 'data.counterSigned', 'whether the instrument signed the counter')
const GAP = integer('gap', 'data.gap', 'counters skipped since the previous record or batch')
const ROOT = text('root', 'data.root', 'Merkle root of the records')
const RECORDS = integer('records', 'data.count', 'number of records')

export const PKI = {
  instruments: eventTable({
    about: 'One row per instrument with keys. The others are in `instrument_register`.',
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
      "One row per change to an instrument's keys or seals. `rotated` activates a new key and ends the use of the one it replaces. A rejection and its end appear as [derived](../explanation/contracts/register.md#instruments-with-keys) `seal-broken` and `seal-renewed` rows.",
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
        'when the change takes effect. It can precede its block',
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

export const LEGAL_LIFE = {
  instrument_life: eventTable({
    about:
      'One row per verification period, transfer and correction, and two per exchange. Requires pki 2.2.0. Inspections and repairs of instruments with keys add [derived](../explanation/contracts/register.md#instruments-with-keys) periods.',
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

export const APPROVALS = {
  instrument_approvals: eventTable({
    about:
      'One row per instrument that names a type approval. An instrument registered before pki 2.3.0 appears here from its next row in `instrument_history` or `instrument_life`; anchoring records does not add it. `etalon meter list --approval` lists all.',
    added: 8,
    events: ['pki/approval-linked'],
    columns: [INSTRUMENT, text('approval', 'data.approval', 'id of the type approval')],
  }),
}
