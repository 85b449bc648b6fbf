import type { BlockSource, FileFormat } from '../../apps/export/index.ts'
import { addToTables, TABLE_NAMES } from '../../apps/export/index.ts'
import { atMostEvery } from '../../apps/reporting/index.ts'
import { networkOf } from '../../node/config/index.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import { printResult, readInteger, say, usage, WaitText, wholeNumber } from '../output.ts'
import { card } from '../table.ts'
import { reportStaleExport } from './stale-export.ts'

/** Implements `etalon export --format`. */

interface TableOptions {
  readonly out: string
  readonly format: FileFormat
  readonly from?: string
  readonly to?: string
  readonly json?: true | undefined
}

const PROGRESS_MS = 2_000

export async function exportTables(source: BlockSource, genesis: Genesis, options: TableOptions): Promise<void> {
  refuseFormat2(genesis)
  const { out, format, json } = options
  const range = await source.range()
  const { finalized, stale } = range
  if (stale !== undefined && (finalized === 0 || Number(options.to ?? options.from) > finalized)) throw stale
  if (finalized === 0) throw usage('the ledger has no blocks yet', 'Export it after the first transaction.')
  const from = wholeNumber('--from', options.from, 1, finalized)
  const to = options.to === undefined ? finalized : readInteger('--to', options.to, from ?? 1, finalized)
  const progress = new WaitText()
  const report = atMostEvery(PROGRESS_MS, (text) => progress.show(text))
  const request = { ...range, out, format, from, to, network: networkOf(genesis) }
  const { manifest, added } = await addToTables(source, request, say, report).finally(() => progress.end())
  const { schemaVersion, from: first, to: last, tables } = manifest
  const counts = TABLE_NAMES.map((name) => [name, tables[name].rows] as const)
  const result = { folder: out, format, schemaVersion, from: first, to: last, added, rows: Object.fromEntries(counts) }
  const lines = counts.map(([name, rows]) => [name, String(rows)] as const)
  printResult(json, result, card(`${out} contains blocks ${first} to ${last} (${added} new)`, lines))
  reportStaleExport(range, options.to !== undefined)
}
