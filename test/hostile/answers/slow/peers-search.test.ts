import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { MIB } from '../../../../src/base/units.ts'
import { viewsAnswer } from '../../../../src/node/api/views.ts'
import { ANNOUNCED_MAX, FOUND_MAX, HINT_AGE_MS_MAX, SHARED_MS_MAX } from '../../../../src/node/joining/address-book.ts'
import { ANSWER_MS_MAX, ANSWER_PRICES_MS } from '../../../../src/node/joining/link-reader.ts'
import { PAUSE_MS_MAX, PEER_CHANGES_MAX } from '../../../../src/node/joining/search-pace.ts'
import { HINT_DIALS_MAX } from '../../../../src/node/joining/source-accounts.ts'
import { HINTS_MAX, PEER_PORTS_MAX, readViewsPage } from '../../../../src/node/joining/views-page.ts'
import { VIEWS_ANSWER_BYTES_MAX } from '../../../../src/p2p/view-stream.ts'
import { LINK_VALUES_MAX } from '../../../../src/protocol/codec/view-links-density.ts'
import { SAVED_MS_MAX, WASTE_MS_PER_SECOND } from '../../../../src/replica/index.ts'
import { foundAlone, growToFour } from '../../../support/grown-network.ts'
import { type InProcessNetwork, testReplica } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import { emptyObjects } from '../faulty-founder.ts'
import { type Answer, keyOf, simulatedSearch } from '../simulated-search.ts'

/** Replica 3 searches for the voters. Replica 0 is faulty, 1 is correct, and 2 cannot be reached at its own address. */

const SECONDS = shortOrLong(60, 550)
const STRANGER = 9
const at = (port: number) => `/ip4/127.0.0.1/tcp/${port}`
const many = (length: number, from = 1_000) => Array.from({ length }, (_, i) => at(from + i))
const costliest = Buffer.from(`{"links":${emptyObjects(VIEWS_ANSWER_BYTES_MAX - 20)}}`)
const costliestMs = (costliest.length / MIB) * ANSWER_PRICES_MS.mebibyte
const affordable = Math.ceil((SAVED_MS_MAX.views + WASTE_MS_PER_SECOND.views * SECONDS) / costliestMs)

let network: InProcessNetwork
let sim: ReturnType<typeof simulatedSearch>

beforeAll(async () => {
  network = await foundAlone()
  await growToFour(network)
})
beforeEach(() => {
  sim = simulatedSearch(network)
})
afterEach(async () => {
  vi.restoreAllMocks()
  await sim.search.stop()
})
afterAll(() => network.close())

const truth = (after: number) =>
  viewsAnswer({ context: network.get(1).replica.context, ledger: network.get(1).ledger }, after)
const hinting = (addresses: readonly string[]) => (after: number) => ({ ...truth(after), addresses })

describe('V5: the search for voters', () => {
  it.each<[string, Answer]>([
    ['forges view links', (after) => ({ links: truth(after).links.map((link) => ({ ...link, replicas: [] })) })],
    ['hides the later views', () => ({ links: [] })],
    ['never answers', () => undefined],
    [
      'sends its view links slowly, one at a time',
      (after) => sim.scheduler.pause(ANSWER_MS_MAX / 2).then(() => ({ links: truth(after).links.slice(0, 1) })),
    ],
    ['names addresses that stall', hinting(many(HINTS_MAX))],
  ])('is not held up by a peer that %s', async (_, answer) => {
    sim.connect(0, answer)
    await sim.pass(1_000)
    sim.owners.set(at(2), 2)
    sim.connect(1, hinting([at(2)]))
    await sim.pass(1_000)
    expect([sim.context.views.newest.replicas.length, sim.hintsOf(2)]).toEqual([4, [at(2)]])
    sim.routes.clear()
    await sim.pass(2 * ANSWER_MS_MAX)
  })

  it("charges a peer's time budget for a response that would be too expensive to parse, without parsing it (P3)", async () => {
    const parse = vi.spyOn(JSON, 'parse')
    sim.connect(0, () => costliest)
    await sim.pass(SECONDS * 1_000)
    expect(sim.requestsTo(0)).toBeLessThanOrEqual(affordable)
    expect(sim.counters.get('peers.throttled.views')).toBeGreaterThan(0)
    expect(parse.mock.calls.filter(([text]) => text.length > MIB)).toHaveLength(0)
  })

  it('shares one time budget among all unknown hosts that a peer suggests (P3)', async () => {
    for (const address of many(HINTS_MAX)) sim.owners.set(address, STRANGER)
    sim.answers.set(STRANGER, () => costliest)
    sim.connect(0, hinting(many(HINTS_MAX)))
    await sim.pass(SECONDS * 1_000)
    expect(sim.requestsTo(STRANGER)).toBeGreaterThan(0)
    expect(sim.requestsTo(STRANGER)).toBeLessThanOrEqual(affordable)
  })

  it('rate-limits dials to addresses that a peer suggests, and still reaches the end of a long list', async () => {
    for (const address of many(30)) sim.owners.set(address, 1)
    sim.owners.set(at(2), 2)
    sim.connect(1, truth)
    sim.connect(0, hinting([...many(30), at(2)]))
    await sim.pass(90_000)
    expect(sim.dialled.length).toBeLessThanOrEqual(HINT_DIALS_MAX + 90 / 2)
    expect([sim.hintsOf(1), sim.hintsOf(2)]).toEqual([[], [at(2)]])
  })

  it('is restarted only a limited number of times by a peer that keeps reconnecting, but still queries a new peer immediately', async () => {
    sim.connect(1, truth)
    for (let second = 0; second < SECONDS; second++) {
      sim.connect(0, truth)
      await sim.pass(500)
      sim.routes.delete(0)
      await sim.pass(500)
    }
    const searches = sim.counters.get('search.started')
    const whileBackingOff = 7
    expect(searches).toBeLessThanOrEqual(PEER_CHANGES_MAX + whileBackingOff + (SECONDS * 1_000) / PAUSE_MS_MAX)
    sim.connect(2, truth)
    await sim.pass(500)
    expect(sim.requestsTo(2)).toBe(1)
  })

  it('truncates the lists in a response before processing their items', () => {
    const length = LINK_VALUES_MAX / 4
    const page = { links: [], addresses: [...Array(length).fill(''), at(1)], peerPorts: Array(length).fill(2) }
    const { hints } = readViewsPage(sim.context.sha256, Buffer.from(JSON.stringify(page)), '127.0.0.1')
    expect(hints).toEqual(Array(PEER_PORTS_MAX).fill(at(2)))
  })
})

describe('V5: an address hint', () => {
  it('about an offline voter is not passed on, and is forgotten when the voter returns', async () => {
    sim.owners.set(at(666), 2)
    sim.connect(0, hinting([at(666)]))
    await sim.pass(1_000)
    expect(sim.hintsOf(2)).toEqual([at(666)])
    expect(sim.search.whereabouts().addresses).not.toContain(at(666))
    sim.connect(2, truth)
    await sim.pass(PAUSE_MS_MAX)
    expect([sim.hintsOf(2), sim.openBook().found]).toEqual([[], []])
  })

  it('is passed on if it comes from the voter itself', async () => {
    sim.owners.set(at(2), 2)
    sim.connect(2, (after) => ({ ...truth(after), peerPorts: [2] }))
    sim.routes.set(2, 'inbound')
    await sim.pass(1_000)
    expect(sim.search.whereabouts().addresses).toContain(at(2))
  })

  it('is a fallback for an entry in `peers`, and is passed on before it, but only while it works', () => {
    sim.book.configure({ 2: [at(1)] })
    sim.book.note({ peerId: keyOf(2), address: at(2), source: keyOf(2) })
    const peer = { id: 2, ...testReplica(2) }
    expect(sim.book.peers.at(-1)).toMatchObject({ addresses: [at(1)], hints: [at(2)], announced: [at(2)] })
    expect(sim.book.firstHand(peer)).toEqual([at(2), at(1)])
    sim.scheduler.nowMs += SHARED_MS_MAX
    expect([sim.book.firstHand(peer), sim.hintsOf(2)]).toEqual([[at(1)], [at(2)]])
  })

  it('is kept while all regular addresses work only if it is a WebSocket address that the voter announced', async () => {
    const [announced, relay] = [`${at(2)}/wss`, `${at(666)}/wss`]
    for (const address of [announced, relay, at(3)]) sim.owners.set(address, 2)
    sim.connect(0, hinting([relay]))
    sim.connect(1, truth)
    sim.connect(2, hinting([announced, at(3)]))
    await sim.pass(PAUSE_MS_MAX)
    expect(sim.dialled).not.toContain(at(3))
    expect(sim.hintsOf(2)).toEqual([announced])
    expect(sim.search.whereabouts().addresses).toContain(announced)
  })

  it('leads to a voter that has taken over the former address of another', async () => {
    sim.book.configure({ 1: [at(1)] })
    vi.spyOn(sim.book, 'configure').mockReturnValue()
    sim.owners.set(at(1), 2)
    sim.connect(1, hinting([at(1)]))
    sim.routes.set(1, 'inbound')
    await sim.pass(1_000)
    expect(sim.hintsOf(2)).toEqual([at(1)])
  })

  it('is kept for each of 28 voters that have all moved, although each reports all the others', () => {
    const keys = Array.from({ length: 28 }, (_, i) => `key${i}`)
    for (const source of keys)
      for (const [i, peerId] of keys.entries()) sim.book.note({ peerId, address: at(i), source })
    expect(sim.openBook().found.map(({ peerId, source }) => [peerId, source])).toEqual(
      keys.map((key) => [key, key]).reverse(),
    )
  })

  it('is one of a limited number that a voter can announce for itself', () => {
    for (const address of many(20)) sim.book.note({ peerId: keyOf(2), address, source: keyOf(2) })
    expect(sim.hintsOf(2)).toEqual(many(20).reverse().slice(0, ANNOUNCED_MAX))
  })

  it('that two peers reported survives a flood of false hints from the first of them', () => {
    for (const id of [0, 1]) sim.book.note({ peerId: keyOf(2), address: at(2), source: keyOf(id) })
    for (const address of many(10)) sim.book.note({ peerId: keyOf(2), address, source: keyOf(0) })
    expect(sim.hintsOf(2)).toHaveLength(3)
    for (const address of many(FOUND_MAX, 2_000)) sim.book.note({ peerId: address, address, source: keyOf(0) })
    expect([sim.hintsOf(2), sim.book.found.length]).toEqual([[at(2)], FOUND_MAX])
  })

  it('from release 0.7.0 is loaded, is saved again in a compatible format, and expires even across restarts', () => {
    const path = join(sim.data, 'addresses')
    writeFileSync(path, `${keyOf(2)} ${at(2)}\n`)
    const running = sim.openBook()
    expect(readFileSync(path, 'utf8').split(' ', 2)).toEqual([keyOf(2), at(2)])
    sim.scheduler.nowMs += HINT_AGE_MS_MAX
    running.note({ peerId: keyOf(2), address: at(12), source: keyOf(2) })
    expect(sim.openBook().found.map(({ address }) => address)).toEqual([at(12), at(2)])
    sim.scheduler.nowMs += 1
    running.note({ peerId: keyOf(2), address: at(13), source: keyOf(2) })
    expect(sim.openBook().found.map(({ address }) => address)).toEqual([at(13), at(12)])
  })

  it("keeps a voter's last working address for years and through a flood, but not a stranger's", () => {
    sim.book.note({ peerId: keyOf(2), address: at(12), source: keyOf(0) })
    for (const address of many(FOUND_MAX, 2_000)) sim.book.note({ peerId: address, address, source: keyOf(0) })
    sim.scheduler.nowMs += 500 * HINT_AGE_MS_MAX
    sim.book.review()
    expect(sim.openBook().found).toMatchObject([{ peerId: keyOf(2), address: at(12) }])
  })
})
