import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument } from '../arguments.ts'
import { instruments } from '../records.ts'
import { ANSWER_LENGTH_MAX } from './look-up.ts'

export const directory = defineQuery({
  summary:
    'Instrument records after the id `after`, in ascending order, as many as fit in one response. An empty list marks the end.',
  args: object({ after: Type.Optional(Instrument) }),
  refusals: [],
  async handler(ctx, page) {
    let length = 0
    return (await instruments.list(ctx, page)).filter((record) => {
      length += encodeCanonical(record).length
      return length <= ANSWER_LENGTH_MAX
    })
  },
})
