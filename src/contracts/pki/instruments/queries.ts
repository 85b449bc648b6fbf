import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { parsePublicKey } from '../../../metrology/formats/frozen/public-key.ts'
import {
  defaultKey,
  type InstrumentKey,
  type InstrumentRecord,
  NOW_KNOWN,
  standingOf,
  statusAt as statusOf,
} from '../../../metrology/rules/pki/key-status.ts'
import { findingsOf } from '../../../metrology/rules/pki/record-quality.ts'
import { judgeRecord } from '../../../metrology/rules/pki/record-verdict.ts'
import type { RecordInput } from '../../../metrology/rules/pki/signed-record.ts'
import { HeightArgument, Limit, Time } from '../../engine/argument-types.ts'
import { defineQuery, type QueryContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { type OpenSeries, seriesApart } from '../anchoring/series.ts'
import { qualityOf, quantityOf, readingsOf } from '../anchoring/verdicts.ts'
import {
  Approval,
  Clock,
  Counter,
  Curve,
  Format,
  Instrument,
  Key,
  KeyNumber,
  Message,
  Signature,
} from '../arguments.ts'
import { approvals, instruments, keyOwners, lastCounters } from '../records.ts'

type Refusing = Pick<QueryContext<'pki/unknown-key'>, 'refuse'>

export function pick(ctx: Refusing, record: InstrumentRecord, number = defaultKey(record)): InstrumentKey {
  const key = record.keys[number - 1]
  return key ?? ctx.refuse('pki/unknown-key', `${record.instrument} has ${record.keys.length} keys`)
}

/**
 * Returns an instrument's keys with their status and counters. The status ignores expiry, so callers must check
 * `validUntilMs` themselves.
 */
function keysOf(ctx: Pick<QueryContext, 'state'>, record: InstrumentRecord, openSeries: OpenSeries) {
  return record.keys.map((key) => ({
    ...key,
    status: standingOf(record, key.number),
    counters: openSeries(ctx.state, record.instrument, key.number).counters,
  }))
}

export function counterQuality(counter: number | undefined, last: number | undefined): string {
  if (counter === undefined) return 'not-stated'
  if (last === undefined || counter === last + 1) return 'next'
  return counter > last ? 'gap' : 'not-new'
}

export const instrumentIn = (openSeries: OpenSeries) =>
  defineQuery({
    summary: 'An instrument with its history and its keys, their status and last counters.',
    args: object({ instrument: Instrument }),
    refusals: ['pki/unknown-instrument'],
    handler(ctx, { instrument: id }) {
      const record = instruments.need(ctx, id, 'pki/unknown-instrument')
      const keys = keysOf(ctx, record, openSeries)
      const key = keys[defaultKey(record) - 1]
      const lastCounter = key?.counters.record?.counter ?? null
      return { ...record, keys, status: key?.status ?? 'unknown', key: key?.number ?? null, lastCounter }
    },
  })

export const queries = {
  instrument: instrumentIn(seriesApart),

  instruments: defineQuery({
    summary: 'Instruments sorted by id, with their status. `after` is the last id of the previous page.',
    args: object({ limit: Type.Optional(Limit), after: Type.Optional(Instrument) }),
    refusals: [],
    async handler(ctx, page) {
      return (await instruments.list(ctx, page)).map((value) => ({
        instrument: value.instrument,
        type: value.type,
        organization: value.organization,
        operator: value.operator,
        keys: value.keys.length,
        status: standingOf(value, defaultKey(value)),
      }))
    },
  }),

  keyOwner: defineQuery({
    summary: 'The instrument that owns a public key, given in any supported form.',
    args: object({ publicKey: Key, curve: Type.Optional(Curve) }),
    refusals: ['pki/bad-key', 'pki/unknown-key'],
    handler(ctx, { publicKey, curve }) {
      const key = parsePublicKey(publicKey, curve)
      if (isProblem(key)) return ctx.refuse('pki/bad-key', key.problem)
      const owner = key.curve === 'rsa' ? undefined : keyOwners.get(ctx.state, [key.curve, key.compressed])
      const record = owner === undefined ? undefined : instruments.get(ctx.state, owner)
      const number = record?.keys.find((it) => it.key === key.key)?.number
      if (record === undefined || number === undefined)
        return ctx.refuse('pki/unknown-key', 'no instrument has this key')
      return { instrument: record.instrument, key: number, curve: key.curve, status: standingOf(record, number) }
    },
  }),

  typeApproval: defineQuery({
    summary: 'A type approval.',
    args: object({ approval: Approval }),
    refusals: ['pki/unknown-approval'],
    handler(ctx, { approval }) {
      return approvals.need(ctx, approval, 'pki/unknown-approval')
    },
  }),

  statusAt: defineQuery({
    summary: 'Whether a key was entitled to sign at a given time, as known now or at a given height.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      timeMs: Time,
      knownAtHeight: Type.Optional(HeightArgument),
    }),
    refusals: ['pki/unknown-instrument', 'pki/unknown-key'],
    handler(ctx, { instrument: id, key: wanted, timeMs, knownAtHeight = NOW_KNOWN }) {
      const record = instruments.need(ctx, id, 'pki/unknown-instrument')
      const { number, usages } = pick(ctx, record, wanted)
      const status = statusOf(record, number, timeMs, knownAtHeight)
      return { instrument: id, key: number, usages, timeMs, status, entitled: status === 'active' }
    },
  }),

  /**
   * Returns three separate verdicts, because a signature can be valid even though its key was not entitled to sign, and
   * a record can pass both checks and still be a replay.
   */
  verify: defineQuery({
    summary: 'Verifies a signed record. Returns separate cryptographic, legal and quality verdicts.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      message: Message,
      signature: Type.Optional(Signature),
      format: Type.Optional(Format),
      counter: Type.Optional(Counter),
      timeMs: Type.Optional(Time),
      clock: Type.Optional(Clock),
      knownAtHeight: Type.Optional(HeightArgument),
    }),
    refusals: ['pki/unknown-instrument', 'pki/unknown-key', 'pki/counter-missing', 'pki/bad-record'],
    handler(ctx, { key: wanted, knownAtHeight = NOW_KNOWN, format = 'fabpki', timeMs, ...given }) {
      const record = instruments.need(ctx, given.instrument, 'pki/unknown-instrument')
      if (format.startsWith('etalon') && given.counter === undefined) {
        return ctx.refuse('pki/counter-missing', `the format ${format} signs the counter`)
      }
      // Only `etalon-2` signs `timeMs`. For other formats it is just the time at which to judge the key.
      const input: RecordInput = { ...given, format, ...(format === 'etalon-2' ? { timeMs } : {}) }
      if (wanted !== undefined) pick(ctx, record, wanted)
      const judged = judgeRecord(ctx.crypto, record, input, { number: wanted, timeMs, knownAtHeight })
      if (isProblem(judged)) return ctx.refuse('pki/bad-record', judged.problem)
      const { key, signed, cryptographic, legal } = judged
      const last = lastCounters.get(ctx.state, [record.instrument, key.number])?.[signed.stream]
      const findings = findingsOf(signed, { curve: key.curve, serial: record.serial, last, latestMs: undefined })
      return {
        instrument: record.instrument,
        key: key.number,
        cryptographic: { verdict: cryptographic },
        legal: { ...legal },
        quality: {
          ...qualityOf(signed, findings),
          time: signed.timeMs !== undefined ? 'signed' : timeMs === undefined ? 'not-stated' : 'stated-not-signed',
          counter: counterQuality(signed.counter, last?.counter),
          counterSigned: signed.counterSigned,
          lastCounter: last?.counter ?? null,
        },
        quantity: quantityOf(signed),
        readings: readingsOf(signed),
      }
    },
  }),
}
