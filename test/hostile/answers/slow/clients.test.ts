import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { networkClockOf } from '../../../../src/apps/gateway/network.ts'
import { Recoveries } from '../../../../src/apps/gateway/recovery/recoveries.ts'
import { BlockReader } from '../../../../src/apps/operations/block-reader.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { machineClock } from '../../../../src/client/transport/environment.ts'
import { RESPONSE_BYTES_MAX } from '../../../../src/client/transport/response-text.ts'
import { type EtalonClient, LightClient, OutcomeUnknownError, readStateFile } from '../../../../src/entries/client.ts'
import { foundAlone, growToFour } from '../../../support/grown-network.ts'
import type { InProcessNetwork } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import * as stand from '../../../support/stand-ins.ts'
import { type Address, down, mute, problem } from '../../../support/stand-ins.ts'
import { endless, inflated } from '../costly-json.ts'

/** Every request of the SDK, against one faulty voter of a network that has grown from one voter to four. */

const KEY = stand.memberKey('late')
const QUERY = ['identity', 'member', stand.memberArgs('late')] as const
const ENTRY = { category: 'c', subject: 's', payload: 'p' }
const MEMBER = { name: 'late' }

let network: InProcessNetwork
const urls: string[] = []
/** The receipt of the write that the liar denies. */
let late: Awaited<ReturnType<typeof stand.enroll>>
/** A client that was in use before the network grew. */
let veteran: EtalonClient
const veteranAddresses: Address[] = [down, down, down, down]

const live = (id: number) => stand.live(urls[id])
/** The liar always answers first. */
const far =
  (id: number): Address =>
  async (url, init) => {
    await sleep(5)
    return live(id)(url, init)
  }
const clientWith = (faulty: Address, options = {}) => stand.clientOf(network, [faulty, far(0), far(1), far(2)], options)

beforeAll(async () => {
  network = await foundAlone()
  urls.push(await network.serve(0))
  veteranAddresses[1] = live(0)
  veteran = stand.clientOf(network, veteranAddresses)
  await stand.enroll(veteran, 'early')
  await veteran.query('identity', 'member', stand.memberArgs('early'), { fresh: true })
  await growToFour(network)
  for (const id of [1, 2, 3]) urls.push(await network.serve(id))
  late = await stand.enroll(stand.clientOf(network, [live(0)]), 'late')
  await network.settled([0, 1, 2, 3])
})
afterAll(() => network.close())
afterEach(() => vi.unstubAllGlobals())

/** Each makes one call, and checks that its result is the true one. */
const CALLS: Record<string, (client: EtalonClient) => Promise<void>> = {
  'a fresh query': async (client) => expect(await client.query(...QUERY, { fresh: true })).toMatchObject(MEMBER),
  confirmedQuery: async (client) => expect((await client.confirmedQuery(...QUERY)).value).toMatchObject(MEMBER),
  quorumState: async (client) => expect((await client.quorumState(KEY)).value).toMatchObject(MEMBER),
  state: async (client) => expect((await client.state(KEY)).value).toMatchObject(MEMBER),
  height: async (client) => expect(await client.height()).toBeGreaterThanOrEqual(late.height),
  block: async (client) => expect((await client.block(late.height)).hash).toBe(late.proven.sealed.hash),
  receipt: async (client) => expect((await client.receipt(late.proven.receipt.transaction)).height).toBe(late.height),
  submit: async (client) => expect((await client.submit('logbook', 'append', ENTRY)).status).toBe('done'),
  async stateFile(client) {
    const light = new LightClient(network.genesis, nativeSuite)
    expect(readStateFile(light, nativeSuite.sha256, await client.stateFile(KEY)).value).toMatchObject(MEMBER)
  },
}

/** Claims to be the only voter of a network without blocks, which needs no key. */
const founder: Address = ({ pathname, search }) => {
  if (search.includes('settled=true')) return Response.json({ height: 0, replica: 0, certificate: null })
  if (pathname.startsWith('/v1/query/')) return Response.json({ height: late.height, value: { name: 'invented' } })
  if (pathname === '/v1/views') return Response.json({ view: 0, links: [] })
  if (pathname === '/v1/status') return Response.json({ view: 0, finalized: 0, timeMs: Date.now() })
  return problem('identity/unknown-member', 403)
}

const except =
  (route: RegExp, faulty: Address, otherwise: Address): Address =>
  (url, init) =>
    (route.test(url.pathname + url.search) ? faulty : otherwise)(url, init)

/** Returns a real replica's answers, after a change. */
const changed =
  (change: (document: object, url: URL) => object): Address =>
  async (url, init) => {
    const response = await live(3)(url, init)
    return Response.json(change(await response.json(), url), { status: response.status })
  }

/** Returns a clock on which only the requests to `staller` time out, and do so at once. */
function stalling() {
  let newestTimer = () => undefined
  const after = (ms: number, callback: () => undefined) => {
    newestTimer = callback
    return machineClock.after(ms, callback)
  }
  const staller: Address = (url, init) => {
    setImmediate(newestTimer)
    return mute(url, init)
  }
  return { clock: { ...machineClock, after }, staller }
}

describe.each(Object.entries(CALLS))('%s gives the correct result even if one voter', (_, call) => {
  it("pretends to be the network's only voter", () => call(clientWith(founder)))

  it('forges view links', () => {
    const forged = changed(({ links }) => ({ view: 9, links: links.map((link) => ({ ...link, replicas: [] })) }))
    return call(clientWith(except(/views/, forged, live(3))))
  })

  it.each([
    ['on every request', /./],
    ['on requests for view links', /views\?after=\d$/],
  ])('stalls %s', (_, route) => {
    const { clock, staller } = stalling()
    return call(clientWith(except(route, staller, live(3)), { clock }))
  })

  it('never ends its responses', async () => {
    const reads: { bytes: number }[] = []
    await call(clientWith(() => endless(reads[reads.push({ bytes: 0 }) - 1])))
    expect(reads).not.toEqual([])
    for (const { bytes } of reads) expect(bytes).toBeLessThan(1.5 * RESPONSE_BYTES_MAX)
  })
})

describe("a voter that pretends to be the network's only voter", () => {
  it('does not fool a client that has known the network since its first view', async () => {
    expect(veteran.light.newestView).toBe(0)
    veteranAddresses.splice(0, 4, founder, far(0), far(1), far(2))
    await CALLS['a fresh query'](veteran)
  })

  it('cannot get a query result confirmed if the client knows the address of only one other voter', async () => {
    // Answers from different heights might agree later, so the client retries until its timeout.
    const client = stand.clientOf(network, [founder, far(0)], { timeoutMs: 5_000 })
    await expect(client.confirmedQuery(...QUERY)).rejects.toMatchObject({ code: 'client/no-quorum' })
  })

  it("cannot move a client's estimate of the network time into the future", async () => {
    const client = clientWith(except(/status/, () => Response.json({ timeMs: Date.now() + 86_400_000 }), founder))
    await client.encode('logbook', 'append', ENTRY)
    expect(client.clockAheadMs).toBeGreaterThanOrEqual(0)
  })

  it('cannot make a client believe that a transaction from the first view was never executed', async () => {
    const [first, second] = await Promise.all([1, 2].map((height) => network.client(urls[0]).block(height)))
    const validUntilMs = Date.parse(second.time) - 1
    const status = () => Response.json({ view: 0, finalized: 2, timeMs: Date.now() })
    const denying = except(/transactions/, () => problem('transaction/unknown', 404), founder)
    const liar = except(/blocks/, () => Response.json(second), except(/status/, status, denying))
    const transaction = { id: first.transactions[0].id, bytes: new Uint8Array(1), validUntilMs }
    expect(await clientWith(liar).outcome(transaction)).toMatchObject({ height: 1 })
  })

  it('cannot make the client treat a transaction as refused when it may still execute', async () => {
    const full = (otherwise: Address) => except(/transactions/, () => problem('replica/disk-full', 507), otherwise)
    const client = stand.clientOf(network, [founder, far(0), far(1), far(2)].map(full))
    await expect(client.submit('logbook', 'append', ENTRY)).rejects.toBeInstanceOf(OutcomeUnknownError)
  })

  it("cannot stop a client's block stream by claiming that a block is pruned while another replica is catching up", async () => {
    let asked = 0
    const catchingUp: Address = (url, init) => (asked++ === 0 ? problem('read/behind', 503) : live(0)(url, init))
    const addresses = [
      except(/blocks/, () => problem('block/pruned', 410), founder),
      except(/blocks/, catchingUp, far(0)),
    ]
    expect((await stand.clientOf(network, addresses).blocks(1).next()).value).toMatchObject({ height: 1 })
  })
})

it.each(['a fresh query', 'quorumState', 'height'])('%s does not wait for a silent voter', (name) =>
  CALLS[name](clientWith(mute, { timeoutMs: 1e9 })),
)

it('a client with one address marks a refusal as unconfirmed, and still reads and writes', async () => {
  const client = stand.clientOf(network, [live(0)])
  await expect(client.query('identity', 'nothing', {})).rejects.toMatchObject({ unconfirmed: true })
  for (const name of ['state', 'height', 'submit']) await CALLS[name](client)
})

it('a client stops asking a voter for view links after two slow responses with only one link each', async () => {
  let [skippedMs, pages] = [0, 0]
  const dripping = changed(({ view, links }) => {
    skippedMs += 190_000
    pages += 1
    return { view, links: links.slice(0, 1) }
  })
  const clock = { ...machineClock, monotonicMs: () => performance.now() + skippedMs }
  await CALLS.state(clientWith(except(/views/, dripping, live(3)), { clock }))
  expect(pages).toBe(2)
})

it("extra fields in a voter's view links end up in neither a state file nor a block export", async () => {
  const padded = changed(({ view, links }) => ({ view, links: links.map((link) => ({ ...link, note: 'invented' })) }))
  const liar = except(/views/, padded, live(3))
  await CALLS.stateFile(clientWith(liar))
  const reader = new BlockReader(network.genesis, [urls[3]], {
    fetch: async (url, init) => liar(new URL(url), init),
    timeoutMs: 200_000,
  })
  await reader.blocks(late.height, late.height).next()
  // Another replica's certificates may hold a different quorum of signatures.
  expect(reader.links(0, 3)).toEqual((await (await fetch(`${urls[3]}/v1/views`)).json()).links)
})

describe('a gateway', () => {
  /** Its timeouts are fixed, so the correct voters answer from memory. */
  async function networkWith(faulty: Address) {
    const { links } = await (await fetch(`${urls[0]}/v1/views`)).json()
    vi.stubGlobal('fetch', async (address: string, init: RequestInit) => {
      const url = new URL(address)
      if (url.port === '1') return faulty(url, init)
      await sleep(5)
      return Response.json({ view: 3, timeMs: Date.now(), links: links.slice(Number(url.searchParams.get('after'))) })
    })
    const addresses = [1, 2, 3, 4].map((port) => `http://127.0.0.1:${port}`)
    return { client: network.client(...addresses), organization: 'org0', urls: addresses }
  }

  describe.each<[string, Address]>([
    ['lies', () => Response.json({ view: 0, links: [], timeMs: Date.now() + 86_400_000 })],
    ['stalls', mute],
    ['sends empty links', () => Response.json({ view: 9, links: Array(shortOrLong(1_000, 1_300_000)).fill({}) })],
  ])('whose first configured voter %s', (_, faulty) => {
    it('still learns of the newest view', async () => {
      const reached = await networkWith(faulty)
      await new Recoveries(reached, 0).learn()
      expect(reached.client.light.newestView).toBe(3)
    })

    it('does not move its estimate of the network time into the future', async () => {
      expect(await networkClockOf(await networkWith(faulty)).nowMs()).toBeLessThanOrEqual(Date.now())
    })
  })
})

describe('a block response above the usual size limit', () => {
  const long: Address = async (url, init) =>
    new Response((await (await live(0)(url, init)).text()) + ' '.repeat(RESPONSE_BYTES_MAX))
  const clientAt = (...blocks: readonly Address[]) =>
    stand.clientOf(
      network,
      blocks.map((address, id) => except(/blocks/, address, live(id))),
    )
  const pruned = () => problem('block/pruned', 410)
  const behind = () => problem('read/behind', 503)

  it('is read from the only replica that has the block, even if a lying replica claims to be behind', () =>
    CALLS.block(clientAt(behind, pruned, pruned, long)))

  it("can still be used to prove the chain's height", () => CALLS.height(clientAt(long, long)))

  it('is not downloaded in full from a lying replica if no other replica has reached that height', async () => {
    const read = { bytes: 0 }
    const block = clientAt(() => endless(read), behind, behind, behind).block(1e6)
    await expect(block).rejects.toMatchObject({ code: 'read/behind' })
    expect(read.bytes).toBeLessThan(1.5 * RESPONSE_BYTES_MAX)
  })
})

describe('a maliciously inflated response', () => {
  /** A true answer needs about 60 of these operations, and a list at its limit a few hundred. */
  const OPERATIONS_MAX = 1_500

  it.each([
    ['view links', 'state', () => '/v1/views?after=0', 4 * 2 ** 20],
    ['a state key', 'state', () => `/v1/state/${encodeURIComponent(KEY)}`, RESPONSE_BYTES_MAX],
    ['a receipt', 'receipt', () => `/v1/transactions/${late.proven.receipt.transaction}`, RESPONSE_BYTES_MAX],
    ['a block', 'block', () => `/v1/blocks/${late.height}/receipts`, RESPONSE_BYTES_MAX],
  ])(
    'to a request for %s costs the client a bounded number of decodings, hashes and signature checks',
    async (what, name, pathOf, bytes) => {
      let operations = 0
      const counted =
        (run) =>
        (...args) => {
          operations += 1
          return run(...args)
        }
      vi.stubGlobal('atob', counted(atob))
      const suite = {
        ...nativeSuite,
        sha256: counted(nativeSuite.sha256),
        verifyEd25519: counted(nativeSuite.verifyEd25519),
      }
      const path = pathOf()
      const genuine = await (await fetch(urls[3] + path)).text()
      let slowest = { ms: 0, name: '' }
      // Above 1.1 million characters, a client also limits the number of values.
      const sizes = shortOrLong([128 * 1024], [1_100_000, bytes])
      for (const answer of inflated(genuine, ...sizes)) {
        const costly = vi.fn(() => new Response(answer.text))
        const liar: Address = (url, init) =>
          (url.pathname + url.search).startsWith(path) ? costly() : live(3)(url, init)
        const startMs = performance.now()
        operations = 0
        await CALLS[name](clientWith(liar, { suite }))
        expect(costly, answer.name).toHaveBeenCalledOnce()
        expect(operations, answer.name).toBeLessThan(OPERATIONS_MAX)
        const ms = Math.round(performance.now() - startMs)
        if (ms > slowest.ms) slowest = { ms, name: answer.name }
      }
      console.log(`slowest answer for ${what}: ${slowest.name}, ${slowest.ms} ms`)
    },
  )
})
