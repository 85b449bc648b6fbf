import type { FastifyInstance } from 'fastify'
import { EtalonError } from '../../../base/errors.ts'
import { asidePages, discardAside, retryAside } from '../aside.ts'
import type { CommonModules } from '../metrics.ts'
import { KEYS } from '../store/keys.ts'
import type { Aside } from '../store/rows.ts'
import { demandOnly, isoTime, wholeNumber } from './values.ts'

/**
 * Number of entries per page of a gateway's set-aside list.
 * @limit entries. Beyond the limit: Request the next page.
 */
const LISTED_MAX = 100

interface Selection {
  Params: { number?: string }
  Querystring: { code?: string; after?: string }
}

/** Registers the routes that list, retry and discard set-aside entries. */
export function asideRoutes(app: FastifyInstance, common: CommonModules): void {
  const { store } = common
  const entryOf = async (number = ''): Promise<Aside> => {
    const entry = await store.get(KEYS.aside(wholeNumber('the number of the entry', number)))
    if (entry === undefined) throw new EtalonError('gateway/not-found', `nothing is set aside as ${number}`)
    return entry
  }
  async function* selected({ code, after = '0', ...others }: Selection['Querystring']): AsyncGenerator<Aside[]> {
    demandOnly(others, [])
    for await (const page of asidePages(store, wholeNumber('after', after))) {
      yield page.filter((entry) => code === undefined || entry.code === code)
    }
  }
  /** Returns a handler that applies an action to one entry, or to all that the query selects. */
  const take =
    (action: (numbers: readonly number[]) => Promise<number>) =>
    async (request: { params: Selection['Params']; query: Selection['Querystring'] }) => {
      const { number } = request.params
      let count = 0
      for await (const page of number === undefined ? selected(request.query) : [[await entryOf(number)]]) {
        const numbers = page.map((entry) => entry.number)
        if (numbers.length > 0) count += await action(numbers)
      }
      return { count }
    }

  app.get<Selection>('/v1/aside', async ({ query }) => {
    const entries: ReturnType<typeof summaryOf>[] = []
    for await (const page of selected(query)) {
      entries.push(...page.map(summaryOf))
      if (entries.length >= LISTED_MAX) break
    }
    return { entries: entries.slice(0, LISTED_MAX), after: entries[LISTED_MAX - 1]?.number ?? null }
  })
  app.get<Selection>('/v1/aside/:number', async ({ params }) => {
    const entry = await entryOf(params.number)
    return { ...summaryOf(entry), text: entry.delivery.text }
  })
  for (const path of ['/v1/aside', '/v1/aside/:number']) {
    app.post<Selection>(
      `${path}/retry`,
      take((numbers) => retryAside(store, numbers)),
    )
    app.delete<Selection>(
      path,
      take((numbers) => discardAside(common, numbers, 'request')),
    )
  }
}

function summaryOf({ number, code, detail, delivery: { source, instrument, receivedMs } }: Aside) {
  return { number, code, detail, source, instrument: instrument ?? null, received: isoTime(receivedMs) }
}
