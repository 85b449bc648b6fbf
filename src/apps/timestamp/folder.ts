import { existsSync, mkdirSync, opendirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { EtalonError } from '../../base/errors.ts'
import { newerFormat, refuseNewer } from '../../base/file-formats.ts'
import { errorMessage } from '../../base/thrown.ts'
import { lockStore, type StoreLock } from '../../ledger/level/store-lock.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { canonicalText, parseGenesis } from '../../protocol/codec/genesis.ts'
import type { ViewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { Genesis, Height } from '../../protocol/types/index.ts'
import type { HashName } from './age/hash-tree.ts'
import type { FinalHeader } from './age/stamped-file.ts'

/**
 * The data folder of `etalon timestamp`. Each file is replaced atomically and is valid on its own, so a kill loses at
 * most one step, and other processes can read the folder while it is being written. The gzip checksum reveals
 * corruption.
 */

/** A file of consecutive blocks. Only the newest segment can change: it grows until it is full or stamped. */
export interface Segment {
  readonly links: readonly ViewLinkDocument[]
  readonly blocks: readonly FinalHeader[]
  /** Total number of earlier blocks that the replicas pruned before they could be read. */
  readonly skipped: number
}

/** A time stamp token, with the Merkle path from this round's data to the hash in the token. Bytes are in base64. */
export interface StoredStamp {
  readonly authority: string
  readonly timeMs: number
  /** The earliest expiry time of any certificate in its chain. */
  readonly expiresMs: number
  readonly path: readonly string[]
  readonly token: string
}

/** A set of segments that one authority stamped in a single request, along with all later renewals. */
export interface Round {
  readonly segments: readonly { readonly number: number; readonly from: Height; readonly to: Height }[]
  /**
   * The chains of time stamps, oldest first. A rehash, which is a renewal with a new hash algorithm, starts a new
   * chain. `roots` holds each segment's Merkle root.
   */
  readonly chains: readonly {
    readonly hash: HashName
    readonly roots: readonly string[]
    readonly stamps: readonly StoredStamp[]
  }[]
}

const FORMAT = 'etalon-timestamps-1'
const MANIFEST = 'timestamps.json'

export const damaged = (what: string): EtalonError => new EtalonError('timestamp/damaged', what)

/** A folder of gzipped JSON files, numbered from 1. */
class NumberedFiles<Content> {
  readonly path: string

  constructor(path: string) {
    this.path = path
  }

  #pathOf(number: number): string {
    return join(this.path, `${String(number).padStart(8, '0')}.json.gz`)
  }

  /** Returns the highest file number, or 0 if the folder is empty. */
  last(): number {
    const folder = opendirSync(this.path)
    let last = 0
    for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) {
      last = Math.max(last, Number(/^(\d{8})\.json\.gz$/.exec(entry.name)?.[1] ?? 0))
    }
    folder.closeSync()
    return last
  }

  /** @throws EtalonError `timestamp/damaged` */
  read(number: number): Content {
    try {
      return JSON.parse(gunzipSync(readFileSync(this.#pathOf(number))).toString()) as Content
    } catch (error) {
      throw damaged(`cannot read ${this.#pathOf(number)}: ${errorMessage(error)}`)
    }
  }

  tryRead(number: number, onDamage: (error: EtalonError) => void): Content | undefined {
    try {
      return this.read(number)
    } catch (error) {
      return void onDamage(error as EtalonError)
    }
  }

  /**
   * Yields each file with its number. Damaged files are reported and skipped, so that the others can still be renewed
   * and used.
   */
  *all(onDamage: (error: EtalonError) => void): Generator<readonly [number, Content]> {
    for (let number = 1, last = this.last(); number <= last; number++) {
      const content = this.tryRead(number, onDamage)
      if (content !== undefined) yield [number, content]
    }
  }

  /** Returns the number and content of the newest readable file up to `upTo`, or `[0]` if there is none. */
  newest(upTo: number): readonly [number, Content?] {
    for (let number = upTo; number > 0; number--) {
      const content = this.tryRead(number, () => undefined)
      if (content !== undefined) return [number, content]
    }
    return [0]
  }

  write(number: number, content: Content): void {
    replaceFile(this.#pathOf(number), gzipSync(JSON.stringify(content)), 0o666)
  }
}

export class StampFolder {
  readonly path: string
  readonly genesis: Genesis
  readonly segments: NumberedFiles<Segment>
  readonly rounds: NumberedFiles<Round>

  /**
   * Opens the folder.
   * @param genesis if given, a missing or empty folder is initialized for this network
   * @throws EtalonError `timestamp/other-folder`, `timestamp/damaged`, `release/newer`
   */
  constructor(path: string, genesis?: Genesis) {
    this.path = path
    this.segments = new NumberedFiles(join(path, 'segments'))
    this.rounds = new NumberedFiles(join(path, 'rounds'))
    const manifest = join(path, MANIFEST)
    if (!existsSync(manifest)) {
      const isEmpty =
        !existsSync(path) || readdirSync(path).every((it) => it === 'lost+found' || it.startsWith(MANIFEST))
      if (genesis === undefined || !isEmpty)
        throw new EtalonError('timestamp/other-folder', `${path} is not an \`etalon timestamp\` data folder`)
      mkdirSync(path, { recursive: true })
      replaceFile(manifest, `${JSON.stringify({ format: FORMAT, genesis }, undefined, 2)}\n`, 0o666)
    }
    this.genesis = genesisIn(manifest)
    if (genesis !== undefined && canonicalText(genesis) !== canonicalText(this.genesis)) {
      throw new EtalonError('timestamp/other-folder', `${path} has the time stamps of another network`)
    }
    for (const files of [this.segments, this.rounds]) mkdirSync(files.path, { recursive: true })
  }

  /** Makes this process the only writer. @throws EtalonError `timestamp/locked` */
  lock(): StoreLock {
    try {
      return lockStore(join(this.path, 'lock'))
    } catch (cause) {
      throw new EtalonError('timestamp/locked', `cannot lock ${this.path}: ${errorMessage(cause)}`, { cause })
    }
  }
}

function genesisIn(manifest: string): Genesis {
  try {
    const document = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly genesis?: unknown }
    refuseNewer(newerFormat(document, manifest))
    return parseGenesis(JSON.stringify(document.genesis))
  } catch (error) {
    if (error instanceof EtalonError && error.code === 'release/newer') throw error
    throw damaged(`cannot read ${manifest}: ${errorMessage(error)}`)
  }
}
