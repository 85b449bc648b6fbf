import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { contestSmartBft, earlierRows } from '../../bench/peers/contest.ts'
import { drawRatios, summarize } from '../../bench/peers/summary.ts'
import { V8_FLAGS } from '../../src/cli/v8-flags.ts'
import { inFolder } from '../ledger/support.ts'

const runsOf = (...rates: number[]) => rates.map((perSecond) => ({ perSecond, p50Ms: 1, p99Ms: 2 }))

it('the comparison with SmartBFT divides the rates within each pair of runs', () => {
  const row = summarize('a row', { log: runsOf(100, 300, 200), smartbft: runsOf(200, 100, 100) })
  expect(row.systems.map(({ ratio }) => ratio)).toEqual([{ median: 2, min: 0.5, max: 3 }, undefined])
  expect(row.systems[0]?.figures.perSecond).toEqual({ median: 200, min: 100, max: 300 })
  expect(drawRatios([row])).toContain('2.00 (0.50 to 3.00)')
})

it('the comparison with SmartBFT keeps earlier rows, with the versions that measured them', () =>
  inFolder(async (folder) => {
    const file = join(folder, 'smartbft.json')
    expect(earlierRows(file)).toEqual({})
    writeFileSync(file, JSON.stringify({ versions: 'new', rows: { a: { versions: 'old' }, b: { title: 'b' } } }))
    expect(earlierRows(file)).toEqual({ a: { versions: 'old' }, b: { title: 'b', versions: 'new' } })
  }))

it('the comparison with SmartBFT uses the flags of the manual', () => {
  const page = readFileSync(new URL('../../docs/how-to/embed.md', import.meta.url), 'utf8')
  for (const flag of V8_FLAGS) expect(page).toContain(flag)
})

it('the comparison with SmartBFT is skipped with a message if Go is missing', async () => {
  vi.stubEnv('PATH', '/nonexistent')
  onTestFinished(() => void vi.unstubAllEnvs())
  const say = vi.fn()
  const result = await contestSmartBft({ rows: ['embedded'], pairs: 1, seconds: 1, warmUp: 0, out: '' }, say)
  expect(result).toEqual({ skipped: expect.stringContaining('needs Go') })
  expect(say).toHaveBeenCalledWith(expect.stringContaining('needs Go'))
})
