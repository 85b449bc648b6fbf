import type { FastifyInstance } from 'fastify'
import { EtalonError } from '../../../base/errors.ts'
import { dismiss } from '../findings.ts'
import { type Key, RANGES, rangeAfter } from '../store/keys.ts'
import { FINDING_CODES, type Finding } from '../store/rows.ts'
import type { Store } from '../store/store.ts'
import { demandOnly, isoTime } from './values.ts'

/**
 * Number of findings per page of a gateway's findings list.
 * @limit findings. Beyond the limit: Request the next page.
 */
const FINDINGS_LISTED_MAX = 1_000

interface Selection {
  Querystring: { instrument?: string; code?: string; after?: string }
}

/** Registers the routes that list and dismiss findings: counter conflicts, counter gaps and decreasing values. */
export function findingRoutes(app: FastifyInstance, store: Store): void {
  async function* selected(query: Selection['Querystring']): AsyncGenerator<readonly Key<Finding>[]> {
    demandOnly(query, ['instrument', 'code', 'after'])
    const { instrument, code, after = '' } = query
    if (code !== undefined && !FINDING_CODES.some((it) => it === code)) {
      throw new EtalonError('gateway/invalid-request', `the code must be one of ${FINDING_CODES.join(', ')}`)
    }
    const range = RANGES.findings(instrument)
    const last = Buffer.from(after, 'base64url').toString()
    for await (const keys of store.keys(rangeAfter(range, last), FINDINGS_LISTED_MAX)) {
      yield keys.filter((key) => code === undefined || key.endsWith(` ${code}`))
    }
  }

  app.get<Selection>('/v1/findings', async ({ query }) => {
    const keys: Key<Finding>[] = []
    for await (const page of selected(query)) {
      keys.push(...page)
      if (keys.length >= FINDINGS_LISTED_MAX) break
    }
    const findings = await store.read((rows) =>
      keys.slice(0, FINDINGS_LISTED_MAX).flatMap((key) => rows.get(key) ?? []),
    )
    const last = keys[FINDINGS_LISTED_MAX - 1]
    return {
      findings: findings.map(({ timeMs, receivedMs, ...it }) => ({
        ...it,
        time: isoTime(timeMs),
        found: isoTime(receivedMs),
      })),
      after: last === undefined ? null : Buffer.from(last).toString('base64url'),
    }
  })
  app.delete<Selection>('/v1/findings', async ({ query }) => {
    let count = 0
    for await (const keys of selected(query)) {
      count += await store.update((change) => {
        let dismissed = 0
        for (const key of keys) {
          const wasListed = dismiss(change, key)
          if (wasListed) dismissed += 1
        }
        return dismissed
      })
    }
    return { count }
  })
}
