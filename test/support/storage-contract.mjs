// A contract module that makes the state as large as the transactions.
import { defineMethod, object, Type } from 'etalon/contracts'

const put = defineMethod({
  summary: 'Stores a value.',
  args: object({ value: Type.String({ maxLength: 16_000 }) }),
  roles: 'any',
  events: [],
  refusals: [],
  handler(ctx, { value }) {
    ctx.state.set(ctx.transaction, value)
    return null
  },
})

export default {
  name: 'storage',
  version: '1.0.0',
  summary: 'Stores values.',
  reads: [],
  events: {},
  refusals: {},
  methods: { put },
  queries: {},
}
