import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Level } from 'level'
import { EtalonError } from '../../base/errors.js'
import { newerText, refuseNewer } from '../../base/formats.js'
import { replaceFile } from '../../node/keystore.js'
import { Store } from './store.js'

const FORMAT = 'etalon-gateway-1'
/** Larger than the default, because each full buffer makes LevelDB rewrite tables. */
const WRITE_BUFFER_BYTES = 16 * 1024 * 1024

/** The file `gateway.json`, which says whose store the folder holds. */
interface Marker {
  readonly format: typeof FORMAT
  /** Network id, hexadecimal. */
  readonly network: string
  /** Name of this gateway at a broker. */
  readonly id: string
}

/**
 * Opens the data folder of a gateway, or creates it.
 * @throws EtalonError `gateway/other-network`, `gateway/store-failed`, `release/newer`
 */
export async function openStore(folder: string, network: string): Promise<{ store: Store; id: string }> {
  const path = join(folder, 'gateway.json')
  const found = existsSync(path) ? readMarker(path, network) : undefined
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  // A store that has lost its files must not pass for a new one, which would anchor records again.
  const createIfMissing = found === undefined
  const level = new Level(join(folder, 'store'), { createIfMissing, writeBufferSize: WRITE_BUFFER_BYTES })
  await level.open().catch((error: Error) => {
    const { code, message } = (error.cause ?? error) as NodeJS.ErrnoException
    if (code !== 'LEVEL_LOCKED') throw failed(`cannot open the store in ${folder}: ${message}`)
    const remedy = 'Stop the other gateway, or give this one a data folder of its own.'
    throw new EtalonError('gateway/store-failed', `another process uses ${folder}`, { remedy })
  })
  if (found !== undefined) return { store: new Store(level), id: found.id }
  // The marker is written before the first row.
  if ((await level.keys({ limit: 1 }).all()).length > 0) {
    await level.close()
    throw failed(`${folder} has a store, but ${path} is missing`)
  }
  const marker: Marker = { format: FORMAT, network, id: `etalon${randomBytes(8).toString('hex')}` }
  replaceFile(path, `${JSON.stringify(marker)}\n`)
  return { store: new Store(level), id: marker.id }
}

function readMarker(path: string, network: string): Marker {
  const text = readFileSync(path, 'utf8')
  refuseNewer(newerText(text, path))
  const marker = parseMarker(text)
  if (marker === undefined) throw failed(`${path} is damaged`)
  if (marker.network === network) return marker
  throw new EtalonError('gateway/other-network', `${path} names network ${marker.network}, the genesis ${network}`)
}

function parseMarker(text: string): Marker | undefined {
  try {
    const marker = JSON.parse(text) as Marker
    return marker.format === FORMAT && typeof marker.id === 'string' ? marker : undefined
  } catch {
    return undefined
  }
}

const failed = (message: string): EtalonError => new EtalonError('gateway/store-failed', message)
