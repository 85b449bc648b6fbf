import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { CounterStream } from '../../../metrology/formats/frozen/records/record.ts'
import {
  defaultKey,
  type InstrumentKey,
  type InstrumentRecord,
  keyOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import { findingsOf, timesAfter } from '../../../metrology/rules/pki/record-quality.ts'
import { judgedTime } from '../../../metrology/rules/pki/record-verdict.ts'
import { NOTHING_BEFORE, sessionAfter } from '../../../metrology/rules/pki/session-quality.ts'
import { checkText } from '../../../metrology/rules/pki/signed-record.ts'
import { batchStatement } from '../../../metrology/rules/pki/statements.ts'
import { Hash, Time } from '../../engine/argument-types.ts'
import { type Ahead, defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Clock, Counter, Format, Instrument, KeyNumber, Message, Signature } from '../arguments.ts'
import { SIGNATURE_COST } from '../keys/measuring-key.ts'
import { demandActive, isParty, loadInstrument, loadKey, NOT_ACTIVE } from '../keys/new-key.ts'
import { instruments, recordChains } from '../records.ts'
import { examineRecord, signingKey } from '../tasks.ts'
import { type OpenSeries, seriesApart } from './series.ts'
import { qualityOf, quantityOf, readingsOf } from './verdicts.ts'

/**
 * Maximum number of records per anchored batch.
 * @limit records. Beyond the limit: `runtime/invalid-arguments`
 */
export const BATCH_RECORDS_MAX = 1_048_576

/**
 * Ahead-of-time hints for anchoring a record: the state keys that the call reads, and the public key that its signature
 * check will probably use.
 */
export const RECORD_AHEAD: Omit<Ahead<{ readonly instrument: string; readonly key?: number | undefined }>, 'task'> = {
  keys: ({ instrument }) => [`pki/${instruments.key(instrument)}`, `pki/${recordChains.key(instrument)}`],
  input({ state }, { instrument, key: wanted }) {
    const record = instruments.get(state, instrument)
    const key = record && keyOf(record, wanted ?? defaultKey(record))
    return key && signingKey(key)
  },
}

export const anchor = defineMethod({
  summary:
    'Anchors one signed record from an instrument. Counters must increase. Gaps are reported and replays are refused.',
  args: object({
    instrument: Instrument,
    key: Type.Optional(KeyNumber),
    format: Format,
    message: Message,
    signature: Type.Optional(Signature),
    counter: Type.Optional(Counter),
    timeMs: Type.Optional(Time),
    clock: Type.Optional(Clock),
  }),
  roles: 'any',
  cost: SIGNATURE_COST,
  ahead: { task: examineRecord, ...RECORD_AHEAD },
  events: ['pki/anchored'],
  refusals: [
    'pki/unknown-instrument',
    'pki/unknown-key',
    'pki/bad-record',
    'pki/counter-missing',
    'pki/wrong-usage',
    ...NOT_ACTIVE,
    'pki/not-operator',
    'pki/counter-replayed',
    'pki/bad-signature',
  ],
  handler(ctx, { key: wanted, instrument, format }) {
    const record = loadInstrument(ctx, instrument)
    const key = loadKey(ctx, record, wanted)
    const examined = ctx.run(examineRecord, signingKey(key))
    if (isProblem(examined)) return ctx.refuse('pki/bad-record', examined.problem)
    const { signed, cryptographic, messageHash } = examined
    const { counter, counterSigned, stream } = signed
    if (counter === undefined) return ctx.refuse('pki/counter-missing', `the format ${format} contains no counter`)
    const judgedMs = judgedTime(signed) ?? ctx.timeMs
    demandEntitled(ctx, record, key, judgedMs, counterSigned)
    const series = seriesApart(ctx.state, instrument, key.number)
    const last = series.counters[stream]
    if (last !== undefined && counter <= last.counter) {
      return ctx.refuse('pki/counter-replayed', `the last counter of key ${key.number} is ${last.counter}`)
    }
    if (cryptographic !== 'good') {
      return ctx.refuse(
        'pki/bad-signature',
        `the signature by key ${key.number} of ${instrument} in the format ${format} is ${cryptographic}`,
      )
    }
    const latestMs = ctx.timeMs + ctx.parameters.clockDriftMsMax
    const findings = findingsOf(signed, { curve: key.curve, serial: record.serial, last, latestMs })
    const gap = last === undefined ? 0 : counter - last.counter - 1
    const { organization } = ctx.caller
    const now = {
      counter,
      ...timesAfter(signed, last, latestMs),
      ...sessionAfter(signed.readings, last ?? NOTHING_BEFORE),
      height: ctx.height,
      timeMs: ctx.timeMs,
    }
    const facts = { counter, counterSigned, gap, key: key.number }
    const inInstrument = series.append(ctx, { ...series.counters, [stream]: now })
    ctx.emit('pki/anchored', { ...facts, format, instrument, messageHash, organization, findings, inInstrument })
    return {
      entry: ctx.transaction,
      ...facts,
      previous: last?.counter ?? null,
      cryptographic: { verdict: cryptographic },
      legal: { verdict: 'entitled', status: 'active', timeMs: judgedMs, knownAtHeight: ctx.height },
      quality: qualityOf(signed, findings),
      quantity: quantityOf(signed),
      readings: readingsOf(signed),
    }
  },
})

type Entitled = MethodContext<'pki/wrong-usage' | 'pki/not-operator' | (typeof NOT_ACTIVE)[number]>

/**
 * Refuses the call unless the key is a measuring key that was active at `judgedMs` and has not been revoked since. A
 * later revocation matters because whoever holds a stolen key can claim any time. If the counter is not signed, the
 * caller must also be the instrument's manufacturer or operator.
 */
export function demandEntitled(
  ctx: Entitled,
  record: InstrumentRecord,
  key: InstrumentKey,
  judgedMs: number,
  counterSigned: boolean,
): void {
  const { instrument } = record
  if (!key.usages.includes('measure')) {
    ctx.refuse('pki/wrong-usage', `key ${key.number} of ${instrument} has the usages ${key.usages.join(', ')}`)
  }
  if (statusAt(record, key.number, ctx.timeMs) === 'revoked') demandActive(ctx, record, key.number, ctx.timeMs)
  demandActive(ctx, record, key.number, judgedMs)
  if (!counterSigned && !isParty(record, ctx.caller.organization)) {
    ctx.refuse('pki/not-operator', `${record.operator} operates ${instrument}, and the counter is not signed`)
  }
}

/** The counter stream used by every format except OCMF. */
const OWN_STREAM: CounterStream = 'record'

const Stream = Type.Union([Type.Literal('record'), Type.Literal('ocmf-T'), Type.Literal('ocmf-F')])

export const anchorBatchIn = (openSeries: OpenSeries) =>
  defineMethod({
    summary: 'Anchors a batch of records signed with one key, using their RFC 6962 tree root and counter range.',
    args: object({
      instrument: Instrument,
      key: Type.Optional(KeyNumber),
      root: Hash,
      count: Type.Integer({ minimum: 1, maximum: BATCH_RECORDS_MAX }),
      firstCounter: Counter,
      lastCounter: Counter,
      stream: Type.Optional(Stream),
      signature: Type.Optional(Signature),
    }),
    roles: 'any',
    cost: SIGNATURE_COST,
    events: ['pki/batch-anchored'],
    refusals: [
      'pki/unknown-instrument',
      'pki/unknown-key',
      'pki/bad-batch',
      'pki/wrong-usage',
      ...NOT_ACTIVE,
      'pki/not-operator',
      'pki/counter-replayed',
      'pki/bad-signature',
    ],
    handler(ctx, { key: wanted, signature, stream = OWN_STREAM, ...batch }) {
      const { instrument, count, firstCounter, lastCounter } = batch
      const record = loadInstrument(ctx, instrument)
      const key = loadKey(ctx, record, wanted)
      const room = lastCounter - firstCounter + 1
      if (room < count)
        return ctx.refuse(
          'pki/bad-batch',
          `${count} records do not fit into the counters ${firstCounter} to ${lastCounter}`,
        )
      if (signature !== undefined && stream !== OWN_STREAM) {
        return ctx.refuse('pki/bad-batch', `a batch of the counter ${stream} cannot be signed`)
      }
      const counterSigned = signature !== undefined
      demandEntitled(ctx, record, key, ctx.timeMs, counterSigned)
      const series = openSeries(ctx.state, instrument, key.number)
      const last = series.counters[stream]
      if (last !== undefined && firstCounter <= last.counter) {
        return ctx.refuse('pki/counter-replayed', `the last counter of key ${key.number} is ${last.counter}`)
      }
      if (signature !== undefined) {
        const verdict = checkText(ctx.crypto, key, batchStatement(batch), signature)
        if (verdict !== 'good')
          return ctx.refuse('pki/bad-signature', `the signature over the batch by key ${key.number} is ${verdict}`)
      }
      const gap = last === undefined ? 0 : firstCounter - last.counter - 1
      // The contract does not see the batch's records, so times and registers keep their previous values.
      const known = last ?? { recordTimeMs: null, trustedTimeMs: null, ...NOTHING_BEFORE }
      const now = { ...known, counter: lastCounter, height: ctx.height, timeMs: ctx.timeMs }
      const facts = { ...batch, key: key.number, stream, counterSigned, gap, missing: room - count }
      const inInstrument = series.append(ctx, { ...series.counters, [stream]: now })
      ctx.emit('pki/batch-anchored', { ...facts, organization: ctx.caller.organization, inInstrument })
      return { entry: ctx.transaction, ...facts, previous: last?.counter ?? null }
    },
  })

export const anchorBatch = anchorBatchIn(seriesApart)
