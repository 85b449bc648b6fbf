import { defineContract, type MethodContext, Name, Type, table } from 'etalon/contracts'
import { weightRegistry } from './contract.js'
import { weights } from './records.js'

/** Version 1.1.0 lists weights by their owners. The weights of 1.0.0 are not in this table until they are migrated. */
const owned = table<string, [owner: string, id: string]>('owned')

/** Doing this twice is harmless, so a migration can be interrupted and repeated. */
function addToOwner(ctx: MethodContext, id: string): void {
  const { owner } = weights.need(ctx, id, 'weights/unknown')
  owned.set(ctx.state, [owner, id], id)
}

const { register } = weightRegistry.methods

export const weightRegistry11 = defineContract({
  ...weightRegistry,
  version: '1.1.0',
  follows: weightRegistry.version,
  methods: {
    ...weightRegistry.methods,
    register: {
      ...register,
      handler(ctx, args) {
        const result = register.handler(ctx, args)
        addToOwner(ctx, args.id)
        return result
      },
    },
    migrate: {
      summary: 'Adds weights that version 1.0.0 registered to the lists of their owners.',
      args: { ids: Type.Array(Name, { maxItems: 100 }) },
      // Deployed code gets 10,000 fuel per unit. A page of the largest records needs a little over half of this.
      cost: 200,
      handler(ctx, { ids }) {
        for (const id of ids) addToOwner(ctx, id)
      },
    },
  },
  queries: {
    ...weightRegistry.queries,
    ownedBy: {
      summary: 'The ids of the weights of one owner.',
      args: { owner: Name, after: Type.Optional(Name) },
      handler: (ctx, { owner, after }) => owned.list(ctx, { within: owner, after }),
    },
  },
})

export default [weightRegistry, weightRegistry11]
