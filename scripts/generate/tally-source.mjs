// A small contract for the interface snapshots and the stored files.

/**
 * Returns the source of a counter whose initial state is 10.
 * @param {string} version
 */
export const tallySource = (version) => `import { Count, cell, defineContract } from 'etalon/contracts'

const count = cell('count', 0)

export default defineContract({
  name: 'tally',
  version: '${version}',
  genesis: () => [{ key: count.key, value: 10 }],
  methods: {
    add: {
      args: { by: Count },
      handler(ctx, { by }) {
        count.set(ctx.state, count.get(ctx.state) + by)
        return { count: count.get(ctx.state), version: '${version}' }
      },
    },
  },
  queries: { count: { handler: (ctx) => count.get(ctx.state) } },
})
`
