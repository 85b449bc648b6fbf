import type { FastifyInstance } from 'fastify'
import { EtalonError } from '../../../base/errors.ts'
import { DAY_MS } from '../../../base/units.ts'
import type { CoreClient } from '../../../client/index.ts'
import { isOfUser } from '../../../metrology/formats/user.ts'
import type { ArchivedRecord, ArchiveStore, Closing, Selection } from '../archive/archive-store.ts'
import { writeSeries } from '../archive/series.ts'
import type { AskLeader } from '../leader.ts'
import { demandOnly, isoTime, type OfPeriod, selectionOf, wholeNumber } from './values.ts'

/**
 * Number of instruments per page of the erasure list.
 * @limit instruments. Beyond the limit: Request the next page.
 */
const ERASURES_LISTED_MAX = 1_000
/**
 * How far in the future an erased period may end.
 * @limit ms. Beyond the limit: The erasure ends at the current time instead.
 */
const ERASED_AHEAD_MS_MAX = DAY_MS

export interface ArchiveModules {
  readonly archive: ArchiveStore
  readonly ask: AskLeader
  readonly client: CoreClient
  readonly knows: (instrument: string) => Promise<boolean>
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

/** Registers the routes for closings, series, erasures and holds. */
export function archiveRoutes(app: FastifyInstance, modules: ArchiveModules): void {
  const { archive, ask, client, knows } = modules

  app.post('/v1/closings', async () => closingDocument(await ask('close')))
  app.post<{ Querystring: { replace?: string } }>('/v1/archive', async ({ query }) => {
    const replaces = wholeNumber('replace, the number of the archive that ends,', query.replace ?? '')
    await ask('replace', replaces)
    return { archive: replaces + 1 }
  })

  app.get<OfPeriod>('/v1/instruments/:instrument/series', async (request, reply) => {
    const selection = selectionOf(request, ['user', 'counters'])
    const only = filterOf(request.query)
    const { instrument } = selection
    if (!(await knows(instrument))) {
      // Use `gateway/not-closed` even for an unknown instrument, because released clients expect that code whenever
      // there is no closed record.
      const detail = `the archive has no closed record of ${instrument}, and the gateway does not know this instrument`
      throw new EtalonError('gateway/not-closed', detail)
    }
    const text = await writeSeries(archive, client, selection, only)
    return reply.type('application/json').send(text)
  })

  app.delete<OfPeriod>('/v1/instruments/:instrument/records', async (request) => {
    const asked = selectionOf(request)
    const nowMs = Date.now()
    if (asked.fromMs >= nowMs) throw new EtalonError('gateway/invalid-request', 'the period has not begun')
    // The gateway rejects records that arrive later for an erased period, so an end far in the future would drop the
    // next customer's records.
    const selection = { ...asked, toMs: asked.toMs > nowMs + ERASED_AHEAD_MS_MAX ? nowMs : asked.toMs }
    return { ...selectionDocument(selection), ...(await ask('erase', selection)) }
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
    await ask('setHold', hold, true)
    const untilMs = await archive.trimmedUntil()
    const isLate = untilMs !== undefined && untilMs >= hold.fromMs
    return { ...selectionDocument(hold), deletedUntil: isLate ? isoTime(untilMs) : null }
  })
  app.delete<OfPeriod>('/v1/instruments/:instrument/holds', async (request) => {
    const hold = selectionOf(request)
    if (await ask('setHold', hold, false)) return selectionDocument(hold)
    throw new EtalonError('gateway/not-found', `${hold.instrument} has no hold with exactly this period`)
  })
}

function filterOf({ user, counters }: OfPeriod['Querystring']): ((archived: ArchivedRecord) => boolean) | undefined {
  if (user === undefined && counters === undefined) return undefined
  const wanted = new Set<number | null>(counters?.split(',').map((it) => wholeNumber('a counter', it)))
  return ({ counter, record }) => wanted.has(counter) || (user !== undefined && isOfUser(record, user))
}
