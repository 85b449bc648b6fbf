import { describe, expect, it } from 'vitest'
import { type ClientOptions, EtalonClient } from '../../src/entries/client.ts'
import { testGenesis } from '../support/in-process.ts'

/** Stand-ins for replicas, and a clock that moves to the next timer whenever nothing else is left to do. */

type Replica = (request: { least: number; nowMs: number; signal: AbortSignal }) => Response | Promise<Response>

const marked = (code?: string) =>
  code === undefined ? {} : { 'etalon-stale': `it is ${code}`, 'etalon-stale-code': code }
const says =
  (
    value: unknown,
    { height = 5, stale, ...more }: { height?: number; stale?: string; observer?: true } = {},
  ): Replica =>
  ({ least }) =>
    least > height
      ? Response.json({ code: 'read/behind', detail: 'not there yet' }, { status: 503 })
      : Response.json({ height, value, entries: [{ key: 'a/b', value }], ...more }, { headers: marked(stale) })
const refuses =
  (stale?: string): Replica =>
  () =>
    Response.json({ code: 'pki/unknown-instrument', detail: 'no' }, { status: 422, headers: marked(stale) })
const down: Replica = () => Promise.reject(new Error('down', { cause: { code: 'ECONNREFUSED' } }))
const silent: Replica = ({ signal }) => new Promise((_, reject) => signal.addEventListener('abort', reject))
const membersOnly: Replica = () => Response.json({ code: 'api/unauthorized', detail: 'members' }, { status: 401 })

const [TRUE, LIE, CUT_OFF] = [says('revoked'), says('entitled'), says('entitled', { height: 4, stale: 'cut-off' })]
const urlOf = (i: number) => `http://replica.invalid:${i + 1}`

function networkOf(voters: number, replicas: readonly Replica[], options: Partial<ClientOptions> = {}) {
  const seen = { nowMs: 0, asked: [] as number[], unconfirmed: 0, stale: 0 }
  const timers = new Map<() => void, number>()
  const after = (ms: number, callback: () => void) => {
    const timer = () => callback()
    timers.set(timer, seen.nowMs + ms)
    return () => void timers.delete(timer)
  }
  const client = new EtalonClient({
    genesis: testGenesis(voters),
    urls: replicas.map((_, i) => urlOf(i)),
    clock: { nowMs: () => seen.nowMs, monotonicMs: () => seen.nowMs, after },
    onUnconfirmed: () => void seen.unconfirmed++,
    onStale: () => void seen.stale++,
    async fetch(address, { signal }) {
      const url = new URL(address)
      if (url.pathname === '/v1/views') return Response.json({ view: 0, links: [] })
      const index = Number(url.port) - 1
      seen.asked.push(index)
      return replicas[index]({ least: Number(url.searchParams.get('minHeight')), nowMs: seen.nowMs, signal })
    },
    ...options,
  })
  /** Returns the value or the error's code. */
  async function outcome(read = (): Promise<unknown> => client.query('pki', 'status', {})) {
    const ended: unknown[] = []
    void read().then(
      (value) => ended.push(value),
      ({ code }) => ended.push(code),
    )
    for (;;) {
      for (let i = 0; i < 5; i++) await new Promise(setImmediate)
      if (ended.length > 0) return ended[0]
      const [timer, atMs] = [...timers].sort((a, b) => a[1] - b[1])[0] ?? expect.fail('the read hangs')
      timers.delete(timer)
      seen.nowMs = atMs
      timer()
    }
  }
  return { client, seen, outcome }
}

describe('with f + 1 addresses, a query', () => {
  it.each<[string, Replica[], string]>([
    ['outvotes a liar that comes first', [LIE, TRUE, TRUE, TRUE], 'revoked'],
    ['outvotes a liar that makes up a height', [says('entitled', { height: 9e9 }), TRUE, TRUE], 'revoked'],
    ['outvotes a false refusal', [refuses(), TRUE, TRUE], 'revoked'],
    ['throws the refusal of f + 1', [LIE, refuses(), refuses()], 'pki/unknown-instrument'],
    ['fails if two addresses disagree', [LIE, TRUE], 'client/no-quorum'],
    ['fails if only one answers', [LIE, down, down, down], 'client/no-quorum'],
    ['does not let a liar pose as an observer', [says('entitled', { observer: true }), down], 'client/no-quorum'],
    ['counts no observer beside enough voters', [says('entitled', { observer: true }), LIE, TRUE, TRUE], 'revoked'],
    ['does not let a liar and a stale replica revive old state', [LIE, CUT_OFF, TRUE], 'client/no-quorum'],
    ['lets a stale replica confirm a current one', [says('revoked', { stale: 'cut-off' }), TRUE], 'revoked'],
    ['reports that nobody answers', [down, down], 'client/unreachable'],
    ['reports that only members may read', [membersOnly, membersOnly], 'api/unauthorized'],
  ])('%s', async (_, replicas, expected) => {
    const { outcome, seen } = networkOf(4, replicas)
    expect(await outcome()).toBe(expected)
    expect(seen.unconfirmed).toBe(0)
  })

  it('asks each replica once, and waits for nothing, if they agree', async () => {
    const { outcome, seen } = networkOf(4, [TRUE, TRUE, silent, TRUE])
    expect([await outcome(), seen.asked, seen.nowMs]).toEqual(['revoked', [0, 1, 2, 3], 0])
  })

  it('waits for a silent first replica only briefly, and only once', async () => {
    const { outcome, seen } = networkOf(4, [silent, TRUE, TRUE, TRUE])
    expect([await outcome(), await outcome(), seen.nowMs]).toEqual(['revoked', 'revoked', 2_000])
  })

  it("is as new as the first replica's state", async () => {
    const lagging: Replica = (request) => (request.least < 5 ? says('entitled', { height: 4 }) : TRUE)(request)
    expect(await networkOf(4, [TRUE, lagging, lagging, lagging]).outcome()).toBe('revoked')
  })

  it('finds agreement although the replicas are never at the same height at once', async () => {
    const moving =
      (ahead: number): Replica =>
      (request) => {
        const height = 5 + ahead + request.nowMs / 50
        return says(height, { height })(request)
      }
    expect(await networkOf(4, [moving(0), moving(1)]).outcome()).toBe(6)
  })

  it('confirms a list of entries too', async () => {
    const { client, outcome } = networkOf(4, [LIE, TRUE, TRUE])
    expect(await outcome(() => client.entries('a/'))).toEqual([{ key: 'a/b', value: 'revoked' }])
  })
})

describe('with a token, a query', () => {
  const withToken = (...replicas: Replica[]) => networkOf(4, replicas, { token: 'secret', tokenUrls: [urlOf(1)] })

  it("believes the token's replica, and asks no other", async () => {
    const { outcome, seen } = withToken(LIE, TRUE, LIE, membersOnly)
    expect([await outcome(), seen.asked, seen.unconfirmed]).toEqual(['revoked', [1], 0])
  })

  it('needs f + 1 others while that replica is down or stale', async () => {
    expect(await withToken(LIE, down, TRUE, TRUE).outcome()).toBe('revoked')
    expect(await withToken(LIE, CUT_OFF, TRUE, TRUE).outcome()).toBe('revoked')
    expect(await withToken(LIE, down, membersOnly, membersOnly).outcome()).toBe('client/no-quorum')
  })
})

describe('with fewer addresses, a query', () => {
  const observer = says('revoked', { observer: true })

  it.each<[string, number, Replica[], string, number]>([
    ['believes the only one', 4, [LIE], 'entitled', 1],
    ['believes two that agree', 7, [TRUE, TRUE], 'revoked', 1],
    ['believes the one that answers', 7, [down, TRUE], 'revoked', 1],
    ['believes observers that agree', 4, [observer, observer], 'revoked', 1],
    ['fails if they differ at the same height', 7, [LIE, TRUE], 'client/no-quorum', 0],
    ['fails if one refuses what the other answers', 7, [LIE, refuses()], 'client/no-quorum', 0],
    ['prefers the first if their heights differ', 7, [LIE, says('revoked', { height: 6 })], 'entitled', 1],
    ['needs one voter if f is 0', 1, [TRUE], 'revoked', 0],
    ['notices a contradiction if f is 0', 2, [LIE, TRUE], 'client/no-quorum', 0],
  ])('%s', async (_, voters, replicas, expected, unconfirmed) => {
    const { outcome, seen } = networkOf(voters, replicas)
    expect([await outcome(), seen.unconfirmed]).toEqual([expected, unconfirmed])
  })
})

describe('if every answer is stale, a query', () => {
  it.each<[string, Replica[]]>([
    ['one replica', [CUT_OFF]],
    ['f + 1 that agree', [CUT_OFF, CUT_OFF, down]],
    ['a refusal', [refuses('cut-off')]],
    ['one beside replicas that are down', [CUT_OFF, down, down, down]],
  ])('fails after a short wait: %s', async (_, replicas) => {
    const { outcome, seen } = networkOf(4, replicas)
    expect([await outcome(), seen.nowMs, seen.stale]).toEqual(['read/behind', 3_000, 0])
  })

  it('waits for a replica that is catching up, until the timeout', async () => {
    const until =
      (endMs: number): Replica =>
      (request) =>
        (request.nowMs < endMs ? says('entitled', { stale: 'catching-up' }) : TRUE)(request)
    expect(await networkOf(4, [until(7_000)]).outcome()).toBe('revoked')
    expect(await networkOf(4, [until(9_000)]).outcome()).toBe('read/behind')
    const { client, outcome } = networkOf(4, [until(20_000)])
    expect(await outcome(() => client.query('pki', 'status', {}, { timeoutMs: 600_000 }))).toBe('revoked')
  })

  it('returns the old state at once if the client or the query says so', async () => {
    const lenient = networkOf(4, [CUT_OFF], { rejectStale: false })
    expect([await lenient.outcome(), lenient.seen.nowMs, lenient.seen.stale]).toEqual(['entitled', 0, 1])
    const { client, outcome } = networkOf(4, [CUT_OFF, CUT_OFF])
    expect(await outcome(() => client.query('pki', 'status', {}, { rejectStale: false }))).toBe('entitled')
    expect(await outcome(() => client.keys('a/'))).toBe('read/behind')
  })
})

it.each([
  [2, true],
  [3, false],
])('with one answer from %i addresses, the error says that f + 1 tolerate no outage: %s', async (count, explains) => {
  const { client, outcome } = networkOf(4, [TRUE, down, down].slice(0, count))
  const message = await outcome(() => client.query('pki', 'status', {}).catch((error) => error.message))
  const explanation = `with exactly f + 1 = 2 addresses, all must answer, and ${urlOf(1)} did not`
  expect(message).toContain('fewer than 2')
  expect(message.includes(explanation)).toBe(explains)
})
