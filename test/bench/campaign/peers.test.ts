import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { whyUnsupported } from '../../../bench/links/namespaces.ts'
import type { ContestResult } from '../../../bench/peers/contest.ts'
import { firstLine } from '../../../bench/peers/processes.ts'
import { ROWS, UPLINKS } from '../../../bench/peers/rows.ts'
import { inFolder } from '../../ledger/support.ts'

const BENCH = fileURLToPath(new URL('../../../dist/bench/main.js', import.meta.url))

it('`bench peers` measures every row beside SmartBFT, and draws the ratios', { timeout: 900_000 }, async ({ skip }) => {
  skip(firstLine('go', 'version') === undefined, 'SmartBFT needs Go in the PATH')
  await inFolder(async (out) => {
    const options = ['--only', 'smartbft', '--pairs', '1', '--seconds', '3', '--warm-up', '2', '--out', out]
    await promisify(execFile)(process.execPath, [BENCH, 'peers', ...options])
    const { rows } = JSON.parse(readFileSync(join(out, 'smartbft.json'), 'utf8')) as ContestResult
    const hasLinks = whyUnsupported(UPLINKS) === undefined
    expect(Object.keys(rows)).toEqual(Object.keys(ROWS).filter((name) => hasLinks || ROWS[name].kind !== 'links'))
    const chart = readFileSync(join(out, 'smartbft.svg'), 'utf8')
    for (const { title, systems } of Object.values(rows)) {
      expect(systems[0]?.ratio?.median).toBeGreaterThan(0)
      expect(chart).toContain(title)
    }
  })
})
