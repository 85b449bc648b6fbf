import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { LightClient } from '../../src/client/light-client.ts'
import { ViewDiscovery } from '../../src/client/views/view-discovery.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'
import { GENESIS, LINKS } from '../support/recorded.ts'

/** How long a client waits for its addresses to name their views. All times are virtual. */

const TIMEOUT_MS = 8_000
const NEVER = 1e9

interface Replica {
  readonly ms?: number
  /** Time that the links take, if it differs. */
  readonly linksMs?: number
  readonly view?: number
  readonly links?: readonly unknown[]
  readonly status?: number
  readonly stale?: string
}

const liar: Replica = { view: 0, links: [] }
const silent: Replica = { ms: NEVER }
const refusing: Replica = { status: 502 }

function discoveryAt(replicas: readonly Replica[]) {
  const scheduler = new Scheduler()
  const nowMs = () => scheduler.nowMs
  const clock = { nowMs, monotonicMs: nowMs, after: (ms, callback) => scheduler.after(ms, callback) }
  const asked = { views: 0, links: 0 }
  const fetch = (address: string, { signal }: RequestInit) =>
    new Promise((resolve, reject) => {
      const url = new URL(address)
      const { ms = 0, linksMs = ms, view = 1, links = LINKS, status = 200, stale } = replicas[Number(url.port) - 1]
      const after = Number(url.searchParams.get('after'))
      asked[after === 0 ? 'links' : 'views'] += 1
      const text = async () => JSON.stringify({ view, links: links.slice(after) })
      const headers = new Headers(stale === undefined ? {} : { 'etalon-stale': stale })
      clock.after(after === 0 ? linksMs : ms, () => resolve({ status, headers, text }))
      signal?.addEventListener('abort', reject)
    })
  const light = new LightClient(GENESIS, nativeSuite)
  const urls = replicas.map((_, i) => `http://replica:${i + 1}`)
  const discovery = new ViewDiscovery({ urls, clock, fetch, timeoutMs: TIMEOUT_MS }, light, nativeSuite.sha256)
  async function refresh(callers = 1) {
    const startMs = nowMs()
    let ms: number | undefined
    void Promise.all(Array.from({ length: callers }, discovery.refresh)).then(() => {
      ms = nowMs() - startMs
    })
    while (ms === undefined) {
      await setImmediate()
      await scheduler.runUntil(nowMs() + 100)
    }
    return { view: light.newestView, ms }
  }
  return { refresh, asked, skip: (ms: number) => scheduler.runUntil(nowMs() + ms) }
}

describe('a client learns the newest view', () => {
  const far = { ms: 3_000, linksMs: 0 }

  it.each<[string, readonly Replica[], number]>([
    ['from its only address', [far], 3_000],
    ['from the slower of two addresses', [liar, far], 3_000],
    ['from the slowest of three addresses', [liar, liar, far], 3_000],
    ['from the third of four addresses, without waiting for the last', [liar, liar, far, silent], 3_000],
    ['from the fifth of seven addresses', [liar, liar, liar, liar, far, silent, silent], 3_000],
    ['although two addresses fail at once', [liar, refusing, refusing, far], 3_000],
    [
      'although two replicas are still catching up',
      [liar, { ...liar, stale: 'a' }, { ...liar, stale: 'b' }, far],
      3_000,
    ],
    ['although two replicas claim a view that they do not prove', [liar, { links: [] }, { links: [{}] }, far], 3_000],
    ['after a second, if the first replica withholds the view links', [{ linksMs: NEVER }, {}, {}, {}], 1_000],
    ['after the timeout, if too many replicas are silent', [{}, {}, silent, silent], TIMEOUT_MS],
  ])('%s', async (_, replicas, ms) => {
    expect(await discoveryAt(replicas).refresh()).toEqual({ view: 1, ms })
  })
})

it('view discovery keeps the known view if every address fails', async () => {
  expect(await discoveryAt([refusing, silent]).refresh()).toEqual({ view: 0, ms: TIMEOUT_MS })
})

it('view discovery downloads the view links once, and concurrent callers share one request per replica', async () => {
  const { refresh, asked } = discoveryAt(Array(28).fill({ ms: 100 }))
  expect(await refresh(50)).toEqual({ view: 1, ms: 200 })
  expect(asked).toEqual({ views: 28, links: 1 })
})

it('view discovery waits the full timeout for an unresponsive address at most once a minute', async () => {
  const { refresh, skip } = discoveryAt([{}, silent])
  expect([(await refresh()).ms, (await refresh()).ms]).toEqual([TIMEOUT_MS, 500])
  await skip(60_000)
  expect((await refresh()).ms).toBe(TIMEOUT_MS)
})
