import { toHex } from '../../base/bytes.ts'
import { MerkleTree } from '../../base/crypto/merkle.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { EtalonError } from '../../base/errors.ts'
import { isCertificateOf } from '../../protocol/chain/index.ts'
import {
  type BlockRecord,
  type Digest,
  type FinalityCertificate,
  type Height,
  LIMITS,
  type SealedHeader,
} from '../../protocol/types/index.ts'
import { type BlockStore, missing, transactionsOf } from '../blocks/block-store.ts'
import type { RecoveredHeights } from '../blocks/recoveries.ts'
import { corrupt } from '../corrupt.ts'

export type ProblemCode =
  /** A row is missing, is malformed, or fails its checksum. */
  | 'ledger/corrupt'
  /** A header does not link to the one below it. */
  | 'ledger/broken-link'
  /** Receipts do not match the header's receipt root. */
  | 'ledger/wrong-receipts'
  /** The transaction index does not contain exactly the transactions of the blocks. */
  | 'ledger/wrong-index'
  /** The header does not match the body. */
  | 'ledger/wrong-body'
  /** A certificate belongs to another block or is invalid, or no certificate covers a height. */
  | 'ledger/wrong-certificate'
  /** The state or its tree does not match the tip's state root. */
  | 'ledger/wrong-state'

export interface Problem {
  readonly code: ProblemCode
  readonly height?: Height
  readonly detail: string
}

export const problemError = ({ code, detail, height }: Problem): EtalonError =>
  code === 'ledger/corrupt' ? new EtalonError(code, detail) : corrupt(`at height ${height}: ${code}, ${detail}.`)

export interface BlockCheck {
  /** Absent if the header is unreadable. */
  readonly sealed: SealedHeader | undefined
  /**
   * The block's header, body and certificate. Absent for the genesis, for a pruned block, and if the header or the
   * content row is unreadable.
   */
  readonly record: BlockRecord | undefined
  /** The block's own certificate, if it has one that names this header. */
  readonly certificate: FinalityCertificate | undefined
  /** Ids of the transactions with a receipt, in order. */
  readonly transactions: readonly Digest[]
  readonly problems: readonly Problem[]
}

/**
 * Checks a block's certificate and receipts against its header, and the header's link to its parent. The body is
 * verified only by its row's checksum.
 * @param previous the parent's hash, or `undefined` to skip that check
 * @param pruned checks only the header and, if there is one, the certificate
 */
export function checkBlock(
  store: BlockStore,
  sha256: CryptoSuite['sha256'],
  height: Height,
  previous: Digest | undefined,
  pruned = false,
): BlockCheck {
  const problems: Problem[] = []
  const report = (code: ProblemCode, detail: string) => problems.push({ code, height, detail })

  /** Reads a row. Reports damage, and the absence of a required row, as problems. */
  function read<T>(space: 'header' | 'content' | 'certificate', row: () => T | undefined) {
    try {
      const value = row()
      if (value === undefined && space !== 'certificate') throw missing(space, height)
      return value
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      report('ledger/corrupt', error.message)
      return undefined
    }
  }

  const sealed = read('header', () => store.header(height))
  if (sealed === undefined) return { sealed, record: undefined, certificate: undefined, transactions: [], problems }
  const { header } = sealed
  if (header.height !== height) report('ledger/broken-link', `the header names height ${header.height}`)
  if (previous !== undefined && header.previous !== previous) {
    report(
      'ledger/broken-link',
      `the header has the previous hash ${header.previous}, but the previous header's hash is ${previous}`,
    )
  }
  if (height === 0) return { sealed, record: undefined, certificate: undefined, transactions: [], problems }

  const carried = read('certificate', () => store.certificate(height))
  const isOwn = carried !== undefined && isCertificateOf(carried, sealed)
  if (carried !== undefined && !isOwn) {
    report('ledger/wrong-certificate', 'the certificate is for another header, value or height')
  }
  const certificate = isOwn ? carried : undefined
  if (pruned) return { sealed, record: undefined, certificate, transactions: [], problems }
  const content = read('content', () => store.contents.get(height))
  if (content === undefined) return { sealed, record: undefined, certificate, transactions: [], problems }
  const { body, receipts } = content
  const transactions = transactionsOf(receipts)
  problems.push(...checkReceipts(sha256, sealed, receipts, transactions))
  const record = { sealed, body, ...(certificate === undefined ? {} : { certificate }) }
  return { sealed, record, certificate, transactions, problems }
}

/**
 * Returns whether a height is covered by a certificate: its own, or one at most `LIMITS.windowMax` heights above. The
 * tip needs its own. So does a view's last block, because its header is what proves the next view.
 * @param last height of the tip
 */
export function isCovered(store: BlockStore, height: Height, last: Height, recovered: RecoveredHeights): boolean {
  for (let at = height; at <= Math.min(last, height + LIMITS.windowMax); at++) {
    if (store.certificate(at) !== undefined) return true
    if (at > 0 && endsView(store.header(at - 1), store.header(at), recovered)) return false
  }
  return false
}

/**
 * Returns whether `sealed` is the last header of its view, by comparing it with its parent. Returns false if either is
 * missing. A recovery also ends a view at its base block, even though that header still refers to the old view.
 */
export function endsView(
  below: SealedHeader | undefined,
  sealed: SealedHeader | undefined,
  recovered: RecoveredHeights,
): boolean {
  if (below === undefined || sealed === undefined) return false
  const { height, view } = sealed.header
  return recovered.has(height + 1) || view !== (recovered.get(height) ?? below.header.view)
}

export function* checkReceipts(
  sha256: CryptoSuite['sha256'],
  { header }: SealedHeader,
  receipts: readonly Uint8Array[],
  transactions: readonly Digest[],
): Generator<Problem> {
  const { height } = header
  if (receipts.length !== header.transactions) {
    const detail = `${receipts.length} receipts for ${header.transactions} transactions`
    yield { code: 'ledger/wrong-receipts', height, detail }
  }
  const root = toHex(MerkleTree.ofData(sha256, receipts).root)
  if (root !== header.receiptRoot) {
    const detail = `the receipts have root ${root}, but the header has ${header.receiptRoot}`
    yield { code: 'ledger/wrong-receipts', height, detail }
  }
  for (const [index, id] of transactions.entries()) {
    if (id === '') yield { code: 'ledger/wrong-receipts', height, detail: `receipt ${index} is malformed` }
  }
}
