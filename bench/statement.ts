import { spawnSync } from 'node:child_process'
import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { fileURLToPath } from 'node:url'
import { inventStations, statementLines } from '../src/apps/fuel/invented/statements.ts'
import { PROGRAM } from '../src/base/compiled-file.ts'
import { Random } from '../src/base/random.ts'

/** What it costs to survey a fleet's large statement. */

const REPORT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))'
const REFUELS = 40

export async function benchStatement(rows: number, columns: number) {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-statement-'))
  try {
    const random = new Random(1)
    const stations = inventStations(random, Math.ceil(rows / 125), 0.02)
    const year = { refuels: REFUELS, fromMs: Date.UTC(2026, 0), untilMs: Date.UTC(2027, 0) }
    const fleet = {
      ...year,
      name: 'F',
      vehicles: rows / REFUELS,
      method: 'odometer',
      noise: 0.12,
      habit: 0.02,
    } as const
    const path = join(folder, 'statement.csv')
    const others = `${',other'.repeat(columns - 10)}\n`
    await pipeline(function* () {
      for (const line of statementLines(random, stations, { ...fleet, shortage: () => 0 }))
        yield line.trimEnd() + others
    }, createWriteStream(path))
    const began = performance.now()
    const args = ['--import', REPORT_USAGE, fileURLToPath(PROGRAM), 'fuel', 'survey', path, '--json']
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: 2 ** 28 })
    if (status !== 0) throw new Error(stderr)
    const usage = JSON.parse(stderr) as NodeJS.ResourceUsage
    const survey = JSON.parse(stdout) as { readonly refuels: number; readonly stations: readonly unknown[] }
    return {
      rows,
      columns,
      fileMiB: Math.round(statSync(path).size / 2 ** 20),
      compared: survey.refuels,
      results: survey.stations.length,
      seconds: Math.round((performance.now() - began) / 100) / 10,
      cpuSeconds: Math.round((usage.userCPUTime + usage.systemCPUTime) / 1e5) / 10,
      rssMiBMax: Math.round(usage.maxRSS / 1_024),
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
