import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeMachine, type Machine } from '../../src/apps/benchmark/agent.ts'
import { whyUnsupported } from '../links/namespaces.ts'
import { ownCheckout } from '../report/checkout.ts'
import { type Contender, contendersOf } from './contenders.ts'
import { firstLine } from './processes.ts'
import { ROWS, type RowName, type RunFigures, UPLINKS } from './rows.ts'
import { buildSmartBft } from './smartbft.ts'
import { drawRatios, lineOf, type RowResult, summarize } from './summary.ts'

export interface ContestOptions {
  readonly rows: readonly RowName[]
  readonly pairs: number
  readonly seconds: number
  readonly warmUp: number
  /** Folder for the results and the chart. */
  readonly out: string
}

interface Setup {
  readonly versions: Readonly<Record<'etalon' | 'smartbft' | 'go', string>>
  readonly machine: Machine
  readonly settings: Pick<ContestOptions, 'pairs' | 'seconds' | 'warmUp'>
}

export interface ContestResult extends Setup {
  /** A row that remains from an earlier run has its own setup. */
  readonly rows: Partial<Record<RowName, RowResult & Partial<Setup>>>
}

/** Returns the rows that a file of results already has, each with the setup in which it was measured. */
export function earlierRows(file: string): ContestResult['rows'] {
  if (!existsSync(file)) return {}
  const { rows, ...setup } = JSON.parse(readFileSync(file, 'utf8')) as ContestResult
  return Object.fromEntries(Object.entries(rows).map(([name, row]) => [name, { ...setup, ...row }]))
}

/**
 * Compares etalon with SmartBFT in alternating runs, and saves the results after each row. Other rows that the
 * folder already has are kept.
 * @throws BenchError if SmartBFT cannot be built, or a run fails
 */
export async function contestSmartBft(
  { rows, out, pairs, seconds, warmUp }: ContestOptions,
  say: (text: string) => void,
): Promise<ContestResult | { readonly skipped: string }> {
  const go = firstLine('go', 'version')
  if (go === undefined) {
    const skipped = 'SmartBFT needs Go 1.27 or later in the PATH'
    say(`skipped: ${skipped}`)
    return { skipped }
  }
  mkdirSync(out, { recursive: true })
  const file = join(out, 'smartbft.json')
  const folder = mkdtempSync(join(tmpdir(), 'etalon-smartbft-'))
  try {
    const versions = { etalon: ownCheckout().name, smartbft: buildSmartBft(folder), go }
    const result: ContestResult = {
      versions,
      machine: describeMachine(),
      settings: { pairs, seconds, warmUp },
      rows: earlierRows(file),
    }
    for (const name of rows) {
      const row = ROWS[name]
      const unsupported = row.kind === 'links' ? whyUnsupported(UPLINKS) : undefined
      say(unsupported === undefined ? name : `${name} skipped: this machine cannot shape links (${unsupported})`)
      if (unsupported !== undefined) continue
      const { callers, oneSender, content, payload } = row
      const load = { callers, oneSender, content, payload, seconds, warmUpSeconds: warmUp }
      const summary = summarize(row.title, await alternate(contendersOf(row, load, folder), pairs, folder, say))
      for (const system of summary.systems) say(`  ${lineOf(system)}`)
      result.rows[name] = summary
      writeFileSync(file, `${JSON.stringify(result)}\n`)
      writeFileSync(join(out, 'smartbft.svg'), drawRatios(Object.values(result.rows)))
    }
    return result
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

async function alternate(
  contenders: Readonly<Record<string, Contender>>,
  pairs: number,
  parent: string,
  say: (text: string) => void,
): Promise<Record<string, readonly RunFigures[]>> {
  const runs: Record<string, readonly RunFigures[]> = {}
  for (let pair = 1; pair <= pairs; pair++) {
    for (const [name, run] of Object.entries(contenders)) {
      const folder = mkdtempSync(join(parent, 'run-'))
      const figures = await run(folder)
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
      say(`  pair ${pair} of ${pairs}, ${name}: ${Math.round(figures.perSecond)} per second`)
      runs[name] = [...(runs[name] ?? []), figures]
    }
  }
  return runs
}
