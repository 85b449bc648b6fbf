import { batchStatement, clientSignature, foreignVouching } from '../../protocol/chain/index.ts'
import { type CarriedMessage, decodeEnvelope } from '../../protocol/codec/consensus.ts'
import { type CarriedBatch, decodeBatch, isRefused } from '../../protocol/codec/transaction.ts'
import type { SignatureJob } from '../../protocol/ports.ts'
import type {
  Accept,
  Batch,
  Certificate,
  FinalityCertificate,
  Height,
  Message,
  ReplicaId,
  Signed,
  Stop,
  StopData,
  Transaction,
  Verified,
} from '../../protocol/types/index.ts'
import { markVerified } from '../../protocol/types/verified.ts'
import type { ReplicaContext, ReplicaModules } from '../context.ts'
import { Authenticity } from './authenticity.ts'
import type { Rejection } from './rejections.ts'

/** Callbacks that are invoked while a message is checked. */
export interface MessageHandlers {
  /** Returns whether the core can use the message. Called before any signature is verified. */
  readonly wants?: (signed: Signed<Message>) => boolean
  /** Called with the claimed sender of a forged message. */
  readonly forged?: (sender: ReplicaId) => void
}

/**
 * The trust boundary in front of the core. It decodes untrusted bytes, checks their bounds, and verifies every
 * signature in them.
 *
 * Invariants: no other code creates `Verified` values, and invalid input is counted and rejected rather than causing an
 * exception.
 */
export class Ingress {
  readonly #context: ReplicaContext
  readonly #authenticity: Authenticity
  readonly #modules: Pick<ReplicaModules, 'verifier' | 'counters'>
  #forgeries = 0

  constructor(context: ReplicaContext, modules: Pick<ReplicaModules, 'verifier' | 'counters'>) {
    this.#context = context
    this.#authenticity = new Authenticity(context)
    this.#modules = modules
  }

  /** Number of replica signatures verified so far. */
  get checks(): number {
    return this.#authenticity.checks
  }

  /** Number of invalid signatures and certificates so far. */
  get forgeries(): number {
    return this.#forgeries
  }

  /** Counts a rejection by its reason. */
  reject(reason: Rejection): undefined {
    if (reason === 'bad-signature' || reason === 'bad-certificate') this.#forgeries += 1
    this.#modules.counters.add(`rejected.${reason}`)
    return undefined
  }

  /** Decodes a consensus message and checks its bounds. Verifies nothing. */
  open(bytes: Uint8Array): CarriedMessage | undefined {
    return decodeEnvelope(this.#context, bytes)
  }

  /** Decodes and verifies a consensus message. */
  message(bytes: Uint8Array, handlers: MessageHandlers = {}): Verified<Signed<Message>> | undefined {
    return this.check(this.open(bytes), handlers)
  }

  /**
   * Verifies a consensus message. Only its signer matters, not the peer that sent it. The most expensive checks come
   * last (rule P1).
   */
  check(
    carried: CarriedMessage | undefined,
    { wants = () => true, forged = () => undefined }: MessageHandlers = {},
  ): Verified<Signed<Message>> | undefined {
    if (carried === undefined) return this.reject('malformed-message')
    const { signed, statement } = carried
    const { view, members } = this.#context.views.current
    if (signed.view !== view.id) return this.reject('wrong-view')
    if (!members.has(signed.sender)) return this.reject('unknown-sender')
    if (!wants(signed)) return undefined
    this.#modules.counters.add('signatures-checked')
    if (!this.#authenticity.signedBy(signed.sender, statement, signed.signature)) {
      forged(signed.sender)
      return this.reject('bad-signature')
    }
    if (this.#authenticity.nestedProblem(signed) !== undefined) return this.reject('bad-certificate')
    return markVerified(signed)
  }

  /** Verifies the STOPs that a peer sent as proof that a regency was installed, and returns the valid ones. */
  stops(envelopes: readonly Uint8Array[], forged?: (sender: ReplicaId) => void): readonly Verified<Signed<Stop>>[] {
    const handlers = { wants: ({ message }: Signed) => message.kind === 'stop', ...(forged ? { forged } : {}) }
    return envelopes.flatMap((bytes) => {
      const signed = this.message(bytes, handlers)
      return signed === undefined ? [] : [signed as Verified<Signed<Stop>>]
    })
  }

  /**
   * Verifies this replica's own earlier ACCEPT and STOPDATA, as returned by a peer (rule T1). Rejects the whole
   * response if it contains any other message. Certificates attached to a STOPDATA are not verified, and must not be
   * used.
   */
  signedHere(envelopes: readonly Uint8Array[]): readonly Verified<Signed<Accept | StopData>>[] | undefined {
    const { self, views } = this.#context
    const messages: Verified<Signed<Accept | StopData>>[] = []
    for (const bytes of envelopes) {
      const carried = decodeEnvelope(this.#context, bytes)
      if (carried === undefined) return this.reject('malformed-message')
      const { signed, statement } = carried
      const { kind } = signed.message
      const isAsked = signed.sender === self && signed.view === views.current.view.id
      if (!isAsked || (kind !== 'accept' && kind !== 'stop-data')) return this.reject('unwanted-reply')
      this.#modules.counters.add('signatures-checked')
      if (!this.#authenticity.signedBy(self, statement, signed.signature)) return this.reject('bad-signature')
      messages.push(markVerified(signed as Signed<Accept | StopData>))
    }
    return messages
  }

  /** Marks a message that this replica has just signed as verified, without checking it. */
  own(signed: Signed<Message>): Verified<Signed<Message>> {
    return markVerified(signed)
  }

  /** Verifies a certificate of the current view, of either kind. */
  certificate(certificate: Certificate): Verified<Certificate> | undefined {
    const { views } = this.#context
    if (certificate.view !== views.current.view.id) return this.reject('wrong-view')
    // Reject a finality certificate for a height that another view orders. For example, a recovery voids everything
    // that the old view certified above the recovery's base (rule T3).
    const isBeyond = certificate.kind === 'accept' && views.at(certificate.cid).hash !== views.current.hash
    if (isBeyond) return this.reject('wrong-view')
    if (this.#authenticity.certificateProblem(certificate, certificate.kind) !== undefined) {
      return this.reject('bad-certificate')
    }
    return markVerified(certificate)
  }

  /**
   * Verifies a finality certificate under the view that orders its height. Rejects it if that view is not known yet.
   */
  finality(certificate: FinalityCertificate): Verified<FinalityCertificate> | undefined {
    const view = this.#context.views.at(certificate.cid)
    if (this.#authenticity.certificateProblem(certificate, 'accept', view) !== undefined) {
      return this.reject('bad-certificate')
    }
    return markVerified(certificate)
  }

  /**
   * Decodes a batch and verifies the signature of its author. Does not verify the transactions.
   * @param handlers `wants` is called before the signature is verified. `forged` is called with the claimed author if
   * the signature is invalid
   */
  openBatch(
    bytes: Uint8Array,
    {
      wants = () => true,
      forged = () => undefined,
    }: { readonly wants?: (batch: Batch) => boolean; readonly forged?: (author: ReplicaId) => void } = {},
  ): Batch | undefined {
    const carried = decodeBatch(this.#context, bytes)
    if (isRefused(carried)) return this.reject('bad-batch')
    const { view, members } = this.#context.views.current
    if (carried.view !== view.id) return this.reject('wrong-view')
    const author = members.get(carried.batch.lane)
    if (author === undefined) return this.reject('unknown-sender')
    if (!wants(carried.batch)) return undefined
    this.#modules.counters.add('signatures-checked')
    if (!this.#isSigned(carried)) {
      forged(carried.batch.lane)
      return this.reject('bad-signature')
    }
    const isForeign = foreignVouching(carried.batch, author.info.organization) !== undefined
    return isForeign ? this.reject('foreign-vouching') : carried.batch
  }

  /**
   * Verifies the author's signature on a batch in a peer's block, because none of the block's hashes covers that
   * signature.
   */
  batchOfBlock(carried: CarriedBatch, height: Height): Batch | undefined {
    const inForce = this.#context.views.at(height)
    if (carried.view !== inForce.view.id) return this.reject('wrong-view')
    return this.#isSigned(carried, inForce) ? carried.batch : this.reject('bad-signature')
  }

  #isSigned({ batch, view, signature }: CarriedBatch, inForce = this.#context.views.current): boolean {
    const statement = batchStatement(this.#context.networkId, view, batch.digest)
    return this.#authenticity.signedBy(batch.lane, statement, signature, inForce)
  }

  /** Number of client signatures in a batch. */
  signaturesOf({ transactions }: Batch): number {
    return transactions.filter(({ authentication }) => authentication.mode !== 'vouched').length
  }

  /**
   * Verifies the client signatures in a batch from `openBatch`. One invalid signature invalidates the whole batch,
   * because its author had to verify them all before signing it.
   */
  async verifyBatch(batch: Batch): Promise<Verified<Batch> | undefined> {
    const jobs = batch.transactions.flatMap((transaction) => {
      const job = clientSignature(transaction)
      return job === undefined ? [] : [job]
    })
    if (jobs.length > 0) {
      this.#modules.counters.add('client-signatures-checked', jobs.length)
      const verdicts = await this.#modules.verifier.verify(jobs)
      if (verdicts.includes(false)) return this.reject('bad-signature')
    }
    return markVerified(batch)
  }

  /** Accepts a batch that this replica verified before, packed itself, or read from its own log. */
  ownBatch(batch: Batch): Verified<Batch> {
    return markVerified(batch)
  }

  /** Verifies the client signatures of new transactions. Vouched transactions have no signature, and always pass. */
  async verifyTransactions(transactions: readonly Transaction[]): Promise<readonly boolean[]> {
    const jobs: SignatureJob[] = []
    const positions: number[] = []
    transactions.forEach((transaction, i) => {
      const job = clientSignature(transaction)
      if (job === undefined) return
      jobs.push(job)
      positions.push(i)
    })
    const verdicts = transactions.map(() => true)
    if (jobs.length === 0) return verdicts
    const checked = await this.#modules.verifier.verify(jobs)
    positions.forEach((position, i) => {
      verdicts[position] = checked[i] === true
    })
    return verdicts
  }
}
