import type { CounterStream } from '../../../metrology/formats/frozen/records/record.ts'
import { NOTHING_BEFORE } from '../../../metrology/rules/pki/session-quality.ts'
import { checkText } from '../../../metrology/rules/pki/signed-record.ts'
import { batchStatement } from '../../../metrology/rules/pki/statements.ts'
import { Hash } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { BATCH_RECORDS_MAX, Counter, Instrument, KeyNumber, Signature } from '../arguments.ts'
import { loadInstrument, loadKey, NOT_ACTIVE } from '../instruments/instrument.ts'
import { SIGNATURE_COST } from '../keys/measuring-key.ts'
import type { Rules } from '../versions.ts'
import { demandEntitled } from './entitlement.ts'
import { openSeries } from './series.ts'

/** The counter stream used by every format except OCMF. */
const OWN_STREAM: CounterStream = 'record'

const Stream = Type.Union([Type.Literal('record'), Type.Literal('ocmf-T'), Type.Literal('ocmf-F')])

export const anchorBatch = (rules: Rules) =>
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
      const series = openSeries(ctx.state, rules, instrument, key.number)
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
      const inInstrument = series.append(ctx, 'batch', { ...series.counters, [stream]: now })
      ctx.emit('pki/batch-anchored', { ...facts, organization: ctx.caller.organization, inInstrument })
      return { entry: ctx.transaction, ...facts, previous: last?.counter ?? null }
    },
  })
