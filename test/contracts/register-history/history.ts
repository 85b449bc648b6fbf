import { expect } from 'vitest'
import { checkEvents, checkQueries, checkRecord, coverageOf } from './laws.ts'
import { loadList } from './lists.ts'
import { sealsOf } from './model.ts'
import { Office } from './office.ts'

const VOTES = [['2.5.0'], ['2.5.0'], ['2.4.0', '2.5.0'], ['2.4.0', '2.5.0'], ['2.5.0', '2.4.0', '2.5.0']]

/** Draws one history, checks it against the model, and returns its final record with what it has exercised. */
export async function runHistory(seed: number, listPath: string) {
  // Most histories are short and crowded. Some span years, where the room in a history matters.
  const isLong = seed % 16 === 0
  const office = new Office(seed, isLong ? 1_500 : 6 + (seed % 3) * 10)
  const { chain, random, instrument } = office
  const outcomes = []
  const steps = [
    ...Array(isLong ? 30 : 9).fill(() => office.visit()),
    ...Array(3).fill(() => office.withdraw()),
    () => office.suspendOrResume(),
    () => office.rotate(),
    ...Array(2).fill(async () => outcomes.push(...(await loadList(office, listPath)))),
    () => (random.chance(0.3) ? office.revokeOrLicense() : office.wait()),
  ]
  const earlier = []
  const versions = random.pick(VOTES)
  for (const version of versions) {
    office.vote(version)
    for (let i = 0; i < (isLong ? 72 : 30) / versions.length; i++) {
      await random.pick(steps)()
      if (office.isBehind || (isLong && i % 8 > 0)) continue
      checkRecord(office.record, office.life, chain.timeMs)
      earlier.push([office.life, chain.timeMs, chain.height])
    }
  }
  // The next change applies the newer rules again.
  for (let i = 0; i < 20 && office.isBehind; i++) office.visit()
  office.end()
  expect(chain.faults).toEqual([])
  const { record, life } = office
  if (office.isBehind) return { record, life, exercised: [] }
  checkRecord(record, life, chain.timeMs)
  checkEvents(chain, instrument, life)
  await checkQueries(chain, instrument, life)
  for (let i = 0; i < 3; i++) checkRecord(record, ...random.pick(earlier))
  if (versions.length === 1 && !isLong) expect(record.seals, 'the seals').toEqual(sealsOf(life.visits))
  return { record, life, exercised: [...coverageOf(record, life), ...outcomes.map((it) => `a row: ${it}`)] }
}
