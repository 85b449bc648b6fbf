import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { PAGE_MAX } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument } from '../arguments.ts'
import { instruments } from '../records.ts'

/**
 * Maximum total length of the records in one response, in characters. It leaves room for brackets and commas within the
 * result size limit.
 */
export const ANSWER_LENGTH_MAX = 65_000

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
      if (length > ANSWER_LENGTH_MAX) break
      records.push(record)
    }
    return records
  },
})
