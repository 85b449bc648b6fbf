import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { AttestationRound, PATIENCE_MS } from '../../../src/apps/measuring/client/attestation-round.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { machineClock } from '../../../src/client/transport/environment.ts'

/** What a voter does: sign after so many seconds, or fail with this code. A list has one entry per request. */
type Behaviour = number | string | (number | string)[]

const SILENT = 600
const DOWN = 'client/unreachable'
const BUSY = 'replica/busy'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Runs a round over the voters 0, 1, … in that order. */
async function collect(voters: readonly Behaviour[], independent: readonly number[], demandsIndependent = false) {
  const witnesses = Math.floor((voters.length - 1) / 3) + 1
  const startMs = Date.now()
  const saw: number[] = []
  const needs = { signatures: witnesses, independent, demandsIndependent }
  const round = new AttestationRound(Object.keys(voters), needs, {
    clock: { ...machineClock, monotonicMs: () => Date.now() },
    witnesses,
    patienceMs: PATIENCE_MS,
    isOutdated: () => false,
    voterAt: async (url) => ({ value: { url, replica: Number(url), timeoutMs: 1_000 * SILENT } }),
    async send({ url, replica }) {
      const script = [voters[replica]].flat()
      const behaviour = script[saw.filter((it) => it === replica).length] ?? script.at(-1)
      saw.push(replica)
      if (typeof behaviour === 'number') await new Promise((resolve) => setTimeout(resolve, 1_000 * behaviour))
      if (typeof behaviour === 'number' && behaviour !== SILENT)
        return { value: { statement: 'same', attestation: { url, replica } as never } }
      const error = EtalonError.reported(behaviour === SILENT ? DOWN : `${behaviour}`, '', '')
      return { url, error, elsewhere: behaviour !== 'measuring/not-calibrated', retryAfterMs: 1_000 }
    },
  })
  const outcome = round.run().then(({ agreeing, failures }) => ({
    signed: agreeing.map(({ replica }) => replica).sort(),
    saw: [...new Set(saw)].sort(),
    failed: failures.map(({ url }) => Number(url)).sort(),
    seconds: (Date.now() - startMs) / 1_000,
  }))
  await vi.runAllTimersAsync()
  return outcome
}

describe('an independent voter', () => {
  it('is chosen as one of the f + 1 attesters, even if it comes late in the URL list', async () => {
    expect(await collect([1, 1, 1], [2])).toMatchObject({ signed: [2], saw: [2] })
    expect(await collect([1, 1, 1, 1], [2, 3])).toMatchObject({ signed: [0, 2], saw: [0, 2] })
    expect(await collect([1, 1, 1], [])).toMatchObject({ signed: [0], saw: [0] })
  })

  it('that is down is replaced by another independent voter, in preference to a non-independent one', async () => {
    expect(await collect([1, 1, DOWN, 1], [2, 3])).toMatchObject({ signed: [0, 3], saw: [0, 2, 3] })
    expect(await collect([1, DOWN, DOWN], [1, 2])).toMatchObject({ signed: [0], failed: [1, 2] })
  })

  it('is retried while it is busy, but only for a limited time', async () => {
    expect(await collect([1, 1, [BUSY, BUSY, 1]], [2])).toMatchObject({ signed: [2], saw: [2], failed: [] })
    expect(await collect([1, 1, BUSY], [2])).toMatchObject({ signed: [0], seconds: 30 })
  })

  it('is not replaced by a non-independent voter if it refuses, or if independence is required', async () => {
    expect(await collect([1, 1, 'measuring/not-calibrated'], [2])).toMatchObject({ signed: [], saw: [2] })
    expect(await collect([1, 1, DOWN], [2], true)).toMatchObject({ signed: [], saw: [2] })
    expect(await collect([1, 1, 1, 1], [], true)).toMatchObject({ saw: [] })
    expect(await collect([1, 1, 1, 500], [3], true)).toMatchObject({ signed: [0, 3], saw: [0, 3] })
  })
})

describe('an attestation round', () => {
  it('keeps waiting if the program is slow on every chosen voter, and sends the raw data to no other voter', async () => {
    expect(await collect([300, 550, 1, 1], [0, 1])).toEqual({ signed: [0, 1], saw: [0, 1], failed: [], seconds: 550 })
    expect(await collect([500], [0])).toMatchObject({ signed: [0], seconds: 500 })
  })

  it('asks one extra voter when f is 0, to distinguish a slow program from an unresponsive voter', async () => {
    expect(await collect([200, 200, 200], [2])).toMatchObject({ signed: [2], saw: [0, 2], seconds: 200 })
  })

  it('skips unresponsive voters, and reports them', async () => {
    expect(await collect([SILENT, 1, 1, 1], [0, 1])).toEqual({
      signed: [1, 2],
      saw: [0, 1, 2],
      failed: [0],
      seconds: 31,
    })
    expect(await collect([1, 1, SILENT], [2])).toEqual({ signed: [0], saw: [0, 2], failed: [2], seconds: 31 })
    expect(await collect([SILENT, SILENT, 1, 1, 1, 1, 1], [0])).toMatchObject({ signed: [2, 3, 4], seconds: 31 })
    expect(await collect([SILENT, 1, [BUSY, 1], DOWN], [0, 1])).toMatchObject({ signed: [1, 2], seconds: 32 })
  })

  it('accepts a late signature from a slow voter if the other voters are down', async () => {
    expect(await collect([100, 1, DOWN, DOWN], [0, 1])).toMatchObject({ signed: [0, 1], seconds: 100 })
  })
})
