import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { MIB } from '../../../../src/base/units.ts'
import { heightKey } from '../../../../src/ledger/keyspaces.ts'
import type { Frame, SnapshotReply } from '../../../../src/protocol/codec/frame.ts'
import type { Status } from '../../../../src/protocol/codec/peer-status.ts'
import { decodeChunk, decodeManifest, encodeChunk, encodeManifest } from '../../../../src/protocol/codec/snapshot.ts'
import { encodeViewLinks } from '../../../../src/protocol/codec/view-links.ts'
import { encodeWire, FIELDS_MAX, wire } from '../../../../src/protocol/codec/wire.ts'
import { LIMITS } from '../../../../src/protocol/types/index.ts'
import { viewLinks } from '../../../../src/replica/index.ts'
import { transportMs } from '../../../../src/replica/peering/peer-time.ts'
import { HeaderComparison } from '../../../../src/replica/status/header-comparison.ts'
import { silent, statusOf, until } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import { emptyObjects, FaultyFounder, FOUNDER, type Rewrite, VICTIM } from '../faulty-founder.ts'

/** What a replica takes from a peer's frames, other than signed consensus messages. */

const BYTES = shortOrLong(2 * MIB, 15 * MIB)
const HUGE = Number.MAX_SAFE_INTEGER
const junk = (bytes: number) => new Uint8Array(bytes).fill(7)
const denseLinks = Buffer.from(emptyObjects(BYTES))
const denseBlock = encodeWire(wire.WholeBlock, {
  receipts: Array(FIELDS_MAX.lists).fill(junk(Math.floor(BYTES / FIELDS_MAX.lists))),
})

let site: FaultyFounder

beforeAll(async () => {
  site = await FaultyFounder.grow()
})
beforeEach(() => site.reset())
afterEach(() => vi.restoreAllMocks())
afterAll(() => site.network.close())

const on =
  <K extends Frame['kind']>(kind: K, rewrite: (frame: Extract<Frame, { kind: K }>) => Frame | undefined): Rewrite =>
  (frame) =>
    frame.kind === kind ? rewrite(frame as Extract<Frame, { kind: K }>) : frame

const withhold = (kind: Frame['kind']) => on(kind, () => undefined)
const claim = (claims: Partial<Status>) => on('status', (it) => ({ ...it, status: { ...it.status, ...claims } }))

/** Replaces one part of the snapshot replies that have it. */
const onPart = <P extends Exclude<keyof SnapshotReply, 'height'>>(
  part: P,
  rewrite: (real: SnapshotReply[P]) => SnapshotReply[P] | undefined,
) =>
  on('snapshot-reply', (frame) => {
    if (frame.reply[part].length === 0) return frame
    const sent = rewrite(frame.reply[part])
    return sent && { ...frame, reply: { ...frame.reply, [part]: sent } }
  })

const BLOCK_FAULTS: [string, Rewrite][] = [
  ['lies about blocks', onPart('blocks', (blocks) => blocks.map((it) => it.with(20, (it[20] ?? 0) ^ 1)))],
  ['withholds blocks', onPart('blocks', () => undefined)],
  ['sends the costliest block', onPart('blocks', () => [denseBlock])],
]

async function expectCaughtUp(): Promise<void> {
  const height = await site.network.written([1, VICTIM])
  expect(site.victim.ledger.header(height)?.hash).toBe(site.network.get(1).ledger.header(height)?.hash)
  expect(site.victim.replica.status().health).toBe('running')
}

function watchParsing(): () => number {
  const parse = vi.spyOn(JSON, 'parse')
  return () => parse.mock.calls.filter(([text]) => text?.length >= BYTES).length
}

describe('an up-to-date voter', () => {
  it.each<[string, Rewrite]>([
    ["invents the voter's earlier votes", on('told', (it) => ({ ...it, envelopes: [junk(200)] }))],
    ["withholds the voter's earlier votes", withhold('told')],
    [
      'returns a megabyte of junk as earlier votes',
      on('told', (it) => ({ ...it, envelopes: [junk(500_000), junk(500_000)] })),
    ],
    ['claims to be far ahead', claim({ view: 99, regency: HUGE, final: HUGE, snapshot: HUGE, oldest: HUGE })],
    ['claims a lost disk and a slow line', claim({ abstention: 'lost', abstainsUntil: HUGE, roundTripMs: 2 ** 31 })],
    ['sends no status', withhold('status')],
    [
      'fills its status with reports of duplicate processes',
      claim({ twins: Array(2 * LIMITS.replicasMax).fill({ replica: VICTIM, instance: 1 }) }),
    ],
  ])('votes even if a peer %s', async (name, fault) => {
    site.strike(fault)
    const { replica, counters } = await site.start()
    await until(() => replica.network().silent.every((it) => it.replica === FOUNDER), 'it votes')
    expect(await site.network.append(VICTIM, name)).toMatchObject({ kind: 'final' })
    await expectCaughtUp()
    expect([counters.get('unknown-votes'), counters.get('snapshot.installed')]).toEqual([0, 0])
  })

  it.each<[string, Rewrite]>([
    ['too low', on('read-index', (it) => ({ ...it, height: 0 }))],
    ['too high', on('read-index', (it) => ({ ...it, height: HUGE }))],
    ['withheld', withhold('read-index')],
  ])("reads the latest write even if one peer's read index is %s", async (name, fault) => {
    const args = { category: 'test', subject: 's', payload: name }
    const { height } = await site.network.call(1, site.network.identity(1), 'logbook', 'append', args)
    site.strike(fault)
    const { replica } = await site.start()
    let freshAt = 0
    replica.awaitFresh(() => {
      freshAt = replica.finalHeight
    })
    await until(() => freshAt > 0, 'the read is fresh')
    expect(freshAt).toBeGreaterThanOrEqual(height)
  })

  const noParts = { manifest: new Uint8Array(), chunks: [] }
  it.each<[string, Frame]>([
    ['a recovery link', { kind: 'recovery', link: denseLinks }],
    ['evidence', { kind: 'evidence', first: junk(BYTES / 2), second: junk(BYTES / 2) }],
    ['the STOPs of a regency change', { kind: 'installation', stops: Array(64).fill(junk(BYTES / 64)) }],
    [
      'a block for header comparison',
      { kind: 'compared', block: { height: 1, header: junk(BYTES), receipts: [], changes: [] } },
    ],
    ['a block for a repair', { kind: 'snapshot-reply', reply: { ...noParts, height: 0, blocks: [denseBlock] } }],
    ['a snapshot', { kind: 'snapshot-reply', reply: { ...noParts, height: 1, blocks: [denseBlock] } }],
    ['a block for backfilling', { kind: 'snapshot-reply', reply: { ...noParts, height: HUGE, blocks: [denseBlock] } }],
  ])("charges a peer's time budget for junk sent as %s, without parsing the junk as JSON (P3)", async (_, frame) => {
    const { replica, counters } = await site.start()
    const charge = vi.spyOn(replica.peerTime, 'charge')
    const parsed = watchParsing()
    await site.send(frame)
    const handled = () => counters.get('peers.bytes.pulls') + counters.get('peers.bytes.proofs')
    await until(() => handled() >= BYTES, 'the frame is handled')
    const charged = charge.mock.calls.filter(([peer, of]) => peer === FOUNDER && ['pulls', 'proofs'].includes(of))
    expect(Math.max(...charged.map(([, , ms]) => ms))).toBeGreaterThanOrEqual(transportMs(BYTES))
    expect([parsed(), replica.evidence()]).toEqual([0, []])
  })

  it('rejects a recovery that nobody has signed', async () => {
    const { replica, ledger, counters } = await site.start()
    const [link = expect.fail()] = viewLinks(replica.context, ledger, 1)
    const recovery = { reason: 'the founder says so', timeMs: Date.now(), signatures: [] }
    await site.send({ kind: 'recovery', link: encodeViewLinks([{ ...link, view: { ...link.view, id: 4 }, recovery }]) })
    await until(() => counters.get('rejected.bad-recovery') === 1, 'it is rejected')
    expect(replica.status().view).toBe(3)
  })

  it.each(BLOCK_FAULTS)('backfills missing blocks even if a peer %s', async (_, fault) => {
    const pruned = await site.network.openLedger(VICTIM)
    await pruned.prune(4)
    await pruned.close()
    const strikes = site.strike(fault)
    const { ledger } = await site.start()
    await until(() => ledger.oldest() <= 1, 'the gap is filled')
    expect(strikes()).toBeGreaterThan(0)
    expect(ledger.whole(2)?.receipts).toEqual(site.network.get(1).ledger.whole(2)?.receipts)
  })

  it.each(shortOrLong(BLOCK_FAULTS.slice(0, 1), BLOCK_FAULTS))(
    'repairs a damaged block even if a peer %s',
    async (_, fault) => {
      site.strike(fault)
      const { ledger, counters } = await site.start()
      await site.network.database(VICTIM).put(heightKey('content', 2), Buffer.from('damaged'))
      await until(() => counters.get('scrub.repaired') > 0, 'the block is repaired')
      expect(ledger.whole(2)?.receipts).toEqual(site.network.get(1).ledger.whole(2)?.receipts)
    },
  )
})

it('N8: a diverged replica asks peers in turn until one returns the certified block for comparison', () => {
  const { replica, ledger, counters } = site.network.get(1)
  const [own = expect.fail(), certified = expect.fail()] = [ledger.header(1), ledger.header(2)]
  const send = vi.fn((_to: number) => true)
  let nowMs = 0
  const modules = { clock: { monotonicMs: () => nowMs }, counters, logger: silent, transport: { send } }
  const comparison = new HeaderComparison({ ...(modules as never), context: replica.context })
  comparison.diverged({ own: { sealed: own, receipts: [], transactions: [] }, certified } as never)
  for (const header of [own.bytes, undefined, certified.bytes]) {
    expect(comparison.difference).toBeUndefined()
    const [peer] = send.mock.lastCall ?? expect.fail()
    if (header) comparison.take(peer, { kind: 'compared', block: { height: 1, header, receipts: [], changes: [] } })
    nowMs += 1_000
    comparison.ask()
  }
  expect([send.mock.calls.map(([to]) => to), comparison.difference?.field]).toEqual([[0, 2, 3], 'height'])
})

describe('a replica that knows only the founding view', () => {
  beforeEach(() => site.network.loseDisk(VICTIM))

  const withBody = (body: Uint8Array) =>
    on('reply', (it) => ({
      ...it,
      reply: { ...it.reply, blocks: it.reply.blocks.slice(0, 1).map((block) => ({ ...block, body })) },
    }))

  it.each<[string, Rewrite]>([
    ['lies about blocks', withBody(junk(100))],
    ['withholds blocks', withhold('reply')],
    ['sends the costliest block', withBody(denseBlock)],
  ])('catches up even if the founder %s (V5)', async (_, fault) => {
    const strikes = site.strike(fault)
    const { replica } = await site.start({ abstains: true })
    await until(() => replica.status().view === 3 || strikes() > 30, 'it catches up, or asks only the founder')
    expect(replica.status().view).toBe(3)
    await expectCaughtUp()
  })

  it("trusts neither the founder's clock nor the founder's report of a duplicate process (V5)", async () => {
    let instance = 0
    const inputs: string[] = []
    site.others = () => undefined
    site.founder = (frame) => {
      if (frame.kind === 'pong') return { ...frame, timeMs: frame.timeMs + 86_400_000 }
      const status = statusOf({ final: 0, twins: [{ replica: VICTIM, instance }] })
      return frame.kind === 'status' ? { ...frame, status } : undefined
    }
    const observe = (event) => event.kind === 'input' && inputs.push(event.input.kind)
    const { replica } = await site.start({ abstains: true, observe, instance: 7 })
    instance = 7
    inputs.length = 0
    await until(() => inputs.filter((kind) => kind === 'status').length > 2, 'the founder has reported')
    await until(() => replica.peers()[0]?.roundTripMs !== undefined, 'the founder has told the time')
    expect([replica.status().clockAheadMs, inputs.includes('twin')]).toEqual([0, false])
  })

  const inManifest = (changes: object) =>
    onPart('manifest', (bytes) => {
      const real = decodeManifest(site.network.get(1).replica.context.sha256, bytes) ?? expect.fail()
      return encodeManifest({ ...real, ...changes })
    })
  const withRows = (length: number) =>
    onPart('chunks', ([bytes = expect.fail()]) => {
      const rows = Array.from({ length }, (_, i) => ({ key: `key ${i}`, value: junk(32) }))
      return [encodeChunk({ path: decodeChunk(bytes)?.path ?? '', rows })]
    })

  it.each<[string, Rewrite]>([
    ['lies in the manifest', inManifest({ chunks: [{ path: '', slot: junk(32) }] })],
    ['withholds the manifest', onPart('manifest', () => undefined)],
    ['sends the costliest manifest', inManifest({ views: denseLinks })],
    ['lies in a chunk', withRows(2)],
    ['withholds chunks', onPart('chunks', () => undefined)],
    ['repeats a chunk', onPart('chunks', ([chunk]) => Array(LIMITS.fetchItemsMax).fill(chunk))],
    ['sends the costliest chunk', withRows(Math.floor(BYTES / 50))],
    ...shortOrLong([], BLOCK_FAULTS),
  ])('adopts a snapshot even if the founder %s', async (_, fault) => {
    const parsed = watchParsing()
    const strikes = site.strike(fault, claim({ oldest: 5 }))
    const { counters, ledger } = await site.start({ abstains: true })
    const putChunk = vi.spyOn(ledger.staging, 'putChunk')
    await until(() => counters.get('snapshot.installed') > 0, 'the snapshot is installed')
    await expectCaughtUp()
    expect(strikes()).toBeGreaterThan(0)
    expect(parsed()).toBe(0)
    expect(counters.get('snapshot.chunks')).toBeLessThan(LIMITS.fetchItemsMax)
    expect(Math.max(...putChunk.mock.calls.map(([, { rows }]) => rows.length))).toBeLessThan(1_000)
  })
})
