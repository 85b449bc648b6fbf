import { appendFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../../src/base/random.ts'
import { SERIES_FINDINGS } from '../../../../src/entries/client.ts'
import { shortOrLong } from '../../../support/search.ts'
import { verdictOn } from '../series/cases.ts'
import { CHEATS, cheated, choicesOf } from '../series/dishonest.ts'
import { seriesMutation } from '../series/mutate.ts'
import { DAY_MS, GENESIS, Meter, START_MS, seriesOf } from '../series/operator.ts'
import { TRAITS, worldOf } from '../series/world.ts'

const worlds = Array.from({ length: shortOrLong(30, 300) }, (_, seed) => ({ seed, ...worldOf(new Random(seed)) }))

describe('an honest operator', () => {
  it('can prove a day of quarter-hourly readings even if the previous month was erased', async () => {
    const erased = Array.from({ length: 28 * 96 }, (_, at) => ({
      timeMs: START_MS - (1 + at) * (DAY_MS / 96),
      key: 1,
      record: { format: 'ocmf' as const, message: `OCMF|{"PG":"F${at}"}|only its leaf is left` },
    }))
    const meter = new Meter().readAll(START_MS, START_MS + DAY_MS)
    meter.records.unshift(...erased)
    const verdict = await verdictOn(seriesOf(meter, START_MS, START_MS + DAY_MS, { start: 'empty' }))
    expect(verdict).toMatchObject({ complete: true, records: 97, findings: [], energy: { kWh: '9.6' } })
  })

  it('gets a complete series with the true energy, even if each closing lists its records in reverse or records outside the period are shown', async () => {
    expect(new Set(worlds.flatMap(({ traits }) => traits))).toEqual(new Set(['register', 'sessions', ...TRAITS]))
    for (const { seed, meter, fromMs, toMs, closings, trueWh } of worlds) {
      const reversed = closings.map((it) => ({ ...it, records: it.records.toReversed() }))
      for (const plan of [
        { closings },
        { closings: reversed },
        { closings, start: 'empty', form: () => 'shown' as const },
      ] as const) {
        const verdict = await verdictOn(seriesOf(meter, fromMs, toMs, plan), { billed: `${trueWh} Wh` })
        expect(verdict, `world ${seed}`).toMatchObject({ complete: true, bill: { differenceKWh: '0' } })
      }
    }
  })
})

describe('a dishonest operator', () => {
  it.each(CHEATS)('cannot get a complete series if it %s', async (_, exposedBy, cheat) => {
    for (const world of worlds.slice(0, shortOrLong(8, 300))) {
      const verdict = await verdictOn(cheated(world, cheat, new Random(world.seed)))
      const codes =
        typeof verdict === 'string'
          ? [verdict.replace('proof/not-proven', 'refused')]
          : verdict.findings.map(({ code }) => code)
      expect(codes.join(), `world ${world.seed}`).toMatch(exposedBy)
      expect(typeof verdict !== 'string' && verdict.complete, `world ${world.seed}`).toBe(false)
    }
  })

  it('cannot prove two different energy totals by choosing which of two conflicting records to hide', async () => {
    let complete = 0
    for (const world of worlds) {
      for (const write of choicesOf(world)) {
        const verdicts = await Promise.all(write().map((it) => verdictOn(it)))
        const energies = verdicts.flatMap((it) => (typeof it !== 'string' && it.complete && it.energy?.kWh) || [])
        expect(new Set(energies).size, `world ${world.seed}: ${energies}`).toBeLessThan(2)
        complete += energies.length
      }
    }
    expect(complete).toBeGreaterThan(worlds.length)
  })
})

it('the verifier does not crash on randomly mutated series, which trigger every kind of finding except not-checked', async () => {
  const out = process.env.ETALON_MUTATIONS && `${process.env.ETALON_MUTATIONS}.series`
  const count = out ? shortOrLong(1_000, 20_000) : 400
  const random = new Random(37)
  const seen = new Set<string>()
  let proven = 0
  if (out) writeFileSync(out, `${JSON.stringify({ genesis: GENESIS })}\n`)
  for (let i = 0; i < count; i++) {
    const { text, options } = seriesMutation(random.pick(worlds), random)
    const verdict = await verdictOn(text, options)
    if (out) appendFileSync(out, `${JSON.stringify({ text, options, verdict })}\n`)
    if (typeof verdict === 'string') continue
    proven++
    for (const { code } of verdict.findings) seen.add(code)
  }
  expect(proven).toBeGreaterThan(count * 0.7)
  // Only formats that a verifier need not read have records that are not checked.
  expect(Object.keys(SERIES_FINDINGS).filter((code) => !seen.has(code))).toEqual(['not-checked'])
})
