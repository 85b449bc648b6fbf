import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf, textOf } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()

describe.each(releasesSince('63e3b76'))('the statement of %s with nozzles and serial dates', (release) => {
  const at = copy(release)

  it('gives the same results, with no verdict on a pump', async () => {
    expect(textOf(at('nozzles/statement.csv'))).toMatch(/,Bico\nE-1000,Driver E 0,45475\.5,/)
    const { files: _files, ...printed } = jsonOf(at('printed/nozzles-survey.json'))
    const { exit, json } = await etalon(at, 'fuel survey /nozzles/statement.csv --calculation 5')
    expect([exit, json]).toMatchObject([0, printed])
    expect(json.stations[0]).toMatchObject({ station: '1004', verdict: 'lead', deviationPpm: -107_300 })
    expect(json.stations.flatMap(({ pumps }) => pumps)).toEqual([])
  })

  it('has a report with version 5 of the reading rules, which `fuel repeat` still confirms', async () => {
    expect(jsonOf(at('nozzles/report.json'))).toMatchObject({ reading: 5, from: '2024-07', to: '2024-12' })
    await resume(at, 'network', async (_, [url]) => {
      const repeated = await etalon(at, `fuel repeat /nozzles/report.json /nozzles/statement.csv --url ${url} G`)
      expect(repeated).toMatchObject({
        exit: 0,
        json: { ...jsonOf(at('printed/nozzles-repeat.json')), confirmed: true },
      })
    })
  })
})
