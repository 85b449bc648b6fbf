import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { etalon, fixtureCopies, jsonOf, textOf } from '../support.ts'

/** test/fixtures/README.md describes these files. surveys.test.ts repeats the club's report in its network. */

const copy = fixtureCopies()

describe.each(releasesSince('5a07349'))('the fuel club files of release %s', (release) => {
  const at = copy(release)
  const calculation = { '5a07349': 2, '7b6623d': 3, '86d0d8d': 4 }[release] ?? 5

  it('produce the same CSV file when `fuel pool` merges them again', async () => {
    // The release was given relative paths.
    const printed = textOf(at('printed/pool.json')).replaceAll('"club/members', `"${at('club/members')}`)
    const { exit, json } = await etalon(at, 'fuel pool /club/members --register /club/register.csv --out /again.csv')
    expect([exit, json]).toMatchObject([0, { ...JSON.parse(printed), file: at('again.csv') }])
    expect(textOf(at('again.csv'))).toBe(textOf(at('club/pool.csv')))
  })

  it(`give the same survey results with calculation version ${calculation}`, async () => {
    const { files: _files, ...printed } = jsonOf(at('printed/survey-club.json'))
    const { exit, json } = await etalon(at, `fuel survey /club/pool.csv --calculation ${calculation}`)
    expect([exit, json]).toMatchObject([0, { ...printed, calculation }])
    expect(json.stations).toContainEqual(expect.objectContaining({ station: '1004', verdict: 'lead' }))
  })
})
