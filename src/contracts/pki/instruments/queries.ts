import { defaultKey, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { Limit, PAGE_MAX } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery } from '../../engine/contract.ts'
import { hashText } from '../../engine/text.ts'
import { object, Type } from '../../engine/type.ts'
import { openSeries } from '../anchoring/series.ts'
import { Instrument, Serial } from '../arguments.ts'
import { instruments } from '../records.ts'
import type { Rules } from '../versions.ts'
import { loadInstrument } from './instrument.ts'
import { serials } from './serials.ts'

export const instrumentQuery = (rules: Rules) =>
  defineQuery({
    summary: 'An instrument with its history and its keys, their status and last counters.',
    args: object({ instrument: Instrument }),
    refusals: ['pki/unknown-instrument'],
    handler(ctx, { instrument }) {
      const record = loadInstrument(ctx, instrument)
      // The status ignores expiry, so callers must check `validUntilMs` themselves.
      const keys = record.keys.map((key) => ({
        ...key,
        status: standingOf(record, key.number),
        counters: openSeries(ctx.state, rules, instrument, key.number).counters,
      }))
      const key = keys[defaultKey(record) - 1]
      const lastCounter = key?.counters.record?.counter ?? null
      return { ...record, keys, status: key?.status ?? 'unknown', key: key?.number ?? null, lastCounter }
    },
  })

function rowOf(record: InstrumentRecord) {
  const { instrument, type, organization, operator, keys } = record
  return { instrument, type, organization, operator, keys: keys.length, status: standingOf(record, defaultKey(record)) }
}

export const instrumentList = defineQuery({
  summary: 'Instruments sorted by id, with their status. `after` is the last id of the previous page.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(Instrument) }),
  refusals: [],
  handler: async (ctx, page) => (await instruments.list(ctx, page)).map(rowOf),
})

export const bySerial = defineQuery({
  summary: 'Instruments with exactly this serial number, in the format of the `instruments` query.',
  args: object({ serial: Serial, limit: Type.Optional(Limit), after: Type.Optional(Instrument) }),
  refusals: [],
  async handler(ctx, { serial, ...page }) {
    const ids = await serials.list(ctx, { ...page, within: hashText(ctx.crypto, serial) })
    return ids.map((id) => rowOf(instruments.expect(ctx.state, id)))
  },
})

/**
 * Maximum total length of the records in one response, in characters. It leaves room for brackets and commas within the
 * result size limit.
 */
const RECORDS_LENGTH_MAX = 65_000

export const lookUp = defineQuery({
  summary:
    'The records of several instruments in the given order, with null for unregistered ones. The list stops at the first record that does not fit in the response.',
  args: object({ instruments: Type.Array(Instrument, { minItems: 1, maxItems: PAGE_MAX }) }),
  refusals: [],
  handler(ctx, { instruments: ids }) {
    const records: (InstrumentRecord | null)[] = []
    let length = 0
    for (const id of ids) {
      const record = instruments.get(ctx.state, id) ?? null
      length += encodeCanonical(record).length
      if (length > RECORDS_LENGTH_MAX) break
      records.push(record)
    }
    return records
  },
})

export const directory = defineQuery({
  summary:
    'Instrument records after the id `after`, in ascending order, as many as fit in one response. An empty list marks the end.',
  args: object({ after: Type.Optional(Instrument) }),
  refusals: [],
  async handler(ctx, page) {
    let length = 0
    return (await instruments.list(ctx, page)).filter((record) => {
      length += encodeCanonical(record).length
      return length <= RECORDS_LENGTH_MAX
    })
  },
})
