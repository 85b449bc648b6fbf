import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { Random } from '../../../src/base/random.ts'
import { contextOf } from '../../../src/replica/index.ts'
import { Assembly } from '../../../src/replica/ordering/flow/spreading/assembly.ts'
import { codeOf, cutFrame } from '../../../src/replica/ordering/flow/spreading/pieces.ts'
import { PeerTime } from '../../../src/replica/peering/peer-time.ts'
import { silent, testGenesis } from '../../support/in-process.ts'
import { ManualClock } from '../../support/manual-clock.ts'

const genesis = testGenesis(7)
const context = contextOf(genesis, genesis.replicas[0], nativeSuite)
/** Its peers are 0 to 5, so each one's id is the index of its piece. Four pieces are needed. */
const AUTHOR = 6
const random = new Random(1)

function spread(length = 1_000, author = AUTHOR) {
  const frame = Buffer.alloc(length, random.bytes(997))
  const pieces = cutFrame(nativeSuite.sha256, codeOf(context.views.current.view), { author, view: 0 }, frame)
  return { frame: new Uint8Array(frame), pieces }
}

function receiver() {
  const [clock, counters] = [new ManualClock(), { add: () => undefined }]
  const seen = { rejected: [], forwarded: [] }
  const time = new PeerTime({ clock, counters, logger: silent })
  const reject = (reason) => void seen.rejected.push(reason)
  const assembly = new Assembly({
    clock,
    context,
    counters,
    execution: { store: { get: (digest) => ({ lane: AUTHOR, bytes: new Uint8Array(Number(digest)) }) } },
    peering: { time, budgets: { isBanned: () => false }, ingress: { reject } },
    uplink: { forwardPiece: (piece) => seen.forwarded.push(piece) },
  })
  /** Delivers each sender's own piece, and returns what they restore. */
  const deliver = ({ pieces }, senders) =>
    senders.flatMap((from) => assembly.take(from, pieces[from === AUTHOR ? 0 : from])?.bytes ?? [])
  return { ...seen, assembly, clock, deliver, time }
}

describe('L11: a receiver of pieces', () => {
  it.each([[[AUTHOR, 1, 2, 3, 4, 5]], [[5, 4, 3, 2, AUTHOR]], [[1, 2, 3, 4]]])('restores once from %j', (senders) => {
    const { deliver, forwarded } = receiver()
    const batch = spread()
    expect(deliver(batch, [...senders, ...senders])).toEqual([batch.frame])
    expect(forwarded).toEqual(senders.includes(AUTHOR) ? [batch.pieces[0]] : [])
  })

  it("rejects altered pieces and those of other forwarders, and still restores the author's frame", () => {
    const { assembly, deliver, rejected } = receiver()
    const batch = spread()
    const { pieces } = batch
    assembly.take(1, { ...pieces[1], data: pieces[2].data })
    assembly.take(1, { ...pieces[1], length: 2_000 })
    assembly.take(1, pieces[2])
    assembly.take(9, pieces[2])
    assembly.take(1, { ...pieces[1], view: 1 })
    expect(rejected).toEqual([...Array(4).fill('bad-piece'), 'wrong-view'])
    // This length gives pieces of the same size.
    for (const liar of [1, 2]) assembly.take(liar, { ...pieces[liar], length: 999 })
    expect(deliver(batch, [AUTHOR, 3, 4, 5])).toEqual([batch.frame])
  })

  it("restores nothing from f liars, even if they repeat their pieces or send each other's", () => {
    const { assembly } = receiver()
    const { pieces } = spread()
    const taken = [1, 2, 1, 2].flatMap((liar) => pieces.map((piece) => assembly.take(liar, piece)))
    expect(taken.filter(Boolean)).toEqual([])
  })

  it.each([
    [300, 100],
    [20, 500_000],
  ])("lets a liar's %i frames of %i bytes displace only its own pieces", (count, length) => {
    const { deliver } = receiver()
    const batch = spread()
    deliver(batch, [1, 2, 3])
    for (let i = 0; i < count; i++) deliver(spread(length), [1])
    expect(deliver(batch, [4])).toEqual([])
    expect(deliver(batch, [5])).toEqual([batch.frame])
  })

  it.each([
    ['become final', ['1000'], 300],
    ['do not become final', ['10'], 30],
  ])("forwards as many of an author's pieces as it should if they %s", (_, batches, count) => {
    const { assembly, clock, deliver, forwarded } = receiver()
    for (let i = 0; i < 300; i++) {
      deliver(spread(), [AUTHOR, 1, 2, 3])
      clock.advance(100)
      assembly.onFinal(batches)
    }
    expect(forwarded.length).toBe(count)
  })

  it('forgets pieces after ten seconds', () => {
    const { assembly, clock, deliver } = receiver()
    const batch = spread()
    deliver(batch, [1, 2, 3])
    clock.advance(10_000)
    assembly.check()
    expect(deliver(batch, [4, 5])).toEqual([])
  })

  it.each([
    ['stops forwarding for an author whose batches are never restored', [AUTHOR], false],
    ['keeps forwarding for an author whose batches are restored', [AUTHOR, 1, 2, 3], true],
  ])('%s', (_, senders, isForwarding) => {
    const { deliver, forwarded, time } = receiver()
    for (let i = 0; i < 200; i++) deliver(spread(500_000), senders)
    expect([forwarded.length === 200, time.hold(AUTHOR, 'batches')]).toEqual([isForwarding, undefined])
  })
})
