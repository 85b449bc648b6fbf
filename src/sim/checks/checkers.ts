import { equalBytes, toHex } from '../../base/bytes.ts'
import { type CryptoSuite, leafHash, MerkleTree } from '../../base/crypto/index.ts'
import { quorumOf } from '../../consensus/index.ts'
import { verifyCertificate } from '../../protocol/chain/index.ts'
import { decodeBlockBody, decodeReceipt, decodeValue } from '../../protocol/codec/block.ts'
import { networkIdOf } from '../../protocol/codec/genesis.ts'
import { type CertifiedVote, headerHash, type Statement, statementBytes } from '../../protocol/codec/statements.ts'
import { type CarriedBatch, decodeBatch, isRefused } from '../../protocol/codec/transaction.ts'
import type { Ledger } from '../../protocol/ports.ts'
import {
  type Accept,
  type BlockRecord,
  type Digest,
  type Finality,
  type FinalityCertificate,
  type Genesis,
  type Height,
  LIMITS,
  type SealedHeader,
  type Signed,
  type TimeMs,
  type Transaction,
  type ViewId,
} from '../../protocol/types/index.ts'
import { ViewSchedule } from '../../replica/index.ts'
import type { Acknowledged } from './acknowledged.ts'
import { ProposalBoundsCheck } from './bounds-check.ts'

/** A description of a violation, or `undefined` if there is none. */
export type Problem = string | undefined

/**
 * Checks agreement: all replicas must have the block that was first observed at a height. A block counts as observed
 * once a certificate names it, even if no replica has written it.
 */
export class Agreement {
  readonly #hashes = new Map<Height, Digest>()
  #height: Height = 0

  check(height: Height, hash: Digest): Problem {
    const first = this.#hashes.get(height)
    this.#height = Math.max(this.#height, height)
    if (first === undefined) this.#hashes.set(height, hash)
    else if (first !== hash) return `height ${height}: block ${hash} where others have ${first}`
    return undefined
  }

  /** Forgets the blocks above `base`, which a recovery has abandoned. */
  rewind(base: Height): void {
    for (; this.#height > base; this.#height--) this.#hashes.delete(this.#height)
  }

  /** The height of the highest decided block. */
  get height(): Height {
    return this.#height
  }

  hash(height: Height): Digest | undefined {
    return this.#hashes.get(height)
  }
}

/**
 * Checks that each transaction id occurs at only one position in the chain. The same block may be checked many times.
 */
export class ExactlyOnce {
  readonly #positions = new Map<Digest, string>()

  has(id: Digest): boolean {
    return this.#positions.has(id)
  }

  /** Forgets the blocks above `base`, which a recovery has abandoned. */
  rewind(base: Height): void {
    for (const [id, position] of this.#positions) if (Number.parseInt(position, 10) > base) this.#positions.delete(id)
  }

  check(height: Height, transactions: readonly Digest[]): Problem {
    for (const [index, id] of transactions.entries()) {
      const position = `${height}/${index}`
      const known = this.#positions.get(id)
      if (known === undefined) this.#positions.set(id, position)
      else if (known !== position) return `transaction ${id} appears at ${known} and at ${position}`
    }
    return undefined
  }
}

/** How far a block's time may be ahead, in ms. It covers the drift bound, and the errors of the `wall-jump` fault. */
const BLOCK_AHEAD_MS_MAX = 900_000

/** Checks that a block is not dated in the future, which would misdate every later block until then (rule L7). */
export function dateProblem({ header }: SealedHeader, trueMs: TimeMs): Problem {
  const aheadMs = header.timeMs - trueMs
  return aheadMs > BLOCK_AHEAD_MS_MAX ? `block ${header.height} is dated ${aheadMs} ms in the future` : undefined
}

/** Checks that a receipt given to a client is in a ledger, byte for byte. */
export function acknowledgedProblem({ id, height, index, receipt }: Acknowledged, ledger: Ledger): Problem {
  const location = ledger.locate(id)
  if (location === undefined) return `transaction ${id} was acknowledged in block ${height} and is not there`
  if (location.height !== height || location.index !== index) {
    return `transaction ${id} was acknowledged at ${height}/${index} but appears at ${location.height}/${location.index}`
  }
  const kept = ledger.receipts(height)?.[index]
  return kept !== undefined && equalBytes(kept, receipt) ? undefined : `transaction ${id} now has a different receipt`
}

/**
 * Checks whole blocks: their hash links, their Merkle roots, and their signatures against the keys of their view.
 * Blocks must arrive in ascending order.
 */
export class ChainCheck {
  readonly #suite: CryptoSuite
  readonly #networkId: Uint8Array
  readonly #views: ViewSchedule
  readonly #bounds = new ProposalBoundsCheck()

  constructor(suite: CryptoSuite, genesis: Genesis) {
    this.#suite = suite
    this.#networkId = networkIdOf(suite.sha256, genesis)
    this.#views = new ViewSchedule(suite.sha256, genesis)
  }

  knows(view: ViewId): boolean {
    return this.#views.byId(view) !== undefined
  }

  /**
   * Loads the views from a replica's ledger. They can be trusted because the agreed headers and recoveries commit to
   * them.
   */
  learn(ledger: Pick<Ledger, 'get' | 'recoveries'>): void {
    this.#views.load(ledger, 1, ledger.recoveries())
    this.#bounds.learn(ledger)
  }

  /**
   * Checks one block. A block may lack its own certificate if a higher block's certificate covers it, unless it is the
   * last block of a view.
   * @param parent the previous block, or `undefined` if it was pruned
   */
  check(
    record: BlockRecord,
    receipts: readonly Uint8Array[],
    parent: { hash: Digest; timeMs: number } | undefined,
  ): Problem {
    const { header } = record.sealed
    const { height } = header
    if (parent !== undefined && header.previous !== parent.hash) return `block ${height} does not follow the one below`
    if (parent !== undefined && header.timeMs < parent.timeMs) return `block ${height} is older than the one below`
    if (header.view !== this.#views.namedBy(height)) return `block ${height} names another view`
    return this.#ownCertificateProblem(record) ?? this.#bodyProblem(record, receipts)
  }

  #ownCertificateProblem({ sealed, certificate }: BlockRecord): Problem {
    const { height } = sealed.header
    if (certificate !== undefined) return this.finalityProblem(sealed, { certificate, headers: [] })
    const ends = this.#views.at(height).view.id !== this.#views.at(height + 1).view.id
    return ends ? `block ${height} ends its view and has no certificate of its own` : undefined
  }

  /** Checks the proof that a header is final: a certificate and the headers that lead to it. */
  finalityProblem(sealed: SealedHeader, { headers, certificate }: Finality): Problem {
    const { height } = sealed.header
    let below = sealed
    for (const above of headers) {
      if (above.header.height !== below.header.height + 1 || above.header.previous !== this.#hash(below))
        return `a header of ${above.header.height} does not lead up to the certificate of ${height}`
      below = above
    }
    if (headers.length > LIMITS.windowMax) return `${headers.length} headers lead up to the certificate of ${height}`
    const { digest, header, view } = certificate
    if (certificate.cid !== below.header.height || digest !== below.header.value || header !== this.#hash(below))
      return `block ${height} has another's certificate`
    if (view !== this.#views.at(height).view.id) return `block ${height} has a certificate of view ${view}`
    return this.certificateProblem(certificate)
  }

  #hash = ({ bytes }: SealedHeader): Digest => headerHash(this.#suite.sha256, bytes)

  certificateProblem(certificate: FinalityCertificate): Problem {
    const { view } = this.#views.at(certificate.cid)
    const problem = verifyCertificate(certificate, 'accept', view, (_, replica, signature) =>
      this.#isSigned(replica, certificate, signature),
    )
    return problem && `the certificate of ${certificate.cid}: ${problem}`
  }

  /**
   * Returns the quorum size for an ACCEPT's height, or `undefined` if it is not validly signed by a member of that
   * height's view.
   */
  votesNeeded({ sender, view, message, signature }: Signed<Accept>): number | undefined {
    const { view: known } = this.#views.at(message.height)
    if (known.id !== view || !this.#isSigned(sender, { ...message, view }, signature)) return undefined
    return quorumOf(known.replicas.length).votes
  }

  #isSigned(replica: number, statement: Statement | CertifiedVote, signature: Uint8Array): boolean {
    const height = 'cid' in statement ? statement.cid : statement.height
    const key = this.#views.at(height).members.get(replica)?.consensusKey
    return key !== undefined && this.#suite.verifyEd25519(key, statementBytes(this.#networkId, statement), signature)
  }

  #bodyProblem({ sealed, body }: BlockRecord, receipts: readonly Uint8Array[]): Problem {
    const { header } = sealed
    const { sha256 } = this.#suite
    const carried = decodeBlockBody(body)
    const value = carried && decodeValue(sha256, carried.value)
    if (carried === undefined || value === undefined || value.digest !== header.value)
      return `block ${header.height} holds a value other than the decided one`
    const batches = carried.batches.map((bytes) => decodeBatch({ networkId: this.#networkId, sha256 }, bytes))
    const opened = batches.filter((batch): batch is CarriedBatch => !isRefused(batch))
    if (opened.map(({ batch }) => batch.digest).join() !== value.batches.join())
      return `block ${header.height} holds batches other than those named in its value`
    const executed = executedOf(opened, receipts)
    if (executed.length !== receipts.length) return `block ${header.height} has receipts of transactions it lacks`
    const leaves = executed.map(({ bytes }) => leafHash(sha256, bytes))
    if (toHex(new MerkleTree(sha256, leaves).root) !== header.transactionRoot)
      return `block ${header.height} has the wrong transaction root`
    if (toHex(MerkleTree.ofData(sha256, receipts).root) !== header.receiptRoot)
      return `block ${header.height} has the wrong receipt root`
    return this.#bounds.problem(
      header.height,
      opened.map(({ batch }) => batch),
      executed,
    )
  }
}

/** Returns the transactions that the receipts belong to, in the same order. */
function executedOf(batches: readonly CarriedBatch[], receipts: readonly Uint8Array[]): readonly Transaction[] {
  const byId = new Map<Digest, Transaction>()
  for (const { batch } of batches)
    for (const transaction of batch.transactions) if (!byId.has(transaction.id)) byId.set(transaction.id, transaction)
  return receipts.flatMap((bytes) => byId.get(decodeReceipt(bytes)?.transaction ?? '') ?? [])
}
