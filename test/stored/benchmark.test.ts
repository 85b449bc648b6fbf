import { rmSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../scripts/release/releases.mjs'
import { RELEASE } from '../../src/base/release.ts'
import { spawned } from '../cli/support.ts'
import { isLong } from '../support/search.ts'
import { changeJson, describeFolder, etalon, fixtureCopies, jsonOf, type Place, textOf } from './support.ts'

const copy = fixtureCopies()
const SWEEP = 'bench run --replicas 1,4 --rate 20,40 --warm-up 1s --for 2s --out /benchmark'

const sweep = (at: Place) => etalon(at, SWEEP, (...args) => spawned(args))
const rowsOf = (path: string): readonly string[][] =>
  textOf(path)
    .trimEnd()
    .split('\n')
    .map((line) => line.split(','))

/** These files have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = releasesSince('26fc2e1').filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the benchmark results of %s', (release) => {
  it('are left unchanged, because the benchmark refuses to mix results from two versions in one folder', async () => {
    const at = copy(release)
    const before = describeFolder(at('benchmark'))
    expect((await sweep(at)).json).toMatchObject({
      error: { code: 'cli/usage', message: expect.stringContaining('results from another version') },
    })
    expect(describeFolder(at('benchmark'))).toEqual(before)
  })

  it('produce the same output and CSV table without new benchmark runs, once relabelled with the current version', async () => {
    const at = copy(release)
    const { setup, runs } = jsonOf(at('benchmark/results.json'))
    changeJson(at('benchmark/results.json'), { setup: { ...(setup as object), etalon: RELEASE } })
    const printed = jsonOf(at('printed/benchmark.json')) as { runs: object[]; files: string[] }
    const rows = rowsOf(at('benchmark/results.csv'))
    expect(rows).toHaveLength(5)
    for (const file of printed.files) if (!file.endsWith('.json')) rmSync(at(file))

    const { exit, json } = await sweep(at)
    expect([exit, json]).toMatchObject([
      0,
      { runs: printed.runs, files: expect.arrayContaining(printed.files.map(at)) },
    ])
    expect(jsonOf(at('benchmark/results.json')).runs).toEqual(runs)
    expect(rowsOf(at('benchmark/results.csv')).map((row) => row.slice(0, rows[0]?.length))).toEqual(rows)
    for (const name of ['latency', 'replicas']) expect(textOf(at(`benchmark/${name}.svg`))).toContain('<svg')
  })
})
