import { afterEach, describe, expect, it, vi } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { Gathering } from '../../src/consensus/state/gathering.ts'
import { DEFAULT_LANE } from '../../src/replica/options.ts'
import { Measures } from '../../src/replica/peering/measures.ts'
import { runExperiment } from '../../src/sim/wide-area/experiment.ts'

const BLOCK_MS = 50

/** Returns the share of the time in which the leader waits for callers. @param rateOf the rate, given whether it does */
function waitingShare(gathering: Gathering, fromSecond: number, seconds: number, rateOf): number {
  let waitingMs = 0
  for (let nowMs = 1_000 * fromSecond; nowMs < 1_000 * (fromSecond + seconds); nowMs += BLOCK_MS) {
    gathering.noteSaturated(nowMs)
    const isWaiting = gathering.isWaitingForCallers(nowMs)
    if (isWaiting) waitingMs += BLOCK_MS
    gathering.noteFinal(BLOCK_MS * rateOf(isWaiting), 0, nowMs + BLOCK_MS)
  }
  return waitingMs / (1_000 * seconds)
}

describe('N1b: a leader that is short of CPU time', () => {
  it.each([
    ['waits for callers if that raises the rate', 1.15, [0.98, 1]],
    ['hardly ever waits if that leaves the rate as it is, as under an open load', 1, [0, 0.01]],
    ['hardly ever waits if that lowers the rate', 0.7, [0, 0.01]],
  ])('%s', (_, gain, [least, most]) => {
    const [gathering, rateOf] = [new Gathering(), (isWaiting) => (isWaiting ? 100 * gain : 100)]
    waitingShare(gathering, 0, 140, rateOf)
    const share = waitingShare(gathering, 140, 1_290, rateOf)
    expect(share).toBeGreaterThan(least)
    expect(share).toBeLessThan(most)
  })

  it.each([1, 2, 3, 4, 5])('finds the better way although rates scatter, and follows a change: seed %i', (seed) => {
    const [gathering, random] = [new Gathering(), new Random(seed)]
    const scattering = (gain) => (isWaiting) => (isWaiting ? gain : 1) * (20 + random.below(160))
    expect(waitingShare(gathering, 0, 600, scattering(1.2))).toBeGreaterThan(0.85)
    waitingShare(gathering, 600, 300, scattering(0.7))
    expect(waitingShare(gathering, 900, 600, scattering(0.7))).toBeLessThan(0.1)
  })

  it('stops waiting soon after it has enough again', () => {
    const gathering = new Gathering()
    waitingShare(gathering, 0, 60, (isWaiting) => (isWaiting ? 120 : 100))
    expect([60_000, 62_000].map((nowMs) => gathering.isWaitingForCallers(nowMs))).toEqual([true, false])
  })

  it('expects the callers of the last block, and those that were waiting already', () => {
    const gathering = new Gathering()
    gathering.noteFinal(600, 400, 0)
    expect([600, 899, 900].map((bytes) => gathering.haveCallersReturned(bytes))).toEqual([false, false, true])
  })
})

describe('N1b: in a simulated network', () => {
  afterEach(() => void vi.restoreAllMocks())
  /** A rate at which proposals count as large. */
  const BUSY = 8_000
  const LAN = { sites: 'lan', uplinkMbit: 10_000, payloadBytes: 100, warmUpSeconds: 0.1, seconds: 0.15 } as const

  it('a leader that waits puts all callers into one block', async () => {
    const clients = 300
    vi.spyOn(Measures.prototype, 'isSaturated').mockReturnValue(true)
    vi.spyOn(Gathering.prototype, 'isWaitingForCallers').mockReturnValue(true)
    const { tps, blocksPerSecond, p50Ms } = await runExperiment({ ...LAN, clients, warmUpSeconds: 0.4, seconds: 0.1 })
    expect(tps / blocksPerSecond).toBeGreaterThan(0.85 * clients)
    // It proposes when they are back, and not when its timer ends.
    expect(p50Ms).toBeLessThan(50)
  })

  it('a leader waits at most 60 ms for callers that never return', async () => {
    const usual = await runExperiment({ ...LAN, rate: BUSY })
    vi.spyOn(Gathering.prototype, 'isWaitingForCallers').mockReturnValue(true)
    vi.spyOn(Gathering.prototype, 'haveCallersReturned').mockReturnValue(false)
    const { p99Ms, leaderChanges } = await runExperiment({ ...LAN, rate: BUSY })
    expect(
      [p99Ms > 50, p99Ms < usual.p99Ms + 60 + DEFAULT_LANE.gatherMs, leaderChanges],
      `${p99Ms} ${usual.p99Ms}`,
    ).toEqual([true, true, 0])
  })

  it('a leader waits no longer if no block is open either', async () => {
    vi.spyOn(Gathering.prototype, 'isWaitingForCallers').mockReturnValue(true)
    vi.spyOn(Gathering.prototype, 'haveCallersReturned').mockReturnValue(false)
    const { p50Ms } = await runExperiment({ ...LAN, clients: 300, warmUpSeconds: 0.4, seconds: 0.25 })
    expect([p50Ms >= 60, p50Ms < 70], `${p50Ms}`).toEqual([true, true])
  })

  it.each([
    ['with spare CPU time', false, BUSY],
    ['under a light load', true, 100],
  ])('a leader %s measures nothing, and so never waits', async (_, isSaturated, rate) => {
    vi.spyOn(Measures.prototype, 'isSaturated').mockReturnValue(isSaturated)
    const noteFinal = vi.spyOn(Gathering.prototype, 'noteFinal')
    expect((await runExperiment({ ...LAN, rate })).tps).toBeGreaterThan(0)
    expect(noteFinal).not.toHaveBeenCalled()
  })

  it('a busy leader that is short of CPU time measures its rate', async () => {
    vi.spyOn(Measures.prototype, 'isSaturated').mockReturnValue(true)
    const noteFinal = vi.spyOn(Gathering.prototype, 'noteFinal')
    await runExperiment({ ...LAN, rate: BUSY })
    expect(noteFinal).toHaveBeenCalled()
  })
})
