import { afterEach, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { decodeReceipt } from '../../../../src/protocol/codec/block.ts'
import { decodeFrame } from '../../../../src/protocol/codec/frame.ts'
import type { WholeBlock } from '../../../../src/protocol/codec/snapshot.ts'
import { InProcessNetwork, PATIENT, until } from '../../../support/in-process.ts'
import { skippingClock } from '../../../support/skipping-clock.ts'
import { FORGERIES, passDedupWindow, verified, work } from '../support.ts'

/** Replicas 0 to 2 prune, and replica 3 is full. Replica 4 is a full observer in some tests. */

const PRUNING = { everyBlocks: 5, retainBlocks: 1 }
let network: InProcessNetwork

afterEach(async () => {
  await network.close()
  vi.restoreAllMocks()
})

const ledger = (id: number) => network.get(id).ledger
const history = (id: number) => network.get(id).replica.status().history ?? expect.fail()
const count = (id: number, name: string) => network.get(id).counters.get(name)
const idAt = (id: number, height: number) =>
  decodeReceipt(ledger(id).receipts(height)?.[0] ?? expect.fail())?.transaction ?? ''

async function start(ids: readonly number[], snapshots: InProcessNetwork['snapshots']) {
  network.snapshots = snapshots
  for (const id of ids) await network.start(id)
}

/** Stops replica 3 at block 3, and lets the others add so many blocks that they could prune past its tip. */
async function leaveBehind(options: Record<number, InProcessNetwork['snapshots']>) {
  network = new InProcessNetwork(4, PATIENT, { window: 2 })
  for (const id of [0, 1, 2]) await start([id], options[id] ?? { ...PRUNING, pruneWaitMs: 0 })
  await start([3], {})
  await work(network, 0, 3)
  const tip = await network.written([0, 3])
  const writtenMs = skippingClock.monotonicMs()
  const silentForMs = () => network.get(0).replica.peers().at(-1)?.silentForMs ?? Infinity
  await until(() => skippingClock.monotonicMs() - silentForMs() > writtenMs + 400, 'replica 3 has reported its tip')
  await network.stop(3)
  await work(network, 0, 14)
  passDedupWindow(network)
  await work(network, 0, 26)
  return tip
}

/** Replica 3 has adopted a snapshot. Only the stopped replica 2 has the blocks in its gap. */
async function withGap() {
  const tip = await leaveBehind({ 2: { everyBlocks: 5 } })
  await until(() => [0, 1].every((id) => ledger(id).oldest() > 10), 'two replicas have pruned')
  await network.stop(2)
  await start([3], {})
  await until(() => history(3).backfill === 'no-source', 'it has adopted a snapshot, and finds no source')
  return tip
}

describe('rules H1 and H2: a full replica with a gap', () => {
  it('keeps its blocks, reports the gap, and fills it once a voter that has all blocks is back', async () => {
    const tip = await withGap()
    const gap = { from: tip + 1, to: ledger(3).oldest() - 1 }
    expect(history(3)).toMatchObject({ full: true, gaps: [gap], holders: [], needed: 2 })
    await until(() => history(3).warning?.startsWith('No reachable replica holds') === true, 'it warns')
    await start([2], {})
    await until(() => history(3).backfill === undefined, 'the gap is filled')
    expect([ledger(3).oldest(), count(3, 'history.blocks-filled')]).toEqual([1, gap.to - gap.from + 1])
    expect(ledger(3).locate(idAt(2, gap.from))).toEqual({ height: gap.from, index: 0 })
    await until(() => history(0).holders.length === 2, 'the others hear of it')
    expect(history(0)).toMatchObject({ full: false, holders: [{ organization: 'org2' }, { organization: 'org3' }] })
    expect([history(0).warning, history(0).backfill]).toEqual([undefined, undefined])
    await network.stop(2)
    await until(() => history(0).warning?.startsWith('Only one reachable replica (org3)') === true, 'they warn')
    expect(await verified(network, 3)).toMatchObject({ oldest: 1 })
  })

  it('rejects forged blocks, pauses backfill while disk space is low, and does not refetch what the operator pruned', async () => {
    await withGap()
    const { oldest } = await verified(network, 3)
    network.freeBytes = 1_000 * 1024 ** 2
    await start([2, 3], {})
    const source = ledger(2)
    const whole = source.whole.bind(source)
    let forge = (block: WholeBlock) => block
    vi.spyOn(source, 'whole').mockImplementation((height) => {
      const block = whole(height)
      return block && height < oldest ? forge(block) : block
    })
    await until(() => history(3).backfill === 'disk-low', 'it leaves the space to new blocks')
    expect(network.get(3).replica.status().problem).toBeUndefined()
    network.freeBytes = 2 ** 40
    for (const forgery of Object.values(FORGERIES)) {
      forge = forgery
      const skipped = count(3, 'history.peers-skipped')
      await until(() => count(3, 'history.peers-skipped') > skipped, 'it has rejected the blocks')
      expect(ledger(3).oldest()).toBe(oldest)
    }
    await ledger(3).setFloor(oldest - 2)
    forge = (block) => block
    await until(() => history(3).backfill === undefined, 'it has all that it wants')
    expect(history(3)).toMatchObject({ floor: oldest - 2, gaps: [{ to: oldest - 3 }] })
    await verified(network, 3)
  })

  it('T6: accepts a late reply, and requests nothing twice', async () => {
    await withGap()
    await start([2], {})
    const { transport } = network.get(2)
    const send = transport.send.bind(transport)
    // The first reply blocks its stream, as a large block does on a slow line.
    const queued: Uint8Array[] = []
    const stalling = vi.spyOn(transport, 'send').mockImplementation((to, traffic, frame) => {
      const isStalled = queued.length > 0 || decodeFrame(nativeSuite.sha256, frame)?.kind === 'snapshot-reply'
      if (to !== 3 || traffic !== 'transfer' || !isStalled) return send(to, traffic, frame)
      queued.push(frame)
      return true
    })
    const skipped = count(3, 'history.peers-skipped')
    await until(() => queued.length > 0 && count(3, 'history.peers-skipped') > skipped, 'the reply is late')
    const [filled, requests] = [count(3, 'history.blocks-filled'), count(3, 'frames.snapshot-request')]
    stalling.mockRestore()
    for (const frame of queued) send(3, 'transfer', frame)
    await until(() => count(3, 'history.blocks-filled') > filled, 'blocks are filled')
    expect(count(3, 'frames.snapshot-request')).toBe(requests)
  })

  it('serves the blocks below its gap to a replica that lost its disk, and to clients', async () => {
    const tip = await withGap()
    network.loseDisk(2)
    await network.start(2, { abstains: true })
    await until(() => ledger(2).held().length === 2, 'it has a snapshot, and the oldest blocks')
    expect(await verified(network, 2)).toMatchObject({ older: [{ from: 1, to: tip }] })

    const gap = { from: tip + 1, to: ledger(3).oldest() - 1 }
    const url = await network.serve(3)
    const paths = [`blocks/${tip}`, `transactions/${idAt(3, tip)}`, `blocks/${gap.from}`, 'events?from=1']
    const answers = await Promise.all(paths.map((path) => fetch(`${url}/v1/${path}`)))
    expect(answers.map(({ status }) => status)).toEqual([200, 200, 410, 200])
    let text = ''
    for await (const chunk of answers[3]?.body?.pipeThrough(new TextDecoderStream()) ?? expect.fail()) {
      text += chunk
      if (text.includes(`"height":${gap.to + 1}`)) break
    }
    expect(text).toMatch(new RegExp(`"height":${tip}\\b[^]*event: pruned\\ndata: ${JSON.stringify(gap)}`))
  })
})

it('rule H3: pruning waits for a full replica that is offline, even across a restart', async () => {
  const tip = await leaveBehind({ 0: PRUNING, 1: PRUNING, 2: PRUNING })
  const waits = () => ledger(0).oldest() === tip + 1 && history(0).pruneWait !== undefined
  await until(waits, 'it has pruned what the full replica has')
  const { pruneWait } = history(0)
  expect(pruneWait?.replicas).toEqual([{ replica: 3, organization: 'org3', needs: tip + 1 }])
  await network.stop(0)
  await start([0], PRUNING)
  await until(waits, 'it still waits')
  expect(history(0).pruneWait).toEqual(pruneWait)
  await start([3], {})
  await until(() => ledger(0).oldest() > 10, 'pruning goes on')
  expect([count(3, 'snapshot.installed'), ledger(3).oldest(), count(0, 'history.pruned-in-spite')]).toEqual([0, 1, 0])
})
