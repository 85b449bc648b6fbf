import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { unlessDamaged } from '../../base/damage.ts'
import { PAGE_BLOCKS_MAX, PAGE_LENGTH_MAX } from '../../protocol/codec/block-page.ts'
import { type ProvenBlock, provenBlockDocument } from '../../protocol/codec/proven-block.ts'
import { type Height, hasHeight, nextHeight } from '../../protocol/types/index.ts'
import { loadFinalBlock } from '../../replica/index.ts'
import { atLeast, MinHeight, type MinHeightQuery, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { ReadWork } from './read-work.ts'
import { clientHas, markUnchanging } from './unchanged.ts'

const PageQuery = Type.Object({
  ...MinHeight.properties,
  following: Type.Optional(
    Type.String({
      pattern: '^[0-9]{1,2}$',
      description: `also return up to this many of the next final blocks, 0 to ${PAGE_BLOCKS_MAX - 1}`,
    }),
  ),
})

/** Registers the route for blocks with all their receipts, which every reader of a range of blocks uses. */
export function blockPageRoute(app: FastifyInstance, modules: RouteModules): void {
  const { context, ledger } = modules
  app.get<{ Params: { height: string }; Querystring: MinHeightQuery & { readonly following?: string } }>(
    '/v1/blocks/:height/receipts',
    {
      schema: {
        summary: 'Returns a final block with all its receipts, their events, and a proof',
        params: Type.Object({ height: Type.String({ pattern: '^[0-9]{1,15}$', description: 'block height' }) }),
        querystring: PageQuery,
      },
    },
    async (request, reply) => {
      await atLeast(modules, request.query)
      const height = Number(request.params.height)
      refusePruned(modules, height)
      const block = loadFinalBlock(ledger, context.sha256, height)
      if (block === undefined) throw new ProblemError('block/unknown', `no final block at height ${height}`)
      if (request.query.following === undefined) {
        markUnchanging(reply, block.sealed.hash)
        if (clientHas(request, block.sealed.hash)) return reply.code(304).send()
        return provenBlockDocument(context.networkId, block)
      }
      const first = JSON.stringify(provenBlockDocument(context.networkId, block))
      const following: string[] = []
      const work = new ReadWork(request, modules.nextTurn)
      const count = Number(request.query.following)
      let { length } = first
      while (following.length < count && length < PAGE_LENGTH_MAX) {
        const next = intactBlock(modules, height + following.length + 1)
        if (next === undefined) break
        const text = JSON.stringify(provenBlockDocument(context.networkId, next))
        following.push(text)
        length += text.length
        work.add(next.receipts)
        if (!(await work.mayContinue())) break
      }
      // The blocks were serialized one by one to measure them, so the page is joined from their texts.
      return reply.type('application/json').send(`${first.slice(0, -1)},"following":[${following.join()}]}`)
    },
  )
}

/** Returns a block, or `undefined` if it is not final, pruned or damaged. A request that starts there says which. */
function intactBlock({ context, ledger }: RouteModules, height: Height): ProvenBlock | undefined {
  if (!hasHeight(ledger.held(), height)) return undefined
  return unlessDamaged(() => loadFinalBlock(ledger, context.sha256, height))
}

/** @throws ProblemError `block/pruned` */
export function refusePruned({ ledger }: RouteModules, height: number): void {
  if (height === 0 || hasHeight(ledger.held(), height)) return
  const next = nextHeight(ledger.held(), height)
  const kept = next === nextHeight(ledger.held(), 1) ? 'oldest' : 'next'
  throw new ProblemError('block/pruned', `block ${height} was pruned here; the ${kept} one kept is ${next}`)
}
