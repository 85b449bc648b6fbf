import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { failuresOf, linkFiguresOf } from '../../bench/links/figures.ts'
import { benchLinks } from '../../bench/links/links.ts'

const SETTINGS = { replicas: 4, mbit: 12, congestion: 'cubic' }

function figuresOf(figures = {}, load = {}, settings = {}) {
  return linkFiguresOf(
    { ...SETTINGS, ...settings },
    { tps: 250, gapMs: 9_000, divergent: 0, retries: 7, leaderChanges: 0, ...figures },
    { transactionBytes: 4_000, expired: 0, failed: {}, ...load },
    [
      { seconds: 2, transactions: 100, messages: 9e6, greedy: 1e6, wire: 10e6 },
      { seconds: 12, transactions: 2_500, messages: 36e6, greedy: 16e6, wire: 64e6 },
    ],
  )
}

describe('the benchmark with bandwidth-limited links', () => {
  it('measures traffic against the ideal of sending each transaction once to each peer', () => {
    expect(figuresOf()).toMatchObject({ limitTps: 500, limitPercent: 50, sentPerNeeded: 1.2, busy: 7 })
    expect(figuresOf()).toMatchObject({ wirePercent: 90, greedyPercent: 25 })
  })

  it('measures a single sender against its own uplink', () => {
    expect(figuresOf({}, {}, { oneSender: true })).toMatchObject({ limitTps: 125, limitPercent: 200, wirePercent: 90 })
  })

  it('passes a run without failures, even if it is slow and has retries', () => {
    expect(failuresOf(figuresOf())).toEqual([])
  })

  it.each([
    ['ledgers differed or could not be read', { divergent: 1 }, {}],
    ['nothing was finalized', { tps: 0 }, {}],
    ['transactions expired', {}, { expired: 1 }],
    ['transactions failed with replica/halted', {}, { failed: { 'replica/halted': 1 } }],
    ['a correct leader was replaced', { leaderChanges: 1 }, {}],
  ])('fails if %s', (failure, figures, load) => {
    expect(failuresOf(figuresOf(figures, load))).toEqual([failure])
  })

  it('refuses to run some replicas on another version if --other is missing or a replica id is out of range', async () => {
    await expect(benchLinks({ ...SETTINGS, otherReplicas: [1] }, vi.fn())).rejects.toThrow('needs --other')
    await expect(benchLinks({ ...SETTINGS, other: 'HEAD', otherReplicas: [4] }, vi.fn())).rejects.toThrow('0 to 3')
  })

  it('reports that it was skipped if it cannot create network namespaces', async () => {
    vi.stubEnv('PATH', import.meta.dirname)
    onTestFinished(() => void vi.unstubAllEnvs())
    const say = vi.fn()
    expect(await benchLinks(SETTINGS, say)).toEqual({ skipped: expect.stringContaining('unshare') })
    expect(say).toHaveBeenCalledWith(expect.stringMatching(/^skipped: /))
  })
})
