import { describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { MIB } from '../../src/base/units.ts'
import type { ReplicaId } from '../../src/protocol/types/index.ts'
import { contextOf } from '../../src/replica/index.ts'
import { ReplyPacer } from '../../src/replica/sync/transfer/reply-pacer.ts'
import { silent, testGenesis } from '../support/in-process.ts'
import { ManualClock } from '../support/manual-clock.ts'

const genesis = testGenesis(4)
const context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)
const OBSERVERS = [10, 11, 12, 13]

/** A voter whose uplink is one queue. */
function voter(bytesPerMs: number) {
  const clock = new ManualClock()
  const chain = { final: 0 }
  const link = { freeMs: 0, losesProbes: false }
  const queueMs = (): number => Math.max(0, link.freeMs - clock.monotonicMs())
  const probe = (peer: ReplicaId, ping: number): void => {
    if (!link.losesProbes) clock.after(queueMs(), () => pacer.onPong(peer, ping))
  }
  const pacer: ReplyPacer = new ReplyPacer({
    context,
    execution: { chain },
    clock,
    counters: { add: () => undefined },
    logger: silent,
    peering: { measures: { shortestRoundTripTo: () => 0 } },
    statuses: { probe },
    transport: { connected: () => [1, ...OBSERVERS] },
  })
  /** Lets peers request every 10 ms for 30 s. Returns their share of the uplink, and the longest queue. */
  const flood = (peers: readonly ReplicaId[], blockBytes: number, isOrdering = true) => {
    const result = { share: 0, queueMs: 0 }
    const serve = (bytesMax: number): number => {
      const bytes = Math.max(bytesMax, blockBytes)
      link.freeMs = clock.monotonicMs() + queueMs() + bytes / bytesPerMs
      result.share += bytes / bytesPerMs / 30_000
      result.queueMs = Math.max(result.queueMs, queueMs())
      return bytes
    }
    for (let ms = 0; ms < 30_000; ms += 10) {
      if (isOrdering) chain.final += 1
      pacer.tick()
      for (const peer of peers) pacer.submit(peer, 'catch-up', serve)
      clock.advance(10)
    }
    return result
  }
  return { clock, flood, link, pacer }
}

describe('O3: the reply pacer', () => {
  it.each([[[1]], [OBSERVERS]])('keeps the uplink queue short during a flood of requests from peers %j', (peers) => {
    const { flood } = voter(1_250)
    flood(peers, 1_000)
    const { queueMs, share } = flood(peers, 1_000)
    expect(queueMs).toBeLessThan(250)
    expect(share).toBeGreaterThan(0.3)
  })

  it.each([[[1]], [OBSERVERS]])(
    'uses less than 60 per cent of the uplink while peers %j keep requesting large blocks',
    (peers) => {
      expect(voter(1_250).flood(peers, MIB).share).toBeLessThan(0.6)
    },
  )

  it.each([
    [1_250, true],
    [20_000, false],
  ])('takes a link of %i bytes per ms for slow: %s', (bytesPerMs, isSlow) => {
    const { flood, pacer } = voter(bytesPerMs)
    expect(pacer.isSlow(1)).toBe(false)
    flood([1], 1_000)
    expect(pacer.isSlow(1)).toBe(isSlow)
  })

  it('uses the whole uplink if the network is idle or the uplink is fast', () => {
    expect(voter(1_250).flood([1], MIB, false).share).toBeGreaterThan(0.95)
    expect(voter(125_000).flood([1], 1_000).share).toBeGreaterThan(0.95)
  })

  it("withholds further replies until the peer answers a probe, resends a lost probe, and then serves only that peer's newest request", () => {
    const { clock, link, pacer } = voter(1_250)
    const serves = [0, 1, 2, 3].map(() => vi.fn(() => MIB))
    const calls = (): number[] => serves.map(({ mock }) => mock.calls.length)
    link.losesProbes = true
    for (const [i, serve] of serves.entries()) pacer.submit(i < 3 ? 10 : 11, 'catch-up', serve)
    pacer.onPong(10, 2 ** 52 + 1)
    clock.advance(60_000)
    expect(calls()).toEqual([1, 0, 0, 1])
    link.losesProbes = false
    pacer.tick()
    clock.advance(1)
    expect(calls()).toEqual([1, 0, 1, 1])
  })
})
