import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Format2Certificate } from '../../client/format-2.ts'
import { openCopy } from '../../ledger/copy/linked-copy.ts'
import { corrupt } from '../../ledger/corrupt.ts'
import type { Database } from '../../ledger/index.ts'
import { readFormat } from '../../ledger/ledger-format.ts'
import { openRow } from '../../ledger/level/rows.ts'
import { reading } from '../../ledger/level/storage.ts'
import { decodeHeader } from '../../protocol/codec/block.ts'
import { decodeStoredLinks } from '../../protocol/codec/view-links.ts'
import type { Digest, Height, SealedHeader, ViewLink } from '../../protocol/types/index.ts'
import { decodeBody, decodeCertificate, decodeReceipts, type Format2Body } from './wire.ts'

const { sha256 } = nativeSuite

/**
 * Key prefixes of the rows that are indexed by height, which is a big-endian u64. As in later formats, each row ends
 * with a checksum.
 */
const BY_HEIGHT = { header: 'h', body: 'b', receipts: 'r', decision: 'd', finality: 'f' } as const
type HeightSpace = keyof typeof BY_HEIGHT

const heightAt = (row: Buffer, at: number): Height => Number(row.readBigUInt64BE(at))

function heightKey(space: HeightSpace, height: Height): Buffer {
  const key = Buffer.alloc(9, BY_HEIGHT[space])
  key.writeBigUInt64BE(BigInt(height), 1)
  return key
}

const rangeOf = (prefix: string): { readonly gte: Buffer; readonly lt: Buffer } => ({
  gte: Buffer.from(prefix),
  lt: Buffer.concat([Buffer.from(prefix), Buffer.of(0xff)]),
})

/** @throws EtalonError `ledger/corrupt` */
function decodeRow<T>(what: string, key: Buffer, value: Buffer, decode: (payload: Buffer) => T | undefined): T {
  try {
    const decoded = decode(openRow(key, value))
    if (decoded !== undefined) return decoded
  } catch (cause) {
    if (cause instanceof EtalonError) throw corrupt(`the ${what} fails its checksum.`, cause)
  }
  throw corrupt(`the ${what} is malformed.`)
}

/**
 * Reads the rows of a format-2 ledger. Its methods throw `ledger/corrupt` if a row is damaged or a required one is
 * missing.
 */
export class Store {
  readonly #database: Database
  readonly #networkId: Uint8Array

  constructor(database: Database, networkId: Uint8Array) {
    this.#database = database
    this.#networkId = networkId
  }

  #optional<T>(what: string, key: Buffer, decode: (payload: Buffer) => T | undefined): T | undefined {
    const value = this.#database.getSync(key)
    return value && decodeRow(what, key, value, decode)
  }

  #meta<T>(name: string, decode: (payload: Buffer) => T | undefined): T | undefined {
    return this.#optional(`meta row "${name}"`, Buffer.from(`m${name}`), decode)
  }

  #required<T>(space: HeightSpace, height: Height, decode: (payload: Buffer) => T | undefined): T {
    const what = `${space} row at height ${height}`
    const value = this.#optional(what, heightKey(space, height), decode)
    if (value === undefined) throw corrupt(`the ${what} is missing.`)
    return value
  }

  /** Returns the newest executed block. It need not be final. */
  tip(): { readonly height: Height; readonly hash: Digest } {
    if (this.#meta('install', () => true))
      throw corrupt('a snapshot is half installed. Use the folder of another replica.')
    const tip = this.#meta('tip', (row) => ({ height: heightAt(row, 0), hash: row.toString('hex', 8) }))
    if (tip === undefined) throw corrupt('the meta row "tip" is missing.')
    return tip
  }

  /** Returns the heights of the oldest complete block and of the oldest header, not counting the genesis block. */
  oldest(): { readonly block: Height; readonly header: Height } {
    const oldest = this.#meta('oldest', (row) => ({ block: heightAt(row, 0), header: heightAt(row, 8) }))
    return oldest ?? { block: 1, header: 1 }
  }

  /** Returns the view links that came with a snapshot. */
  carriedLinks = (): readonly ViewLink[] => this.#meta('views', (row) => decodeStoredLinks(sha256, row)) ?? []

  header = (height: Height): SealedHeader => this.#required('header', height, (row) => decodeHeader(sha256, row))
  body = (height: Height): Format2Body =>
    this.#required('body', height, (row) => decodeBody(sha256, this.#networkId, row))
  receipts = (height: Height): readonly Uint8Array[] => this.#required('receipts', height, decodeReceipts)
  decision = (height: Height): Format2Certificate =>
    this.#required('decision', height, (row) => decodeCertificate(row, 'accept'))

  /** Returns a block's finality certificate. It may be missing, because blocks were written before they were final. */
  finality(height: Height): Format2Certificate | undefined {
    const key = heightKey('finality', height)
    return this.#optional(`finality row at height ${height}`, key, (row) => decodeCertificate(row, 'persist'))
  }

  /** Returns the greatest height that has a row, or 0. */
  async last(space: HeightSpace): Promise<Height> {
    const [key] = await this.#database.keys({ ...rangeOf(BY_HEIGHT[space]), reverse: true, limit: 1 }).all()
    if (key !== undefined && key.length !== 9) throw corrupt(`the key ${toHex(key)} is malformed.`)
    return key === undefined ? 0 : heightAt(key, 1)
  }

  /** Yields the state entries whose keys start with a prefix, in ascending order. */
  async *state(prefix = ''): AsyncGenerator<readonly [string, Uint8Array]> {
    for await (const [key, value] of this.#database.iterator(rangeOf(`s${prefix}`))) {
      const name = key.toString('utf8', 1)
      yield [name, decodeRow(`state row "${name}"`, key, value, (payload) => payload)]
    }
  }

  /** Verifies the checksums of the derived rows, which no proof covers: the indexes and the state tree's pages. */
  async checkDerivedRows(): Promise<void> {
    for (const prefix of ['k', 't', 'x']) {
      const code = prefix.charCodeAt(0)
      for await (const [key, value] of this.#database.iterator({ gte: Buffer.of(code), lt: Buffer.of(code + 1) })) {
        decodeRow(`row ${toHex(key)}`, key, value, () => true)
      }
    }
  }
}

/**
 * Runs a task on a format-2 ledger. It reads a temporary copy (see `linkedCopy`), so the folder is not modified.
 * @throws EtalonError `ledger/locked`, `ledger/corrupt`, `ledger/format`, `ledger/other-network`
 */
export async function withStore<T>(
  path: string,
  networkId: Uint8Array,
  task: (store: Store) => Promise<T>,
): Promise<T> {
  const copy = await openCopy(path)
  const run = async (): Promise<T> => {
    const found = readFormat(copy.main, 2)?.networkId
    if (found === undefined) throw corrupt('there is no ledger.')
    if (found === toHex(networkId)) return await task(new Store(copy.main, networkId))
    const message = `the ledger belongs to network ${found}, but the genesis to ${toHex(networkId)}`
    throw new EtalonError('ledger/other-network', message)
  }
  return await reading(run).finally(copy.close)
}
