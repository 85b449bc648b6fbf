import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeFrame, encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { PeerStatuses } from '../../../src/replica/peering/peer-statuses.ts'
import { CheckpointDownload } from '../../../src/replica/sync/checkpoints/checkpoint-download.ts'
import { Fetcher } from '../../../src/replica/sync/fetcher.ts'
import { CHECKPOINT_STALL_MS } from '../../../src/replica/sync/timing.ts'
import { PeerSpeeds } from '../../../src/replica/sync/transfer/peer-speeds.ts'
import { silent } from '../../support/in-process.ts'
import { ManualClock } from '../../support/manual-clock.ts'

const ROOT = 'f'.repeat(64)
const STEP_MS = 100
const NAMES = Array.from({ length: 40 }, (_, i) => i.toString(16).padStart(64, '0'))
const EMPTY = new Uint8Array()

/** Returns a peer's reply to a request, or `undefined` if it stays silent. */
type Peer = (names: readonly string[]) => readonly Uint8Array[] | undefined

/** In these tests, a chunk is its own name. */
const honest: Peer = (names) => names.map((name) => Buffer.from(name))
const mute: Peer = () => undefined
const emptyHanded: Peer = () => []
const lying: Peer = (names) => names.map(() => Buffer.from('false'))
const without =
  (lacked: string): Peer =>
  (names) =>
    names.map((name) => (name === lacked ? EMPTY : Buffer.from(name)))

function setUp(peers: readonly Peer[], delayMs = (_peer: number) => STEP_MS) {
  const clock = new ManualClock()
  const asked = peers.map(() => 0)
  const rejected: string[] = []
  const stored: string[] = []
  const health = { state: 'running', problem: 'a failed disk' }
  const peering = {
    ingress: { reject: (reason) => void rejected.push(reason) },
    measures: { shortestRoundTripTo: () => STEP_MS },
    peers: new PeerStatuses(),
  }
  const send = (peer, _, bytes) => {
    const { id, names } = decodeFrame(nativeSuite.sha256, bytes).request
    asked[peer] += 1
    const chunks = peers[peer](names)
    const reply = chunks && encodeFrame({ kind: 'checkpoint-reply', reply: { id, chunks } })
    if (reply)
      clock.after(delayMs(peer), () => fetcher.onReply(peer, decodeFrame(nativeSuite.sha256, reply), reply.length))
    return true
  }
  const modules = {
    clock,
    counters: { add: () => undefined },
    host: { health },
    logger: silent,
    ordering: { roles: { onlyReads: () => false } },
    peering,
    report: (event) => expect.fail(`the replica halted: ${event.error}`),
    speeds: new PeerSpeeds({ clock, peering, transport: {} }),
    transport: { connected: () => peers.map((_, id) => id), send },
  }
  const fetcher = new Fetcher(modules)
  const download = new CheckpointDownload({ ...modules, fetcher })
  const verify = async (name, chunk) => Buffer.from(chunk).toString() === name && stored.push(name) > 0

  /** Fetches in virtual time, and returns how that ended and when. */
  async function fetch({ put = verify, signal = new AbortController().signal, names = NAMES } = {}) {
    const startedMs = clock.monotonicMs()
    let outcome: unknown
    download.fetch({ root: ROOT, names, put }, signal).then(
      () => (outcome = 'done'),
      (error) => (outcome = error.code ?? error.message),
    )
    while (outcome === undefined && clock.monotonicMs() < 10 * CHECKPOINT_STALL_MS) {
      clock.advance(STEP_MS)
      download.tick()
      await setImmediate()
    }
    return [outcome, clock.monotonicMs() - startedMs]
  }
  return { asked, clock, fetch, fetcher, health, rejected, stored }
}

it('asks all peers at once, for ever more chunks, and for each chunk once', async () => {
  const { asked, fetch, stored } = setUp([honest, honest, honest])
  expect(await fetch()).toEqual(['done', 3 * STEP_MS])
  expect([stored.toSorted(), Math.min(...asked)]).toEqual([NAMES, 2])
})

it.each<[string, Peer, string[]]>([
  ['are silent', mute, []],
  ['lack the checkpoint', emptyHanded, []],
  ['deny one chunk after another', () => [EMPTY], []],
  ['send false chunks', lying, ['bad-chunk']],
  ['send more than was requested', (names) => honest([...names, ...NAMES]), ['bad-chunk']],
])('finishes although the first four peers %s', async (_, faulty, rejections) => {
  const { asked, fetch, rejected, stored } = setUp([faulty, faulty, faulty, faulty, honest])
  const [outcome, elapsedMs] = await fetch()
  expect([outcome, stored.toSorted(), [...new Set(rejected)]]).toEqual(['done', NAMES, rejections])
  expect(asked.slice(0, 4)).toEqual([1, 1, 1, 1])
  expect(elapsedMs).toBeLessThanOrEqual(2_000)
})

it('does not wait for slow peers, unless there are no others', async () => {
  const mixed = setUp([honest, honest, honest], (peer) => (peer < 2 ? 20_000 : STEP_MS))
  const [outcome, elapsedMs] = await mixed.fetch()
  expect([outcome, mixed.stored.toSorted()]).toEqual(['done', NAMES])
  expect(elapsedMs).toBeLessThanOrEqual(2_000)
  const names = NAMES.slice(0, 3)
  expect(await setUp([honest], () => 20_000).fetch({ names })).toEqual(['done', 40_000])
})

it('combines peers that each lack another chunk', async () => {
  const { fetch, stored } = setUp([without(NAMES[0]), without(NAMES[1])])
  expect([(await fetch())[0], stored.toSorted()]).toEqual(['done', NAMES])
})

it('gives up at once if every peer lacks the checkpoint, or the same chunk', async () => {
  expect(await setUp([emptyHanded, emptyHanded]).fetch()).toEqual(['checkpoint/unavailable', STEP_MS])
  const { fetch, stored } = setUp([without(NAMES[0]), without(NAMES[0]), emptyHanded])
  const [outcome, elapsedMs] = await fetch()
  expect([outcome, stored.toSorted()]).toEqual(['checkpoint/unavailable', NAMES.slice(1)])
  expect(elapsedMs).toBeLessThanOrEqual(2_000)
})

it.each<[string, Peer[]]>([
  ['nobody is connected', []],
  ['the only holders are silent or lie', [mute, lying, emptyHanded]],
])('gives up after a time that doubles if %s', async (_, peers) => {
  const { fetch, stored } = setUp(peers)
  expect(await fetch()).toEqual(['checkpoint/unavailable', CHECKPOINT_STALL_MS])
  expect(await fetch()).toEqual(['checkpoint/unavailable', 2 * CHECKPOINT_STALL_MS])
  expect(stored).toEqual([])
})

it('ends only its own download if storing fails or the caller aborts', async () => {
  const { clock, fetch } = setUp([honest])
  expect((await fetch({ put: () => Promise.reject(new Error('no space')) }))[0]).toBe('no space')
  const aborting = new AbortController()
  clock.after(STEP_MS / 2, () => aborting.abort(new Error('aborted')))
  expect((await fetch({ signal: aborting.signal }))[0]).toBe('aborted')
  const both = await Promise.all([fetch({ names: NAMES.slice(0, 9) }), fetch({ names: NAMES.slice(9) })])
  expect(both.map(([outcome]) => outcome)).toEqual(['done', 'done'])
})

it('ends when the replica halts or stops', async () => {
  const { clock, fetch, fetcher, health } = setUp([mute])
  health.state = 'halted'
  expect((await fetch())[0]).toBe('replica/halted')
  health.state = 'running'
  clock.after(STEP_MS, () => fetcher.stop())
  for (const _ of ['running', 'new']) expect((await fetch())[0]).toBe('replica/stopping')
})
