import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BlockReader } from '../../../src/apps/operations/block-reader.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { machineClock } from '../../../src/client/transport/environment.ts'
import { type ClientOptions, EtalonClient, OutcomeUnknownError } from '../../../src/entries/client.ts'
import { inProcess, temporaryFolder } from '../../cli/support.ts'
import { InProcessNetwork, until } from '../../support/in-process.ts'

/** What a client takes from one replica is proven, confirmed by f + 1, or marked. test/sim/slow/sdk.test.ts randomizes this. */

const at = temporaryFolder()
let network: InProcessNetwork
let urls: [string, string, string, string]

beforeAll(async () => {
  network = new InProcessNetwork(4)
  for (const id of [0, 1, 2, 3]) await network.start(id)
  urls = (await Promise.all([0, 1, 2, 3].map((id) => network.serve(id)))) as typeof urls
  await clientOf().submit('logbook', 'append', entry())
})
afterAll(() => network.close())

const entry = () => ({ category: 'test', subject: 'subject', payload: 'text' })
const refusal = (code: string, status = 422) => Response.json({ code, detail: code }, { status })
const clientOf = (options: Partial<ClientOptions> = {}) =>
  new EtalonClient({ genesis: network.genesis, urls, suite: nativeSuite, identity: network.identity(0), ...options })

type Lie = (path: string, honest: () => Promise<Response>) => Response | Promise<Response>

/** Returns a `fetch` for which the first replica lies. */
const firstLies =
  (lie: Lie): NonNullable<ClientOptions['fetch']> =>
  async (url, init) =>
    url.startsWith(`${urls[0]}/`) ? lie(url.slice(urls[0].length), () => fetch(url, init)) : fetch(url, init)

const forging =
  (prefix: string, changes: object): Lie =>
  async (path, honest) =>
    path.startsWith(prefix) ? Response.json({ ...((await (await honest()).json()) as object), ...changes }) : honest()

const denying: Lie = (path, honest) =>
  path.startsWith('/v1/transactions/') ? refusal('transaction/unknown', 404) : honest()

async function expired(client: EtalonClient) {
  const transaction = await client.encode('logbook', 'append', entry(), 1)
  await until(() => Date.now() > transaction.validUntilMs + 5, 'it has expired')
  return transaction
}

describe('the outcome of an expired transaction', () => {
  it.each([1, 4])(
    'is proven to be "never executed" by a new empty block if the network is idle (%i replica URLs)',
    async (count) => {
      const client = clientOf({ urls: urls.slice(0, count) })
      const transaction = await expired(client)
      expect(await client.outcome(transaction)).toBeUndefined()
      const { time, transactions } = await client.block(await client.height())
      expect(Date.parse(time)).toBeGreaterThan(transaction.validUntilMs)
      expect(transactions).toEqual([])
      await expect(client.submitEncoded(transaction)).rejects.toMatchObject({ code: 'transaction/expired' })
    },
  )

  it('stays unknown if a replica claims that the transaction has expired, but proves no block after the expiry', async () => {
    const refusing: Lie = (path, honest) => (path.includes('settle') ? refusal('transaction/expired') : honest())
    const client = clientOf({ urls: [urls[0]], fetch: firstLies(refusing) })
    await expect(client.outcome(await expired(client))).rejects.toBeInstanceOf(OutcomeUnknownError)
  })

  it('is not reported as "never executed" just because one replica denies knowing the transaction', async () => {
    const honest = clientOf()
    const transaction = await honest.encode('logbook', 'append', entry())
    const { height } = await honest.submitEncoded(transaction)
    const { time } = await honest.block(height)
    // The client takes this as the expiry, so the test need not wait for the real one.
    const old = { ...transaction, validUntilMs: Date.parse(time) }
    await honest.outcome(await expired(honest))
    const alone = clientOf({ urls: [urls[0]], fetch: firstLies(denying) })
    await expect(alone.outcome(old)).rejects.toBeInstanceOf(OutcomeUnknownError)
    expect(await clientOf({ fetch: firstLies(denying) }).outcome(old)).toMatchObject({ height })
  })
})

describe('the refusal of a transaction', () => {
  const refusing =
    (code: string): Lie =>
    (path, honest) =>
      path === '/v1/transactions' ? refusal(code) : honest()

  it.each(['transaction/expired', 'transaction/bad-signature'])(
    'by one replica with the code %s makes the client try the next replica',
    async (code) => {
      const receipt = await clientOf({ fetch: firstLies(refusing(code)) }).submit('logbook', 'append', entry())
      expect(receipt.status).toBe('done')
    },
  )

  it("leaves the transaction's outcome unknown if no other replica can confirm the refusal", async () => {
    const client = clientOf({ urls: [urls[0], 'http://127.0.0.1:1'], fetch: firstLies(refusing('identity/unknown')) })
    await expect(client.submit('logbook', 'append', entry())).rejects.toMatchObject({
      code: 'transaction/outcome-unknown',
      reportedCode: 'identity/unknown',
      message: expect.stringMatching(/refused it \(identity\/unknown.*may have/),
    })
  })

  it('is not inferred from an api/request-timeout response, so the client tries another replica', async () => {
    const slow: ClientOptions['fetch'] = async (url, init) =>
      init.method === 'POST' && !url.startsWith(urls[3]) ? refusal('api/request-timeout', 408) : fetch(url, init)
    expect((await clientOf({ fetch: slow }).submit('logbook', 'append', entry())).status).toBe('done')
  })

  it('is marked as unconfirmed unless f + 1 replicas returned it', async () => {
    const errorAt = (some: readonly string[]) =>
      clientOf({ urls: some })
        .submitEncoded({ id: '', bytes: Uint8Array.of(1) })
        .catch(({ code, unconfirmed }) => ({ code, unconfirmed }))
    expect(await errorAt(urls)).toEqual({ code: 'transaction/malformed' })
    expect(await errorAt([urls[0], `${urls[0]}/`])).toEqual({ code: 'transaction/malformed', unconfirmed: true })
  })
})

describe('the client', () => {
  it('finds a receipt that the first replica claims not to have', async () => {
    const { transaction, height } = await clientOf().submit('logbook', 'append', entry())
    const client = clientOf({ fetch: firstLies(denying) })
    expect(await client.receipt(transaction, { minHeight: height })).toMatchObject({ height })
  })

  it('asks a lagging replica only once, and then reads blocks from the other replicas', async () => {
    let asked = 0
    const behind: Lie = () => {
      asked += 1
      return refusal('read/behind', 503)
    }
    for await (const { height } of clientOf({ fetch: firstLies(behind) }).blocks(1)) if (height === 4) break
    expect(asked).toBe(1)
  })

  it.each([1, 1e9])(
    'determines the latest height from proofs, even if the first replica claims height %i',
    async (finalized) => {
      const { height } = await clientOf().submit('logbook', 'append', entry())
      await until(
        () => [0, 1, 2, 3].every((id) => network.get(id).replica.status().finalized === height),
        'all have it',
      )
      const lie = firstLies(forging('/v1/status', { finalized, oldest: finalized + 1 }))
      expect(await clientOf({ fetch: lie }).height()).toBe(height)
      expect(await new BlockReader(network.genesis, urls, { fetch: lie }).range()).toEqual({
        oldest: 1,
        finalized: height,
      })
    },
  )

  it('confirms a query with f + 1 replicas', async () => {
    const lie = firstLies(forging('/v1/query', { value: 'forged' }))
    const ask = ['identity', 'organization', { id: 'org0' }] as const
    expect(await clientOf({ fetch: lie }).query(...ask)).toMatchObject({ id: 'org0' })
    expect(await clientOf({ fetch: lie, urls: urls.slice(0, 1) }).query(...ask)).toBe('forged')
    const confirmed = await clientOf({ fetch: lie }).confirmedQuery(...ask)
    expect(confirmed.value).toEqual(await clientOf().query(...ask))
    expect(confirmed.urls).toHaveLength(2)
    for (const few of [urls.slice(0, 2), urls.slice(1, 2)]) {
      const asked = clientOf({ fetch: lie, urls: few }).confirmedQuery(...ask)
      await expect(asked).rejects.toMatchObject({ code: 'client/no-quorum' })
    }
    const unknown = clientOf().confirmedQuery('identity', 'organization', { id: 'nobody' })
    await expect(unknown).rejects.toMatchObject({ code: expect.stringMatching(/^identity\//) })
  })

  it("confirms the CLI's reads with several replicas, or marks them as unconfirmed", async () => {
    writeFileSync(at('genesis.json'), JSON.stringify(network.genesis))
    const run = (count: number, ...words: string[]) =>
      inProcess(...words, '--genesis', at('genesis.json'), '--url', urls.slice(0, count).join())
    expect(await run(4, 'org', 'list')).toMatchObject({ exit: 0, stderr: expect.not.stringContaining('without proof') })
    expect(await run(1, 'org', 'list')).toMatchObject({ exit: 0, stderr: expect.stringContaining('without proof') })
    expect(await run(4, 'meter', 'list')).toMatchObject({ exit: 0, stderr: expect.not.stringContaining('one replica') })
    expect((await run(1, 'meter', 'list')).stderr.match(/reported by one replica/g)).toHaveLength(1)
    const asked = async (count: number, ...more: string[]) =>
      JSON.parse((await run(count, 'query', 'identity', 'organizations', '--json', ...more)).stdout)
    expect(await asked(4)).toMatchObject({ confirmed: true, urls: [urls[0], expect.any(String)] })
    expect(await asked(1)).toMatchObject({ confirmed: false, urls: [urls[0]] })
    expect(await asked(4, '--no-confirm')).toMatchObject({ confirmed: false, urls: [urls[0]] })
    const withoutGenesis = await inProcess('query', 'identity', 'organizations', '--url', urls.join())
    expect(withoutGenesis).toMatchObject({ exit: 0, stderr: expect.stringContaining(', confirmed by') })
    const query = ['query', 'identity', 'organizations', '--confirm']
    expect(await run(2, ...query)).toMatchObject({ exit: 0, stderr: expect.stringContaining(`and ${urls[1]}`) })
    expect(await run(1, ...query)).toMatchObject({ exit: 1, stderr: expect.stringContaining('client/no-quorum') })
  })

  it('fails a quorum read with api/unauthorized if every replica responds with that code', async () => {
    const client = clientOf({ identity: undefined, fetch: async () => refusal('api/unauthorized', 401) })
    await expect(client.quorumState('a/b')).rejects.toMatchObject({ code: 'api/unauthorized' })
  })

  it('sends a token only to its intended replica, even if other replicas demand authentication', async () => {
    const receivers = async (options: Partial<ClientOptions>) => {
      const found = new Set<string>()
      const demanding: ClientOptions['fetch'] = async (url, { headers }) => {
        if (new Headers(headers).has('authorization')) found.add(new URL(url).origin)
        return refusal('api/unauthorized', 401)
      }
      const read = clientOf({ identity: undefined, token: 'secret', fetch: demanding, ...options }).state('a/b')
      await expect(read).rejects.toMatchObject({ code: 'api/unauthorized' })
      return [...found]
    }
    expect(await receivers({ urls: urls.slice(0, 1) })).toEqual([urls[0]])
    expect(await receivers({ tokenUrls: [urls[2]] })).toEqual([urls[2]])
  })
})

describe('the network time', () => {
  const MINUTE_MS = 60_000

  it('is not skewed by a single replica that reports a wrong time', async () => {
    const client = clientOf({ fetch: firstLies(forging('/v1/status', { timeMs: Date.now() + 60 * MINUTE_MS })) })
    const { validUntilMs } = await client.encode('logbook', 'append', entry(), 0)
    expect(Math.abs(validUntilMs - Date.now())).toBeLessThan(MINUTE_MS)
  })

  it.each([-60, 60])(
    "is no later than either the local time or a replica's time if too few replicas respond (replica clock off by %i min)",
    async (minutes) => {
      const lie = firstLies(forging('/v1/status', { timeMs: Date.now() + minutes * MINUTE_MS }))
      const client = clientOf({ urls: [urls[0], 'http://127.0.0.1:1'], fetch: lie })
      const { validUntilMs } = await client.encode('logbook', 'append', entry(), 0)
      expect(validUntilMs).toBeLessThan(Date.now() + (Math.min(0, minutes) + 1) * MINUTE_MS)
    },
  )

  it("is measured again when the client's clock jumps", async () => {
    let errorMs = 0
    const client = clientOf({ clock: { ...machineClock, nowMs: () => Date.now() + errorMs } })
    for (errorMs of [-60 * MINUTE_MS, 0, 60 * MINUTE_MS]) {
      expect((await client.submit('logbook', 'append', entry())).status).toBe('done')
      expect(Math.abs(client.clockAheadMs - errorMs)).toBeLessThan(MINUTE_MS)
    }
  })
})

describe('a transaction stored as only its id and bytes', () => {
  it('can be submitted and executed', async () => {
    const { id, bytes } = await clientOf().encode('logbook', 'append', entry())
    expect(await clientOf().submitEncoded({ id, bytes })).toMatchObject({ transaction: id, status: 'done' })
  })

  it('has its expiry time reported in the error if its outcome is unknown', async () => {
    const { id, bytes, validUntilMs } = await clientOf().encode('logbook', 'append', entry())
    const client = clientOf({
      fetch: (url, init) => (init?.method === 'POST' ? Promise.reject(new Error('reset')) : fetch(url, init)),
    })
    await expect(client.submitEncoded({ id, bytes })).rejects.toMatchObject({ transaction: { id, validUntilMs } })
  })
})
