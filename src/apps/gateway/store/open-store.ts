import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { newerText, refuseNewer } from '../../../base/file-formats.ts'
import { copyLiveDatabase } from '../../../ledger/copy/live-copy.ts'
import type { HolePolicy } from '../../../ledger/level/damaged-logs.ts'
import { openLevel } from '../../../ledger/level/open-level.ts'
import { isStoreError } from '../../../ledger/level/store-error.ts'
import { createPrivateFolder } from '../../../platform/private-files.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import type { Logger } from '../../../protocol/ports.ts'
import { unlessMalformed } from './checksums.ts'
import { KeptLogs } from './kept-logs.ts'
import { LevelEngine } from './level.ts'
import { Store } from './store.ts'
import { TableCheck } from './tables.ts'

const FORMAT = 'etalon-gateway-2'
/** The older format, which migrate.ts converts. */
const FIRST_FORMAT = 'etalon-gateway-1'
export const MARKER_FILE = 'gateway.json'
export const STORE_FOLDER = 'store'
/** An empty file with which another process tells the gateway that it has found damage. */
export const DAMAGE_NOTE = 'damage-found'
/**
 * Time for which a gateway checks the tables of its store before it starts.
 * @bound ms. Beyond the limit: It checks the others while it runs.
 */
export const START_CHECK_MS = 5_000
const LEVEL_OPTIONS = {
  /** Larger than the default, because each full buffer makes LevelDB rewrite tables. */
  writeBufferSize: 16 * 1024 * 1024,
  /** Kept low, because LevelDB maps each open table into memory, and a closing reads hundreds of tables only once. */
  maxOpenFiles: 100,
} as const

/** The content of `gateway.json`, which identifies the format and owner of a data folder's store. */
interface Marker {
  readonly format: typeof FORMAT | typeof FIRST_FORMAT
  /** Network id, hexadecimal. */
  readonly network: string
  /** This gateway's default MQTT client id, used unless `--mqtt-client-id` is given. */
  readonly id: string
  /**
   * `false` while `id` is still the random placeholder of a new folder, until `DataFolder.name` replaces the
   * placeholder. Absent in folders from release 0.2.0, whose gateway may already have connected with `id`.
   */
  readonly isNamed?: boolean
  /** Set once the archive has been moved to a database. */
  readonly isMoved?: boolean
}

/** The open data folder of a gateway. */
export interface DataFolder extends Omit<Marker, 'format'> {
  readonly store: Store
  readonly keptLogs: KeptLogs
  readonly tables: TableCheck
  /** Path of the file `DAMAGE_NOTE`. */
  readonly damageNote: string
  /** Stores the MQTT client id for later runs. */
  name(id: string): void
  markMoved(): void
}

export interface OpenOptions {
  /** Given by a caller that completes a salvage (see `keptLogs`). If true, one may begin, because a log is damaged. */
  readonly salvage?: boolean
  /** Time limit for checking the tables, in ms. By default, all are checked. */
  readonly checkMs?: number
  readonly logger?: Logger
}

/**
 * Opens a gateway's data folder, or creates it.
 * @param network the expected network id. If omitted, the folder must exist, and is opened even if its archive was
 * moved to a database
 * @throws EtalonError `gateway/other-network`, `gateway/store-failed`, `gateway/damaged`, `release/newer`
 */
export async function openStore(folder: string, network?: string, options: OpenOptions = {}): Promise<DataFolder> {
  if (network === undefined) demandFolder(folder)
  const path = join(folder, MARKER_FILE)
  const found = existsSync(path) ? readMarker(path, network) : undefined
  if (found?.isMoved === true && network !== undefined) throw movedError(folder)
  createPrivateFolder(folder)
  // Create the database only for a new folder. A store that has lost its files must not be mistaken for a new one, or
  // it would anchor records again.
  const createIfMissing = found === undefined
  const location = join(folder, STORE_FOLDER)
  const keptLogs = new KeptLogs(location)
  if (options.salvage === undefined && keptLogs.isSalvageDue) throw salvageError(folder)
  // Check first, because a compaction would copy altered rows into a table with good checksums.
  const tables = new TableCheck(location)
  await tables.run(options.checkMs)
  const drop: HolePolicy = { laterWrites: 'drop', onHole: () => keptLogs.beginSalvage() }
  const holes = options.salvage === true ? drop : undefined
  const own = { level: { createIfMissing, ...LEVEL_OPTIONS }, holes, logger: options.logger }
  const level = await openLevel<string, string>(location, own).catch((error: Error) => {
    if (isStoreError(error, 'damaged-log')) throw new EtalonError('gateway/damaged', error.message, { remedy: SALVAGE })
    if (!isStoreError(error, 'locked')) throw failed(`cannot open the store in ${folder}: ${error.message}`)
    const remedy = 'Stop the other gateway, or give this one its own data folder.'
    throw new EtalonError('gateway/store-failed', `another process is using ${folder}`, { remedy })
  })
  const engine = unlessMalformed(() => new LevelEngine(level, () => keptLogs.empty()))
  if (engine === undefined) {
    await level.close()
    throw failed(`the store in ${folder} is damaged: its counts cannot be read`)
  }
  const write = (marker: Marker): void => replaceFile(path, `${JSON.stringify(marker)}\n`)
  const opened = (marker: Marker): DataFolder => ({
    ...marker,
    store: new Store(engine),
    keptLogs,
    tables,
    damageNote: join(folder, DAMAGE_NOTE),
    markMoved: () => write({ ...marker, isMoved: true }),
    name: (id) => write({ ...marker, id, isNamed: true }),
  })
  if (found !== undefined) {
    const marker: Marker = { ...found, format: FORMAT }
    // Update the marker before converting any row, so that earlier releases reject the folder from then on.
    if (found.format !== FORMAT) write(marker)
    return opened(marker)
  }
  // The marker is always written before the first row, so rows without a marker mean that it was lost.
  if (network === undefined || (await level.keys({ limit: 1 }).all()).length > 0) {
    await level.close()
    throw failed(`${folder} has a store, but ${path} is missing`)
  }
  const marker: Marker = { format: FORMAT, network, id: `etalon${randomBytes(8).toString('hex')}`, isNamed: false }
  write(marker)
  return opened(marker)
}

/**
 * Copies a data folder while a gateway may be writing to it. The copy is crash-consistent.
 * @returns the id of its network
 * @throws EtalonError `gateway/store-failed`, `release/newer`, and the errors of `copyLiveDatabase`
 */
export function copyDataFolder(from: string, to: string): string {
  demandFolder(from)
  const marker = readMarker(join(from, MARKER_FILE))
  if (marker.isMoved === true) throw movedError(from)
  if (new KeptLogs(join(from, STORE_FOLDER)).isSalvageDue) throw salvageError(from)
  copyLiveDatabase(join(from, STORE_FOLDER), join(to, STORE_FOLDER))
  replaceFile(join(to, MARKER_FILE), `${JSON.stringify(marker)}\n`)
  return marker.network
}

function demandFolder(folder: string): void {
  if (existsSync(join(folder, MARKER_FILE)) && existsSync(join(folder, STORE_FOLDER, 'CURRENT'))) return
  const remedy = 'Name the folder that `etalon gateway --data` uses.'
  throw new EtalonError('gateway/store-failed', `${folder} is not a gateway data folder`, { remedy })
}

const SALVAGE =
  'Start the gateway once with --salvage, which keeps every intact record: see "A damaged gateway log" in docs/how-to/recover.md.'

const salvageError = (folder: string): EtalonError =>
  new EtalonError('gateway/damaged', `the salvage of a damaged log in ${folder} is unfinished`, { remedy: SALVAGE })

export const movedError = (folder: string): EtalonError =>
  new EtalonError('gateway/store-failed', `the archive of ${folder} was moved to PostgreSQL`, {
    remedy: `Pass that database as --data. If it is lost, remove "isMoved" from ${join(folder, MARKER_FILE)}.`,
  })

/** Returns whether the `--data` value is a PostgreSQL URL. */
export const isDatabase = (data: string): boolean => /^postgres(ql)?:/i.test(data)

function readMarker(path: string, network?: string): Marker {
  const text = readFileSync(path, 'utf8')
  refuseNewer(newerText(text, path))
  const marker = parseMarker(text)
  if (marker === undefined) throw failed(`${path} is damaged`)
  if (network === undefined || marker.network === network) return marker
  throw new EtalonError(
    'gateway/other-network',
    `${path} belongs to network ${marker.network}, but the genesis to ${network}`,
  )
}

function parseMarker(text: string): Marker | undefined {
  try {
    const marker = JSON.parse(text) as Marker
    return [FORMAT, FIRST_FORMAT].includes(marker.format) && typeof marker.id === 'string' ? marker : undefined
  } catch {
    return undefined
  }
}

const failed = (message: string): EtalonError => new EtalonError('gateway/store-failed', message)
