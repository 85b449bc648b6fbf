import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { lastCore } from './process-family.js'
import { type Checkout, otherCheckout, ownCheckout } from './report/checkout.js'
import { type Spread, spreadOf } from './report/figures.js'

/** CPU time to import each entry point of the library, against another version. */

const ENTRY_POINTS = ['etalon', 'etalon/client', 'etalon/contracts']

interface EntryPointResult {
  readonly entryPoint: string
  /** Median CPU time in the other version. */
  readonly beforeMs: number
  /** Median CPU time in this version. */
  readonly afterMs: number
  readonly ratio: Spread
}

export interface ImportResult {
  readonly before: string
  readonly after: string
  readonly pairs: number
  readonly node: string
  readonly entryPoints: readonly EntryPointResult[]
}

/** @param version a commit, or the folder of a checkout */
export async function benchImport(version: string, pairs: number, say: (text: string) => void): Promise<ImportResult> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-import-'))
  try {
    const [before, after] = [otherCheckout(version, folder, say), ownCheckout()]
    const entryPoints: EntryPointResult[] = []
    for (const entryPoint of ENTRY_POINTS) entryPoints.push(await compare(entryPoint, before, after, pairs))
    return { before: before.name, after: after.name, pairs, node: process.versions.node, entryPoints }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function compare(
  entryPoint: string,
  before: Checkout,
  after: Checkout,
  pairs: number,
): Promise<EntryPointResult> {
  const runPair = () => Promise.all([importMs(before, entryPoint), importMs(after, entryPoint)])
  // The first pair only fills the page cache.
  await runPair()
  const times: (readonly [beforeMs: number, afterMs: number])[] = []
  while (times.length < pairs) times.push(await runPair())
  return {
    entryPoint,
    beforeMs: Math.round(spreadOf(times.map(([beforeMs]) => beforeMs)).median),
    afterMs: Math.round(spreadOf(times.map(([, afterMs]) => afterMs)).median),
    ratio: spreadOf(times.map(([beforeMs, afterMs]) => afterMs / beforeMs)),
  }
}

/** Returns the CPU time of all threads during the import, in a new process on the last core. */
async function importMs({ root }: Checkout, entryPoint: string): Promise<number> {
  const program = `const start = process.cpuUsage()
    await import('${entryPoint}')
    const { user, system } = process.cpuUsage(start)
    console.log((user + system) / 1000)`
  const command = ['--cpu-list', lastCore(), process.execPath, '--input-type=module', '--eval', program]
  const { stdout } = await promisify(execFile)('taskset', command, { cwd: root })
  return Number(stdout)
}
