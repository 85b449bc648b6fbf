import { appendFileSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { Random } from '../../../../src/base/random.ts'
import type { SeriesVerdict } from '../../../../src/entries/client.ts'
import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { shortOrLong } from '../../../support/search.ts'
import { verdictOn } from '../series/cases.ts'
import { GENESIS } from '../series/operator.ts'
import { STATION_TRAITS, stationOf } from '../series/station.ts'
import { type Tools, writeBills } from '../series/station-bills.ts'
import { writeList, writeTimedRecords } from '../series/station-lists.ts'

/** ETALON_FIRST_SEED and ETALON_SEEDS select further histories. */
const FIRST_SEED = Number(process.env.ETALON_FIRST_SEED ?? 0)
const SEEDS = Number(process.env.ETALON_SEEDS ?? shortOrLong(500, 5_000))
/** A meter with a constant counter loses several charges, and the bill rounds each one up. Such a history is rare. */
const RARE_SEEDS = [56_896]

it('bill checks never give a false verdict for generated charging stations', {
  timeout: 60_000 + 500 * SEEDS,
}, async () => {
  const out = process.env.ETALON_MUTATIONS && `${process.env.ETALON_MUTATIONS}.stations`
  if (out) writeFileSync(out, `${JSON.stringify({ genesis: GENESIS })}\n`)
  const tools: Tools = {
    file: verifyEvidence,
    async series(text, options) {
      const verdict = (await verdictOn(text, options)) as SeriesVerdict
      if (out) appendFileSync(out, `${JSON.stringify({ text, options, verdict })}\n`)
      return verdict
    },
  }
  const seen = new Set<string | undefined>()
  const faults: string[] = []
  for (const seed of [...RARE_SEEDS, ...Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index)]) {
    const random = new Random(seed)
    const station = stationOf(random)
    const judge = (kind, verdict, allowed) => {
      seen.add(verdict)
      if (!allowed.some((it) => it === verdict))
        faults.push(`seed ${seed} (${station.traits}), a bill ${kind}: ${verdict}`)
    }
    await writeBills(station, random, tools, judge)
    if (seed % 4 === 0) await writeList(station, random, judge)
    if (seed % 4 === 1) await writeTimedRecords(station, random, judge)
    for (const trait of station.traits) seen.add(trait)
  }
  expect(faults.slice(0, 40)).toEqual([])
  expect(seen).toEqual(new Set([...STATION_TRAITS, 'matches', 'differs', 'undecided']))
})
