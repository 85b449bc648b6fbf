// A module for the config of a replica: the next version of a built-in contract.
import { BUILT_IN_CONTRACTS, defineMethod, nextVersion, object } from 'etalon/contracts'

const logbook = BUILT_IN_CONTRACTS.findLast(({ name }) => name === 'logbook')

const stamp = defineMethod({
  summary: 'Returns the height of its block.',
  args: object({}),
  roles: 'any',
  cost: 5,
  events: [],
  refusals: [],
  handler: (ctx) => ({ height: ctx.height, code: ctx.producer().code }),
})

export default nextVersion(logbook, { version: '99.0.0', methods: { stamp } })
