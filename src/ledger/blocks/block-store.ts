import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { unlessDamaged } from '../../base/damage.ts'
import { decodeFinality, decodeHeader, decodeReceipt, encodeCertificate } from '../../protocol/codec/block.ts'
import type { NewBlock } from '../../protocol/ports.ts'
import type { Digest, FinalityCertificate, Height, SealedHeader } from '../../protocol/types/index.ts'
import { corrupt } from '../corrupt.ts'
import {
  describeKey,
  type HeightSpace,
  heightKey,
  type KeySpace,
  metaKey,
  readHeight,
  spaceRange,
  writeHeight,
} from '../keyspaces.ts'
import type { BothDatabases, Database, RowReader, WriteBatch } from '../level/database.ts'
import { malformed, readRow, sealRow } from '../level/rows.ts'
import { ContentStore } from './content-store.ts'

/** Height and hash of the newest block, as stored in the database. */
export interface Tip {
  readonly height: Height
  readonly hash: Digest
}

/** Adds a payload with its checksum to a batch. */
export function putRow(batch: WriteBatch, key: Buffer, payload: Uint8Array): void {
  batch.put(key, sealRow(key, payload))
}

/**
 * Reads and writes the database rows of individual blocks. It caches nothing, and does not check that rows agree with
 * each other.
 *
 * Invariant: every read of a row's value verifies its checksum. It returns `undefined` for a missing row, and throws
 * `ledger/corrupt` for a damaged one.
 */
export class BlockStore {
  readonly contents: ContentStore
  readonly #database: Database
  readonly #sha256: CryptoSuite['sha256']
  readonly #reader: () => RowReader

  /** @param reader returns the current source for reads from the main database, which may be a snapshot */
  constructor({ main, contents }: BothDatabases, sha256: CryptoSuite['sha256'], reader: () => RowReader = () => main) {
    this.contents = new ContentStore(contents)
    this.#database = main
    this.#sha256 = sha256
    this.#reader = reader
  }

  tip(): Tip | undefined {
    const key = metaKey('tip')
    const row = readRow(this.#reader(), key)
    if (row === undefined) return undefined
    if (row.length !== 40) throw malformed(key)
    return { height: readHeight(row, 0), hash: row.toString('hex', 8) }
  }

  header(height: Height): SealedHeader | undefined {
    return this.#decode('header', height, (bytes) => decodeHeader(this.#sha256, bytes))
  }

  receipts(height: Height): readonly Uint8Array[] | undefined {
    return this.contents.get(height)?.receipts
  }

  certificate(height: Height): FinalityCertificate | undefined {
    return this.#decode('certificate', height, decodeFinality)
  }

  /**
   * Returns the greatest height that has a row of the given kind, such as a header, or `undefined` if there is none.
   */
  async lastHeight(space: HeightSpace): Promise<Height | undefined> {
    const [key] = await this.#database.keys({ ...spaceRange(space), reverse: true, limit: 1 }).all()
    return key === undefined ? undefined : describeKey(key).height
  }

  putTip(batch: WriteBatch, sealed: SealedHeader): void {
    const { height } = sealed.header
    const tip = Buffer.allocUnsafe(40)
    writeHeight(tip, height, 0)
    tip.write(sealed.hash, 8, 'hex')
    putRow(batch, metaKey('tip'), tip)
  }

  putHeader(batch: WriteBatch, sealed: SealedHeader): void {
    putRow(batch, heightKey('header', sealed.header.height), sealed.bytes)
  }

  putCertificate(batch: WriteBatch, certificate: FinalityCertificate): void {
    putRow(batch, heightKey('certificate', certificate.cid), encodeCertificate(certificate))
  }

  /**
   * Adds a block's header and certificate to a batch. Its body and receipts must be durable before the batch is
   * written.
   */
  putBlockRows(batch: WriteBatch, block: Pick<NewBlock, 'sealed' | 'certificate'>): void {
    this.putHeader(batch, block.sealed)
    if (block.certificate !== undefined) this.putCertificate(batch, block.certificate)
  }

  /**
   * Like `putBlockRows`, but first deletes a damaged or mismatched certificate, since the replacement block may have
   * none to overwrite it.
   */
  replaceBlockRows(batch: WriteBatch, block: Pick<NewBlock, 'sealed' | 'certificate'>): void {
    const { height } = block.sealed.header
    if (unlessDamaged(() => this.certificate(height))?.header !== block.sealed.hash)
      batch.del(heightKey('certificate', height))
    this.putBlockRows(batch, block)
  }

  #decode<T>(space: HeightSpace, height: Height, decode: (bytes: Buffer) => T | undefined): T | undefined {
    const key = heightKey(space, height)
    const row = readRow(this.#reader(), key)
    if (row === undefined) return undefined
    const value = decode(row)
    if (value === undefined) throw malformed(key)
    return value
  }
}

/** Returns the error for a required row that is missing. */
export function missing(space: KeySpace, height: Height): Error {
  return corrupt(`the ${space} row at height ${height} is missing.`)
}

/** Returns each receipt's transaction id, or an empty string for a malformed receipt. */
export const transactionsOf = (receipts: readonly Uint8Array[]): readonly Digest[] =>
  receipts.map((bytes) => decodeReceipt(bytes)?.transaction ?? '')
