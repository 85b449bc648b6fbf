import { type Contract, defineMethod } from '../../contracts/engine/contract.ts'
import { object, Type } from '../../contracts/engine/type.ts'
import { LIMITS } from '../../protocol/types/index.ts'

/** A contract that does nothing, so that a benchmark measures only the ordering. Only benchmark networks load it. */
export default {
  name: 'ordering',
  version: '1.0.0',
  summary: 'Accepts any payload, and does nothing with it.',
  reads: [],
  events: {},
  refusals: {},
  methods: {
    order: defineMethod({
      summary: 'Does nothing.',
      args: object({ payload: Type.String({ maxLength: LIMITS.argsBytesMax }) }),
      roles: 'any',
      events: [],
      refusals: [],
      handler: () => null,
    }),
  },
  queries: {},
} satisfies Contract
