import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { keepReport, readReportFile } from '../../../src/apps/fuel/surveys/report-file.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf, textOf } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()
const FLEETS = ['nmi', 'utility'] as const
/** The day after the reports, when their results had not expired. */
const THEN_MS = Date.UTC(2025, 0, 7)

/** These files have the same format and calculation as those of 5a07349 or 63e3b76, so only the campaigns open them. */
const RELEASES = releasesSince('26fc2e1').filter(
  (release) => isLong || !['26fc2e1', '7129efe', 'f575f63'].includes(release),
)

describe.each(RELEASES)('the fuel surveys of %s', (release) => {
  it.each(FLEETS)('give the same results for the fuel card statement of %s', async (fleet) => {
    const at = copy(release)
    const { files: _files, ...printed } = jsonOf(at(`printed/survey-${fleet}.json`))
    const calculation = releasesSince('f575f63').includes(release) ? 5 : ({ '7b6623d': 3, '86d0d8d': 4 }[release] ?? 1)
    const { exit, json } = await etalon(at, `fuel survey /surveys/${fleet}/statement.csv --calculation ${calculation}`)
    expect([exit, json]).toMatchObject([0, printed])
    expect(json.stations).toContainEqual(expect.objectContaining({ station: '1004', verdict: 'lead' }))
  })

  it.each([
    ['lead', { judged: { stationVerdict: 'lead', finding: { loneAccuser: 'nmi' } } }],
    ['suspect', { judged: { stationVerdict: 'suspect' } }],
    ['inspected', { judged: { stationVerdict: 'inconclusive', earlier: { finding: { stationVerdict: 'suspect' } } } }],
    ['dispenser', { dispenser: 's1-p1' }],
  ])('include evidence that still verifies, and fails verification if a value is changed: %s', async (name, fuel) => {
    const at = copy(release)
    const path = `surveys/${name}.json`
    const { exit, json } = await etalon(at, `verify /${path} G`)
    expect([exit, json]).toMatchObject([0, jsonOf(at(`printed/evidence-${name}.json`))])
    expect(json).toMatchObject({ valid: true, fuel })
    writeFileSync(at(path), textOf(at(path)).replace(/("value": ?")./, '$1A'))
    expect(await etalon(at, `verify /${path} G`)).toMatchObject({ exit: 1, json: { valid: false } })
  })

  it('produced report files that keep their salt when they are saved again', () => {
    const path = copy(release)('surveys/nmi/report.json')
    const stored = jsonOf(path)
    expect(keepReport(path, { ...readReportFile(path), salt: '' })).toEqual(stored)
    expect(stored).toMatchObject({ format: 'etalon-fuel-report-1', salt: expect.stringMatching(/^[0-9a-f]{64}$/) })
  })

  it('are still confirmed by `fuel repeat` on the resumed network, which keeps its station ranking and register', async () => {
    const at = copy(release)
    await resume(at, 'network', async (client, [url]) => {
      const run = (line: string) => etalon(at, `${line} --url ${url} G`)
      for (const fleet of FLEETS) {
        const { exit, json } = await run(`fuel repeat /surveys/${fleet}/report.json /surveys/${fleet}/statement.csv`)
        expect([exit, json]).toMatchObject([0, { ...jsonOf(at(`printed/repeat-${fleet}.json`)), confirmed: true }])
      }
      if (releasesSince('5a07349').includes(release)) {
        const { exit, json } = await run('fuel repeat /club/report.json /club/pool.csv')
        expect([exit, json]).toMatchObject([0, { ...jsonOf(at('printed/repeat-club.json')), confirmed: true }])
      }
      const other = await run('fuel repeat /surveys/nmi/report.json /surveys/utility/statement.csv')
      expect(other).toMatchObject({ exit: 1, json: { confirmed: false } })

      const { register, stations } = jsonOf(at('printed/ranking.json'))
      expect(stations).toHaveLength(8)
      const ranking = await client.query('fuel', 'stationRanking', { region: 'town', timeMs: THEN_MS })
      expect(ranking).toMatchObject({ register, stations })

      const admin = '--key /network/nmi/admin.key.json'
      const imported = await run(`fuel import /surveys/register.csv --region town ${admin}`)
      expect(imported.json).toMatchObject({ added: 0, updated: 0, unchanged: 8 })

      // The stored statement is too old for a new report, but the corrections in the matches still hold.
      writeFileSync(at('recent.csv'), withRecentDates(textOf(at('surveys/nmi/statement.csv'))))
      const options = '--region town --matches /surveys/nmi/matches.csv --submit --out /recent.json'
      expect((await run(`fuel report /recent.csv ${options} ${admin}`)).json).toMatchObject({
        corrected: ['town/1006'],
        unmatched: [{ station: '1008' }],
        sent: 7,
      })
    })
  })
})

/** Moves the second half of 2024 to the six months that have ended last. No day is later than the 28th. */
function withRecentDates(statement: string): string {
  const now = new Date()
  return statement.replace(/\b2024-(\d\d)-(\d\d)\b/g, (_, month, day) => {
    const timeMs = Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + Number(month) - 13, Math.min(Number(day), 28))
    return new Date(timeMs).toISOString().slice(0, 10)
  })
}
