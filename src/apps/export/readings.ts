import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import type { Address } from '../gateway/index.ts'
import { openStore, readingsOfBatches } from '../gateway/index.ts'
import { checkCopy, copyArchive } from '../operations/index.ts'
import { cannotContinue, readManifest } from './tables/manifest.ts'
import { parquetFile } from './tables/parquet.ts'
import { type Row, rowsOfEvent } from './tables/rows.ts'
import { TABLES } from './tables/schema.ts'

const FILE_ROWS = 100_000

/** Adds the records of a gateway's batches to the table `readings`. @param work folder for a copy of the archive */
export async function writeReadings(
  from: Address | string,
  work: string,
  out: string,
  period: { readonly fromMs: number; readonly toMs: number },
): Promise<{ rows: number; files: number; folder: string }> {
  const network = await copyArchive(from, work)
  checkTables(out, network)
  const copy = await openStore(work, network)
  const { store, id } = copy
  const folder = join(out, 'readings')
  const prefix = `gateway-${id.replace(/\W/g, '')}-`
  try {
    const damage = await checkCopy(from, copy)
    if (damage !== undefined) throw new EtalonError('gateway/damaged', damage)
    return { ...(await writeFiles(folder, prefix, readingsOfBatches(store, work, period))), folder }
  } finally {
    await store.close()
  }
}

function checkTables(out: string, network: string): void {
  const path = join(out, 'tables.json')
  if (!existsSync(path)) return
  const tables = readManifest(path)
  if (tables.fileFormat !== 'parquet') throw cannotContinue(`${out} holds ${tables.fileFormat}, not parquet`)
  if (tables.network === network) return
  throw new EtalonError('export/other-network', `${out} holds network ${tables.network}, not ${network}`)
}

/** Writes the events as Parquet files. They get their final names only after all of them have been written. */
async function writeFiles(
  folder: string,
  prefix: string,
  events: AsyncIterable<object>,
): Promise<{ rows: number; files: number }> {
  mkdirSync(folder, { recursive: true })
  const paths: string[] = []
  let waiting: Row[] = []
  let rows = 0
  const write = (): void => {
    const path = join(folder, `${prefix}${String(paths.length + 1).padStart(6, '0')}.parquet`)
    writeFileSync(`${path}.unfinished`, parquetFile(TABLES.readings, waiting), { mode: 0o600, flush: true })
    paths.push(path)
    rows += waiting.length
    waiting = []
  }
  for await (const event of events) {
    waiting.push(...rowsOfEvent('readings', event))
    if (waiting.length >= FILE_ROWS) write()
  }
  if (waiting.length > 0 || paths.length === 0) write()
  for (const path of paths) renameSync(`${path}.unfinished`, path)
  const current = new Set(paths)
  for (const name of readdirSync(folder))
    if (name.startsWith(prefix) && !current.has(join(folder, name))) rmSync(join(folder, name))
  return { rows, files: paths.length }
}
