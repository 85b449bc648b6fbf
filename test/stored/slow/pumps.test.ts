import { isUtf8 } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()
/** The day after the reports, when their results had not expired. */
const THEN_MS = Date.UTC(2025, 0, 7)

/** Only f575f63 has reports with version 4 of the reading rules. nozzles.test.ts repeats a later one. */
const OPENED = releasesSince('f575f63').filter((release) => isLong || release === 'f575f63')

describe.each(OPENED)('the surveys of pumps of %s', (release) => {
  const at = copy(release)

  it.each([
    ['nmi', -105_100],
    ['utility', -105_400],
  ])("give the same results for %s's statement in Windows-1252 with semicolons", async (fleet, deviationPpm) => {
    const path = `pumps/${fleet}/statement.csv`
    const bytes = readFileSync(at(path))
    expect([isUtf8(bytes), bytes.includes(';\x8akoda\x96Hof S\xfcd 4;', 'latin1')]).toEqual([false, true])
    const { files, ...printed } = jsonOf(at(`printed/pumps-survey-${fleet}.json`))
    const { exit, json } = await etalon(at, `fuel survey /${path} --calculation 5`)
    expect([exit, json]).toMatchObject([0, { ...printed, files: [{ ...files[0], file: at(path) }] }])
    expect(json).toMatchObject({
      refuels: 960,
      files: [{ columns: { amount: 'Betrag (€)', pump: 'Zapfsäule' }, dropped: [] }],
    })
    expect(json.stations.find(({ station }) => station === '1004')).toMatchObject({
      name: 'Škoda–Hof Süd 4',
      address: 'Mühlstraße 4',
      verdict: 'inconclusive',
      pumps: [
        { pump: '1', verdict: 'inconclusive' },
        { pump: '2', verdict: 'lead', deviationPpm },
      ],
    })
  })

  it.each([
    ['suspect', { verdict: 'suspect', finding: { organizations: 2 }, inspection: null }],
    ['inspected', { verdict: 'inconclusive', inspection: { passed: true }, earlier: { stationVerdict: 'suspect' } }],
  ])('include evidence that still verifies, with the verdict on the pump: %s', async (name, short) => {
    const { exit, json } = await etalon(at, `verify /pumps/${name}.json G`)
    expect([exit, json]).toMatchObject([0, jsonOf(at(`printed/pumps-${name}.json`))])
    expect(json.fuel.judged).toMatchObject({
      stationVerdict: 'inconclusive',
      pumps: [
        { pump: '2', ...short },
        { pump: '1', verdict: 'inconclusive' },
      ],
    })
  })

  it('are still confirmed by `fuel repeat` on the resumed network, which ranks the station of that pump first', async () => {
    await resume(at, 'network', async (client, [url]) => {
      for (const fleet of ['nmi', 'utility']) {
        const line = `fuel repeat /pumps/${fleet}/report.json /pumps/${fleet}/statement.csv --url ${url} G`
        const printed = jsonOf(at(`printed/pumps-repeat-${fleet}.json`))
        expect(await etalon(at, line)).toMatchObject({ exit: 0, json: { ...printed, confirmed: true, calculation: 5 } })
      }
      const { register, stations } = jsonOf(at('printed/pumps-ranking.json'))
      const ranking = await client.query('fuel', 'stationRanking', { region: 'stadt', timeMs: THEN_MS })
      expect(ranking).toMatchObject({ register, stations })
      expect(ranking.stations[0]).toMatchObject({ station: 'stadt/1004', name: 'Škoda–Hof Süd 4' })
    })
  })
})
