import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { fromUtf8, toBase64, toHex } from '../../base/bytes.ts'
import { defined } from '../../base/defined.ts'
import { BUILT_IN_CONTRACTS } from '../../contracts/index.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import { finalityDocument } from '../../protocol/codec/view-links.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import { loadFinalBlock } from '../../replica/index.ts'
import { blockPageRoute, refusePruned } from './block-pages.ts'
import { observerMark, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { recentBlocks } from './recent-block.ts'
import type * as responses from './responses.ts'
import { demandState, StateParameters, type StateQuery } from './stale-answers.ts'
import { clientHas, markUnchanging } from './unchanged.ts'
import { viewsAnswer } from './views.ts'

/**
 * Maximum number of state entries per response.
 * @limit entries. Beyond the limit: Request the rest with `after`.
 */
const ENTRIES_MAX = 100
/**
 * Maximum length of a state key in a request.
 * @limit characters. Beyond the limit: `api/invalid-request`
 */
const KEY_LENGTH_MAX = 512

const RETRY_AFTER_MS = 1_000

/** Registers the read routes: blocks, state with proofs, queries, and descriptions of the network. */
export function readRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { context, ledger, replica, runtime } = modules
  blockRoute(app, modules)
  blockPageRoute(app, modules)
  entriesRoute(app, modules)
  const recentBlock = recentBlocks(modules)

  app.get<{
    Params: { '*': string }
    Querystring: StateQuery & { readonly settled?: 'true'; readonly recent?: 'true' }
  }>(
    '/v1/state/*',
    {
      schema: {
        summary: 'Returns the value of a state key, or its absence, with a proof',
        querystring: Type.Object({
          ...StateParameters.properties,
          settled: Type.Optional(
            Type.Literal('true', {
              description:
                'wait up to a few seconds until every block this replica has accepted is final; used by quorum reads',
            }),
          ),
          recent: Type.Optional(
            Type.Literal('true', {
              description: 'if the newest block is over a minute old, ask for a new one, and wait a few seconds for it',
            }),
          ),
        }),
      },
    },
    async ({ params, query }) => {
      // A client that lacks the network's contracts cannot verify the genesis state, so it asks for the first block.
      if (query.minHeight === '1' && ledger.tip().header.height === 0 && hasCustomContracts(modules.context.genesis))
        modules.replica.requestBlock()
      if (query.recent === 'true') await recentBlock(params['*'])
      await demandState(modules, query)
      // For a quorum read, first wait for the blocks that this replica has accepted, because another replica may
      // already have acknowledged them to a client.
      if (query.settled === 'true') await modules.gate.settled()
      return stateDocument(modules, params['*'])
    },
  )

  app.post<{ Params: { contract: string; query: string }; Body: unknown; Querystring: StateQuery }>(
    '/v1/query/:contract/:query',
    {
      schema: {
        summary: 'Runs a contract query, with JSON arguments in the body',
        params: Type.Object({ contract: Type.String({ maxLength: 64 }), query: Type.String({ maxLength: 64 }) }),
        querystring: StateParameters,
      },
    },
    async ({ params, body, query, socket }): Promise<responses.QueryResult> => {
      await demandState(modules, query)
      const { height } = ledger.tip().header
      const hasHungUp = (): boolean => socket.destroyed
      const answer = await runtime.query(params.contract, params.query, body ?? {}, ledger, height, hasHungUp)
      if (answer.ok) return { height, value: answer.value, ...observerMark(modules) }
      const mayPass = answer.code === 'replica/busy' || answer.code === 'read/overtaken'
      throw ProblemError.reported(mayPass ? { ...answer, retryAfterMs: RETRY_AFTER_MS } : answer)
    },
  )

  app.get<{ Reply: responses.Description }>(
    '/v1/contracts',
    { schema: { summary: 'Describes all contracts: methods, queries, schemas, roles and refusal codes' } },
    async () => runtime.describe(replica.releases().contractVersions.filter(({ inForce }) => inForce)),
  )
  app.get(
    '/v1/genesis',
    { schema: { summary: "Returns the network's genesis file" } },
    async (): Promise<responses.Genesis> => context.genesis,
  )
  app.get<{ Querystring: { after?: string }; Reply: responses.ViewLinks }>(
    '/v1/views',
    {
      schema: {
        summary: 'Returns the view links, each proven by the previous view or by a recovery signed by administrators',
        querystring: Type.Object({
          after: Type.Optional(
            Type.String({ pattern: '^[0-9]{1,9}$', description: 'return only links after this view' }),
          ),
        }),
      },
    },
    async ({ query }) => ({ ...viewsAnswer(modules, Number(query.after ?? 0)), ...observerMark(modules) }),
  )
  app.get<{ Reply: responses.EvidenceList }>(
    '/v1/evidence',
    { schema: { summary: 'Returns conflicting messages signed by replicas' } },
    async () => ({ evidence: replica.evidence().map((it) => ({ ...it, messages: it.messages.map(toBase64) })) }),
  )
}

function blockRoute(app: FastifyInstance, modules: RouteModules): void {
  const { context, ledger } = modules
  app.get<{ Params: { height: string } }>(
    '/v1/blocks/:height',
    {
      schema: {
        summary: 'Returns a final block: header, certificate and the status of each transaction',
        params: Type.Object({
          height: Type.String({ pattern: '^(latest|[0-9]{1,15})$', description: 'block height or `latest`' }),
        }),
      },
    },
    async (request, reply): Promise<responses.BlockSummary> => {
      const { params } = request
      await modules.gate.written()
      const height = params.height === 'latest' ? ledger.tip().header.height : Number(params.height)
      refusePruned(modules, height)
      const block = loadFinalBlock(ledger, context.sha256, height)
      if (height === 0)
        throw new ProblemError('block/unknown', 'blocks begin at height 1; for the genesis, use GET /v1/genesis')
      if (block === undefined) throw new ProblemError('block/unknown', `no final block at height ${params.height}`)
      const { sealed, finality, receipts } = block
      if (params.height !== 'latest') {
        markUnchanging(reply, sealed.hash)
        if (clientHas(request, sealed.hash)) return reply.code(304).send()
      }
      return {
        hash: sealed.hash,
        ...sealed.header,
        ...(params.height === 'latest' ? observerMark(modules) : {}),
        proof: { header: toBase64(sealed.bytes), ...finalityDocument(finality) },
        receipts: receipts.map((bytes) => {
          const receipt = decodeReceipt(bytes)
          return defined({ transaction: receipt?.transaction, status: receipt?.status, code: receipt?.code })
        }),
      }
    },
  )
}

interface EntriesQuery extends StateQuery {
  readonly prefix: string
  readonly after?: string
  readonly limit?: string
}

const EntriesQuerySchema = Type.Object({
  ...StateParameters.properties,
  prefix: Type.String({
    pattern: '^[a-z0-9][a-z0-9._-]*/',
    maxLength: KEY_LENGTH_MAX,
    description: 'key prefix, including the contract name, such as `fuel/regions/`',
  }),
  after: Type.Optional(Type.String({ maxLength: KEY_LENGTH_MAX, description: 'last key of the previous page' })),
  limit: Type.Optional(
    Type.String({ pattern: '^([1-9][0-9]?|100)$', description: 'number of entries, 1 to 100; 100 by default' }),
  ),
})

/** Registers the route that lists state entries without proofs. Use `/v1/state/{key}` to get the proof for a key. */
function entriesRoute(app: FastifyInstance, modules: RouteModules): void {
  const { ledger } = modules
  app.get<{ Querystring: EntriesQuery }>(
    '/v1/entries',
    {
      schema: {
        summary: 'Lists state keys and their values in ascending order, without proofs',
        querystring: EntriesQuerySchema,
      },
    },
    async ({ query }): Promise<responses.Entries> => {
      await demandState(modules, query)
      const { prefix, after, limit = ENTRIES_MAX } = query
      const { height } = ledger.tip().header
      const entries = await ledger.list(prefix, Number(limit), after)
      return {
        height,
        entries: entries.map(({ key, value }) => ({ key, value: JSON.parse(fromUtf8(value) ?? 'null') })),
        ...observerMark(modules),
      }
    },
  )
}

function stateDocument(modules: RouteModules, key: string): responses.ProvenValue {
  const { ledger } = modules
  if (key.length === 0 || key.length > KEY_LENGTH_MAX)
    throw new ProblemError('api/invalid-request', 'a key has 1 to 512 bytes')
  const { value, proof } = ledger.prove(key)
  const tip = ledger.tip()
  const { height } = tip.header
  const finality = ledger.finality(height)
  // The genesis header needs no proof: anyone with the genesis document can compute it.
  if (finality === undefined && height > 0) throw new ProblemError('state/not-final', 'not certified yet', 1_000)
  const siblings = proof.siblings.map((sibling) => (sibling === undefined ? null : toHex(sibling)))
  const other = proof.other && { keyHash: toHex(proof.other.keyHash), valueHash: toHex(proof.other.valueHash) }
  return {
    height,
    replica: modules.context.self,
    key,
    value: value === undefined ? null : toBase64(value),
    proof: { siblings, ...(other === undefined ? {} : { other }) },
    header: toBase64(tip.bytes),
    ...(finality === undefined ? { certificate: null } : finalityDocument(finality)),
  }
}

function hasCustomContracts({ contracts = {} }: Genesis): boolean {
  const isBuiltIn = ([name, version]: readonly string[]): boolean =>
    BUILT_IN_CONTRACTS.some((it) => it.name === name && it.version === version)
  return !Object.entries(contracts).every(isBuiltIn)
}
