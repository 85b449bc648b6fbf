import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { toBase64, toHex } from '../../../base/bytes.ts'
import { unlessDamaged } from '../../../base/damage.ts'
import {
  CHAIN_PAGE_BYTES_MAX,
  CHAIN_PAGE_RECEIPTS_MAX,
  type ChainLinks,
  type ChainPage,
} from '../../../protocol/codec/chain-page.ts'
import { finalityDocument } from '../../../protocol/codec/view-links.ts'
import { type FinalBlock, loadFinalBlock } from '../../../replica/index.ts'
import type { RouteModules } from '../modules.ts'
import { ProblemError } from '../problems.ts'
import { ReadWork } from '../read-work.ts'
import { Id, unknownTransaction } from '../transactions.ts'
import { ChainSearch, type Link } from './chain-search.ts'

/**
 * Maximum length of each name that describes an event chain in a request.
 * @limit characters. Beyond the limit: `api/invalid-request`
 */
const LINK_NAME_LENGTH_MAX = 512

interface ChainQuery extends ChainLinks {
  readonly fromMs?: string
  readonly toMs?: string
  readonly limit?: string
}

const name = (description: string) => Type.String({ maxLength: LINK_NAME_LENGTH_MAX, description })
const time = (description: string) => Type.Optional(Type.String({ pattern: '^[0-9]{1,15}$', description }))

const Query = Type.Object({
  event: name("the start of the events' names, such as `logbook/recorded`"),
  field: name("the field of the events' data that names the chain, such as `subject`"),
  value: name('the value of that field'),
  place: Type.Optional(name('the field that holds `previous`, such as `inSubject`; by default, the data itself')),
  fromMs: time('end with the first receipt before this block time'),
  toMs: time('skip the receipts after this block time, except for the oldest one found'),
  limit: Type.Optional(
    Type.String({
      pattern: '^[1-9][0-9]{0,14}$',
      description: `number of receipts up to \`toMs\`; the default and maximum is ${CHAIN_PAGE_RECEIPTS_MAX}`,
    }),
  ),
})

/** Registers the route that serves event chains in pages. */
export function chainRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { gate, ledger } = modules
  app.get<{ Params: { id: string }; Querystring: ChainQuery }>(
    '/v1/chains/:id',
    {
      schema: {
        summary: 'Returns receipts of an event chain with their proofs, from a transaction backwards',
        params: Type.Object({ id: Id }),
        querystring: Query,
      },
    },
    async (request): Promise<ChainPage> => {
      const { params, query } = request
      await gate.written()
      const location = ledger.locate(params.id, Infinity)
      if (location === undefined) throw unknownTransaction(modules, params.id)
      await gate.reached(location.height, 'state/not-final')
      const work = new ReadWork(request, modules.nextTurn)
      const search = new ChainSearch(ledger, query, work)
      const start = search.at(location)
      if (start === undefined)
        throw new ProblemError('api/invalid-request', `transaction ${params.id} has no event of this chain`)
      const [fromMs, toMs] = [Number(query.fromMs ?? 0), Number(query.toMs ?? Infinity)]
      const first = start.timeMs > toMs ? await search.oldestAfter(toMs, start) : start
      const page = new PageWriter(modules, work)
      if (!page.add(first)) throw unknownTransaction(modules, params.id)
      let left = Math.min(Number(query.limit ?? Infinity), CHAIN_PAGE_RECEIPTS_MAX) - (first.timeMs > toMs ? 0 : 1)
      for (let link = first; left > 0 && link.timeMs >= fromMs && page.bytes < CHAIN_PAGE_BYTES_MAX; left -= 1) {
        const older = (await work.mayContinue()) ? search.before(link) : undefined
        // A second link after the period means that the search did not finish.
        if (older === undefined || older.timeMs > toMs || !unlessDamaged(() => page.add(older))) break
        link = older
      }
      return { blocks: page.blocks }
    },
  )
}

type PageBlock = ChainPage['blocks'][number]

/** Proves receipts. Those of one block share its proof of finality. */
class PageWriter {
  readonly blocks: PageBlock[] = []
  /** The size of the page as JSON, without some punctuation. */
  bytes = 0
  readonly #modules: RouteModules
  readonly #work: ReadWork
  #block: FinalBlock | undefined
  #receipts: PageBlock['receipts'][number][] = []

  constructor(modules: RouteModules, work: ReadWork) {
    this.#modules = modules
    this.#work = work
  }

  /** Returns `false` if the link's block has been pruned since it was found. */
  add({ height, index }: Link): boolean {
    const block = this.#block?.sealed.header.height === height ? this.#block : this.#begin(height)
    const receipt = block?.receipts[index]
    if (block === undefined || receipt === undefined) return false
    const proven = { receipt: toBase64(receipt), index, path: block.receiptTree.path(index).map(toHex) }
    this.#receipts.push(proven)
    this.bytes += JSON.stringify(proven).length
    this.#work.add()
    return true
  }

  #begin(height: number): FinalBlock | undefined {
    const { context, ledger } = this.#modules
    const block = loadFinalBlock(ledger, context.sha256, height)
    if (block === undefined) return undefined
    this.#work.add(block.receipts)
    this.#block = block
    this.#receipts = []
    const shared = { header: toBase64(block.sealed.bytes), ...finalityDocument(block.finality) }
    this.bytes += JSON.stringify(shared).length
    this.blocks.push({ ...shared, receipts: this.#receipts })
    return block
  }
}
