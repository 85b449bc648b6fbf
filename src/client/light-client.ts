import { fromHex, toHex } from '../base/bytes.ts'
import { type CryptoSuite, defaultSuite, leafHash, verifyInclusion } from '../base/crypto/index.ts'
import { verifyStateProof } from '../base/crypto/sparse-merkle.ts'
import { EtalonError } from '../base/errors.ts'
import { evictOldest } from '../base/evict-oldest.ts'
import { newerText } from '../base/file-formats.ts'
import { PROOF_JSON } from '../base/file-json.ts'
import { jsonExcess } from '../base/json-limits.ts'
import {
  chainProblem,
  finalityProblem,
  isRecovery,
  leftBehind,
  linkProblem,
  type Members,
  membersOf,
  type RecoveryChecks,
  type RecoveryLink,
  signatureProblem,
  statementProblem,
} from '../protocol/chain/index.ts'
import { viewHash } from '../protocol/codec/block.ts'
import { isFormat2 } from '../protocol/codec/format-2.ts'
import { genesisView, networkIdOf } from '../protocol/codec/genesis.ts'
import { type ProvenReceipt, parseProvenReceipt, type ReceiptFile } from '../protocol/codec/proven-receipt.ts'
import { viewLinkDocument } from '../protocol/codec/view-links.ts'
import type { StateProof } from '../protocol/ports.ts'
import type {
  Digest,
  Finality,
  FinalityCertificate,
  Genesis,
  Height,
  RecoverySignature,
  SealedHeader,
  TimeMs,
  View,
  ViewId,
  ViewLink,
} from '../protocol/types/index.ts'
import { format2CertificateProblem } from './format-2.ts'
import { linksIn } from './views/file-links.ts'

/**
 * Maximum number of verified certificates to cache, keyed by header hash. Clients often ask for the same block many
 * times in a row.
 */
const CHECKED_MAX = 1_024

/** A view that was started by an admin-signed recovery statement after too many disks were lost (rule T3). */
export interface ProvenRecovery {
  /** Id of the new view. It replaces the previous one. */
  readonly view: ViewId
  /** The highest height for which the recovery found a certificate. The new view orders the heights above it. */
  readonly height: Height
  readonly reason: string
  readonly timeMs: TimeMs
  /** Organizations whose administrators signed. */
  readonly organizations: readonly string[]
}

interface KnownView {
  readonly view: View
  readonly hash: Digest
  /** Hash of the header just below height `from`. Absent for the genesis view. */
  readonly below?: Digest
  /** The link that proves this view. Absent for the genesis view. */
  readonly link?: ViewLink
  /** Present if the view began by a recovery. */
  readonly recovery?: RecoveryLink
  /** The first height that this view orders. */
  readonly from: Height
  readonly members: Members
}

/** Returns whether links lead to the views 1, 2 and so on, in this order. */
export const isEachView = (links: readonly ViewLink[]): boolean => links.every(({ view }, i) => view.id === i + 1)

const textOf = (link: ViewLink): string => JSON.stringify(viewLinkDocument(link))

function knownView(view: View, hash: Digest, link?: ViewLink): KnownView {
  const known = { view, hash, from: 1, members: membersOf(view) }
  if (link === undefined) return known
  const { header, hash: below } = link.sealed
  return { ...known, from: header.height + 1, below, link, ...(isRecovery(link) ? { recovery: link } : {}) }
}

/**
 * Verifies replicas' responses using only the genesis document. It trusts no replica, and works in browsers.
 * @example
 * const light = new LightClient(parseGenesis(text))
 * const read = light.readReceipt(await readFile('receipt.json', 'utf8'))
 * if ('problem' in read) throw new Error(read.problem)
 */
export class LightClient {
  readonly genesis: Genesis
  /** The 32-byte network id. */
  readonly networkId: Uint8Array
  readonly #suite: CryptoSuite
  /** Ascending by id, starting with the genesis view. */
  readonly #views: KnownView[]
  #genesisHash: Digest | (() => Digest) | undefined
  /** Whether the network was created by release 138621a, which used the old ledger format 2. */
  readonly #isFormat2: boolean
  readonly #checked = new Map<Digest, string>()

  /**
   * @param suite the cryptographic primitives. Defaults to `defaultSuite`.
   * @param genesisHash hash of the header at height 0, derived from the genesis document and the contracts (see
   *   `genesisHashOf` in `etalon`). Without it, the client rejects all state proofs from before the first block. A
   *   function is called only for such a proof.
   * @throws EtalonError `client/bad-arguments` if the genesis is not a parsed document
   */
  constructor(genesis: Genesis, suite: CryptoSuite = defaultSuite, genesisHash?: Digest | (() => Digest)) {
    if (!Array.isArray((genesis as Partial<Genesis> | undefined)?.replicas)) {
      const remedy = 'Pass the result of parseGenesis(text).'
      throw new EtalonError('client/bad-arguments', 'the genesis is not a parsed genesis document', { remedy })
    }
    this.genesis = genesis
    this.#genesisHash = genesisHash
    this.#suite = suite
    this.#isFormat2 = isFormat2(genesis)
    this.networkId = networkIdOf(suite.sha256, genesis)
    const first = genesisView(genesis)
    this.#views = [knownView(first, toHex(viewHash(suite.sha256, first)))]
  }

  /** Id of the newest view proven to this client. */
  get newestView(): ViewId {
    return this.#views.length - 1
  }

  /** The newest view proven to this client. */
  get view(): View {
    return (this.#views.at(-1) as KnownView).view
  }

  /** The first height that the newest proven view orders. */
  get viewStart(): Height {
    return (this.#views.at(-1) as KnownView).from
  }

  /** The verified links to view 1, view 2 and so on, up to the newest proven view. */
  get links(): readonly ViewLink[] {
    return this.#views.flatMap(({ link }) => link ?? [])
  }

  /** The recoveries proven to this client, in ascending view order. */
  get recoveries(): readonly ProvenRecovery[] {
    return this.#views.flatMap(({ view, recovery: link }) => {
      if (link === undefined) return []
      const { reason, timeMs, signatures } = link.recovery
      const organizations = signatures.map(({ organization }) => organization)
      return [{ view: view.id, height: link.sealed.header.height, reason, timeMs, organizations }]
    })
  }

  /**
   * Verifies view links in order, and adds the views that are new. Links to views that are already known are checked
   * too, so an invalid link is rejected even if an earlier file has proven its view.
   * @returns the problem with the first invalid link, if any. Links after it are not added.
   */
  follow(links: readonly ViewLink[]): string | undefined {
    for (const link of links) {
      const { id } = link.view
      if (this.#isFormat2 && isRecovery(link)) return 'release 138621a had no recoveries'
      const hash = toHex(viewHash(this.#suite.sha256, link.view))
      const known = this.#views[id]
      if (known?.link !== undefined && textOf(known.link) === textOf(link)) continue
      const old = this.#views[id - 1] ?? (this.#views.at(-1) as KnownView)
      const problem = (known && knownProblem(known, link, hash)) ?? linkProblem(link, hash, old, this.#checksFor(id))
      if (problem !== undefined) return problem
      if (known === undefined) this.#views.push(knownView(link.view, hash, link))
    }
    return undefined
  }

  /**
   * Adds the valid view links found in receipts and state files. Call it before verifying a set of related files,
   * because one file may contain a recovery that abandoned the block on which another relies. It ignores invalid links,
   * which are reported when you verify the file itself.
   * @param files file contents, as text or parsed JSON
   */
  learnLinks(files: Iterable<unknown>): void {
    for (const file of files) this.follow(linksIn(this.#suite.sha256, file))
  }

  /**
   * Returns why a recovery statement for the newest known view is invalid, or `undefined` if it is valid (rule T3). It
   * verifies the base block's certificate, but not the admins' signatures.
   */
  statementProblem(link: RecoveryLink): string | undefined {
    const old = this.#views.at(-1) as KnownView
    return (
      statementProblem(link, old, this.#checksFor(this.#views.length)) ?? this.#certificateProblem(link.certificate)
    )
  }

  /** Returns why an admin's signature on a recovery statement does not count, or `undefined` if it does. */
  statementSignatureProblem(link: RecoveryLink, signature: RecoverySignature): string | undefined {
    return signatureProblem(link, signature, this.view, this.#checksFor(this.#views.length))
  }

  /** Returns the checks for verifying a recovery. @param id the id of the view that the recovery starts */
  #checksFor(id: ViewId): RecoveryChecks {
    return {
      networkId: this.networkId,
      suite: this.#suite,
      isKnownKey: (key) =>
        this.#views.some(({ view }) => view.id < id && view.replicas.some(({ consensusKey }) => consensusKey === key)),
      certificateProblem: (certificate) => this.#certificateProblem(certificate),
    }
  }

  /**
   * Returns the view that a certificate names, or `undefined` if that view is unknown or does not order the
   * certificate's height.
   */
  #viewOf({ view: id, cid: height }: FinalityCertificate): KnownView | undefined {
    const view = this.#views[id]
    const next = this.#views[id + 1]
    return view !== undefined && height >= view.from && height < (next?.from ?? height + 1) ? view : undefined
  }

  /**
   * Returns why a header is not proven final, or `undefined` if it is. The headers must form a hash chain from this one
   * to the certified one, and every signature in the certificate must be valid.
   * @param proof a finality proof, or just a certificate if it is for this very header
   */
  headerProblem(sealed: SealedHeader, proof: Finality | FinalityCertificate): string | undefined {
    const finality = 'certificate' in proof ? proof : { certificate: proof, headers: [] }
    return chainProblem(sealed, finality) ?? this.#certificateProblem(finality.certificate)
  }

  #certificateProblem(certificate: FinalityCertificate): string | undefined {
    const { cid: height, kind, view, regency, signatures } = certificate
    const signers = signatures.map(({ replica, signature }) => `${replica}:${toHex(signature)}`)
    // The cache key covers the whole certificate, so a modified certificate is verified again.
    const fingerprint = [height, kind, view, regency, ...signers].join()
    // Check the view before the cache, because a recovery learned since then may have invalidated the certificate.
    const known = this.#viewOf(certificate)
    if (known === undefined) return this.#unknown(certificate)
    if (this.#checked.get(certificate.header) === fingerprint) return undefined
    const network = { networkId: this.networkId, suite: this.#suite }
    const problem = this.#isFormat2
      ? format2CertificateProblem({ ...certificate, kind: 'persist', digest: certificate.header }, known, network)
      : finalityProblem(certificate, known, network)
    if (problem === undefined) this.#remember(certificate.header, fingerprint)
    return problem
  }

  #unknown({ view, cid: height }: FinalityCertificate): string {
    const recovery = this.#views[view + 1]?.recovery
    const base = recovery?.sealed.header.height
    if (base !== undefined && height > base) return leftBehind(height, view, base)
    return `view ${view} is not known to certify height ${height}`
  }

  #remember(hash: Digest, fingerprint: string): void {
    this.#checked.set(hash, fingerprint)
    evictOldest(this.#checked, CHECKED_MAX)
  }

  /** Returns why a receipt is not proven, or `undefined` if it is. */
  receiptProblem(proven: ProvenReceipt): string | undefined {
    const { sealed, index, path, receiptBytes, views = [] } = proven
    const problem = this.follow(views) ?? this.headerProblem(sealed, proven.finality)
    if (problem !== undefined) return problem
    const { sha256 } = this.#suite
    const root = fromHex(sealed.header.receiptRoot, 32) as Uint8Array
    const leaf = leafHash(sha256, receiptBytes)
    return verifyInclusion(sha256, leaf, index, sealed.header.transactions, path, root)
      ? undefined
      : 'the receipt is not in the block'
  }

  /** Verifies a receipt file. Everything in the file is checked, except white space and key order. */
  readReceipt(text: string): ReceiptFile | { readonly problem: string } {
    const file = parseProvenReceipt(this.#suite.sha256, this.networkId, text)
    if (file === undefined) {
      const excess = jsonExcess(text, PROOF_JSON)
      if (excess !== undefined) return { problem: `it has ${excess}` }
      const newer = newerText(text, 'the receipt')?.message
      return { problem: newer ?? 'not a receipt file of this network, or changed after it was written' }
    }
    const { views = [], finality } = file.proven
    // Receipts from the format-2 release's streaming channel contain no view links, so the links must have been learned
    // from other files.
    const isBare = this.#isFormat2 && file.proven.views === undefined
    if (!isBare && (views.length !== finality.certificate.view || !isEachView(views)))
      return { problem: 'it does not contain exactly the links to its view' }
    const problem = this.receiptProblem(file.proven)
    return problem === undefined ? file : { problem }
  }

  #genesisProblem({ header, hash }: SealedHeader): string | undefined {
    if (header.height !== 0) return 'the block has no certificate'
    if (this.#genesisHash === undefined)
      return 'nothing is final yet, and the hash of the genesis header is not known here'
    if (typeof this.#genesisHash === 'function') this.#genesisHash = this.#genesisHash()
    return hash === this.#genesisHash ? undefined : 'the header is not the genesis header'
  }

  /**
   * Returns why a key's value or absence is not proven under a final header, or `undefined` if it is.
   * @param finality omitted for the genesis state
   */
  stateProblem(
    sealed: SealedHeader,
    finality: Finality | FinalityCertificate | undefined,
    key: string,
    value: Uint8Array | undefined,
    proof: StateProof,
  ): string | undefined {
    const problem = finality === undefined ? this.#genesisProblem(sealed) : this.headerProblem(sealed, finality)
    if (problem !== undefined) return problem
    const root = fromHex(sealed.header.stateRoot, 32) as Uint8Array
    return verifyStateProof(this.#suite.sha256, root, key, value, proof)
      ? undefined
      : 'the state proof does not match the state root'
  }
}

/**
 * Checks a link against an already known view with the same id. If they differ and either is a recovery, they conflict,
 * and the known view stands.
 */
function knownProblem({ hash: known, recovery }: KnownView, link: ViewLink, hash: Digest): string | undefined {
  const { view, sealed, certificate } = link
  // Two recoveries are only the same if they also start from the same base block.
  const isSame = known === hash && (recovery === undefined || !isRecovery(link) || recovery.sealed.hash === sealed.hash)
  if (isSame || (recovery === undefined && !isRecovery(link))) return undefined
  if (recovery === undefined) return `the recovery is void: view ${view.id} began without it`
  if (isRecovery(link)) return `view ${view.id} was started by a different recovery`
  return leftBehind(sealed.header.height, certificate.view, recovery.sealed.header.height)
}
