import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { readLevels } from '../../src/apps/fuel/tank/levels.ts'
import { inProcess, temporaryFolder } from './support.ts'

/**
 * test/docs/slow/fuel.test.ts runs docs/explanation/contracts/fuel.md against four replicas. These tests cover errors found before
 * anything is sent.
 */

const at = temporaryFolder()
const NETWORK = ['--url', 'http://127.0.0.1:9', '--genesis', 'nowhere.json'] as const

async function vehicleKey(): Promise<string> {
  const path = at('car.key.json')
  if (!existsSync(path)) await inProcess('keys', 'member', '--organization', 'nmi', '--name', 'car', '--out', path)
  return path
}

const secret = (name: string, text: string): string => {
  writeFileSync(at(name), text, { mode: 0o600 })
  return at(name)
}

async function commit(levels: string, opening = at('opening.json')) {
  const file = secret(`levels-${Math.abs(levels.length)}.json`, levels)
  const key = await vehicleKey()
  const options = ['--levels', file, '--vehicle-key', key, '--opening', opening, '--key', key]
  return await inProcess('fuel', 'commit', 'car', 'pump', ...options, ...NETWORK)
}

describe('etalon fuel', () => {
  it.each([
    ['no before and after lists', '{}'],
    ['a string among the numbers', '{"before":[1,2],"after":[3,"4"]}'],
    ['fractions', '{"before":[0.5],"after":[1]}'],
  ])('refuses to commit to tank levels that have %s, and does not write the --opening file', async (_, levels) => {
    const refused = await commit(levels)
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('cli/bad-arguments')])
    expect(existsSync(at('opening.json'))).toBe(false)
  })

  it('reads tank levels as percentages, either from JSON lists or from two row ranges of a CSV table', () => {
    const lists = secret('percent.json', '{"before":[10.196078],"after":[80.392157,80]}')
    expect(readLevels(lists, readFileSync(lists, 'utf8'), { percent: true })).toMatchObject({
      before: [101_961],
      after: [803_922, 800_000],
    })
    const table = secret('obd.csv', 'TIME (s),FUEL ()\n0,10.0\n1,10.5\n2,40.0\n3,80.0\n4,80.5\n')
    const levels = { before: [100_000, 105_000], after: [800_000, 805_000] }
    expect(readLevels(table, readFileSync(table, 'utf8'), { percent: true, rows: '1-2,4-5' })).toMatchObject(levels)
    expect(() => readLevels(table, readFileSync(table, 'utf8'), { percent: true, rows: '0-2,4-5' })).toThrow(
      'the header is row 0 (line 1)',
    )
    expect(() => readLevels(table, readFileSync(table, 'utf8'), { rows: 'all' })).toThrow('invalid --rows "all"')
  })

  it('refuses a refuel during which the level sensor was stuck', () => {
    const levelsOf = (name: string, rows: readonly string[], distance?: string) => {
      const table = secret('stuck.csv', [`TIME (s),${name},FUEL (%)`, ...rows].join('\n'))
      return () => readLevels(table, readFileSync(table, 'utf8'), { percent: true, rows: '2-3,4-5', distance })
    }
    const log = (...kilometres: readonly number[]) =>
      ['30.2', '30.2', '30.2', '80.0', '80.4', '80.0'].map((level, i) => `${i},${kilometres[i]},${level}`)
    const [before, after] = [log(100, 150, 180, 180, 180, 190), log(100, 110, 120, 120, 120, 120)]
    const stuck = 'showed 30.2 over 80 km (rows 1 to 3), so it was stuck'
    expect(levelsOf('ODOMETER (km)', before)).toThrow(stuck)
    expect(levelsOf('way', before, 'way')).toThrow(stuck)
    expect(levelsOf('ODOMETER (km)', after)()).toMatchObject({ before: [302_000, 302_000], after: [800_000, 804_000] })
    // Without a distance, a constant level may belong to a standing vehicle.
    expect(levelsOf('SPEED (km/h)', before)).not.toThrow()
    expect(levelsOf('way', before, 'other')).toThrow('no column other')
    expect(levelsOf('way', log(100), 'way')).toThrow('is not a distance')
    const frozen = ['0,1,30.0', '1,2,30.4', '2,3,30.2', '3,3,80.0', '4,20,80.0', '5,90,80.0']
    expect(levelsOf('distance in km', frozen)).toThrow('showed 80.0 over 87 km (rows 4 to 6)')
  })

  it('refuses to commit if that would overwrite an existing --opening file', async () => {
    const opening = secret('kept.json', '{}')
    const refused = await commit('{"before":[1],"after":[2]}', opening)
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('cli/exists')])
  })

  it('refuses to reveal tank levels from a file that was not written by fuel commit', async () => {
    const key = await vehicleKey()
    const refused = await inProcess('fuel', 'reveal', key, '--key', key, ...NETWORK)
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('is not the opening of a commitment')])
  })

  it('refuses to declare a refuel with a non-integer volume or an invalid --pulser-key file', async () => {
    const key = await vehicleKey()
    const declare = (volume: string, ...more: string[]) =>
      inProcess('fuel', 'declare', 'pump', '0'.repeat(64), volume, '--key', key, ...more, ...NETWORK)
    expect(await declare('1.5')).toMatchObject({ exit: 2, stderr: expect.stringMatching(/invalid .*"1\.5"/) })
    const refused = await declare('30000000', '--pulser-key', secret('pulser.pem', 'no key'))
    expect([refused.exit, refused.stderr]).toEqual([1, expect.stringContaining('keys/invalid')])
  })

  it('rejects --limit 101 for a ranking', async () => {
    const { exit, stderr } = await inProcess('fuel', 'ranking', 'sp', '--limit', '101', ...NETWORK)
    expect([exit, stderr]).toEqual([2, expect.stringContaining('invalid --limit "101"')])
  })
})
