import type { FastifyInstance } from 'fastify'
import { EtalonError } from '../../base/errors.js'
import type { EtalonClient } from '../../client/index.js'
import { userOf } from '../../formats/user.js'
import type { ArchiveStore, Closing, Kept, Selection } from '../archive/archive-store.js'
import type { Keeper } from '../archive/keeper.js'
import { writeSeries } from '../archive/series.js'
import type { Pipeline } from '../pipeline.js'
import { demandOnly, isoTime, type OfPeriod, selectionOf, wholeNumber } from './values.js'

/**
 * Instruments on one page of the list of erasures.
 * @limit instruments: Request the next page.
 */
const ERASURES_LISTED_MAX = 1_000
/**
 * Time by which an erased period may end in the future.
 * @limit ms: The erasure ends at the present time instead.
 */
const ERASED_AHEAD_MS_MAX = 86_400_000

export interface ArchiveModules {
  readonly archive: ArchiveStore
  readonly keeper: Keeper
  readonly pipeline: Pipeline
  readonly client: EtalonClient
  /** Returns whether the directory has an instrument. */
  readonly isRegistered: (instrument: string) => boolean
}

export function closingDocument({ closing, root, records, chains, final }: Closing): object {
  const block = { height: final?.height ?? null, time: final === undefined ? null : isoTime(final.timeMs) }
  return { archive: final?.archive ?? null, closing, root, records, chains, ...block }
}

const selectionDocument = ({ instrument, fromMs, toMs }: Selection): object => ({
  instrument,
  from: isoTime(fromMs),
  to: isoTime(toMs),
})

/** The routes for closings, series, erasures and holds. */
export function archiveRoutes(app: FastifyInstance, modules: ArchiveModules): void {
  const { archive, keeper, pipeline, client } = modules
  /** A mistyped id must not look like an erasure or a hold that succeeded. */
  const demandKnown = async ({ instrument }: Selection): Promise<void> => {
    if (modules.isRegistered(instrument) || (await archive.summaries(instrument)).length > 0) return
    throw new EtalonError('gateway/not-found', `the gateway knows no instrument ${instrument}`)
  }

  app.post('/v1/closings', async () => {
    await pipeline.flush()
    return closingDocument(await keeper.close(await pipeline.networkTime()).catch(unavailable))
  })
  app.post<{ Querystring: { replace?: string } }>('/v1/archive', async ({ query }) => {
    const replaces = wholeNumber('replace, the number of the archive that ends,', query.replace ?? '')
    await keeper.replace(replaces).catch(unavailable)
    return { archive: replaces + 1 }
  })

  app.get<OfPeriod>('/v1/instruments/:instrument/series', async (request, reply) => {
    const selection = selectionOf(request, ['user', 'counters'])
    const text = await writeSeries(archive, client, selection, filterOf(request.query))
    return reply.type('application/json').send(text)
  })

  app.delete<OfPeriod>('/v1/instruments/:instrument/records', async (request) => {
    const asked = selectionOf(request)
    const nowMs = Date.now()
    if (asked.fromMs >= nowMs) throw new EtalonError('gateway/invalid-request', 'the period has not begun')
    // The period stays closed to new records, so a distant end would keep out those of the next customer.
    const selection = { ...asked, toMs: asked.toMs > nowMs + ERASED_AHEAD_MS_MAX ? nowMs : asked.toMs }
    const unread = await pipeline.readInbox()
    await demandKnown(selection)
    return { ...selectionDocument(selection), ...(await keeper.erase(selection)), unread }
  })
  app.get<{ Querystring: { after?: string } }>('/v1/erasures', async ({ query }) => {
    demandOnly(query, ['after'])
    const erasures = await archive.erasures(query.after ?? '', ERASURES_LISTED_MAX)
    const isFull = new Set(erasures.map(({ instrument }) => instrument)).size === ERASURES_LISTED_MAX
    return { erasures: erasures.map(selectionDocument), after: isFull ? erasures.at(-1)?.instrument : null }
  })

  app.get('/v1/holds', async () => ({ holds: (await archive.holds()).map(selectionDocument) }))
  app.put<OfPeriod>('/v1/instruments/:instrument/holds', async (request) => {
    const hold = selectionOf(request)
    await demandKnown(hold)
    await keeper.setHold(hold, true)
    return selectionDocument(hold)
  })
  app.delete<OfPeriod>('/v1/instruments/:instrument/holds', async (request) => {
    const hold = selectionOf(request)
    if (await keeper.setHold(hold, false)) return selectionDocument(hold)
    throw new EtalonError('gateway/not-found', `${hold.instrument} has no hold with exactly this period`)
  })
}

function filterOf({ user, counters }: OfPeriod['Querystring']): ((kept: Kept) => boolean) | undefined {
  if (user === undefined && counters === undefined) return undefined
  const wanted = new Set<number | null>(counters?.split(',').map((it) => wholeNumber('a counter', it)))
  return ({ counter, record }) => wanted.has(counter) || (user !== undefined && userOf(record) === user)
}

/** The errors of the client have statuses that would blame the request. */
function unavailable(cause: Error): never {
  if (cause instanceof EtalonError && cause.code.startsWith('gateway/')) throw cause
  const isOld = cause instanceof EtalonError && cause.code === 'runtime/unknown-method'
  if (isOld) throw new EtalonError('gateway/not-closed', 'closings need pki 2.2.0, which the network does not run yet')
  throw new EtalonError('gateway/busy', `the ledger has not taken it yet: ${cause.message}`, { cause })
}
