import type { Runtime } from '../../contracts/index.js'
import type { CertificateDocument, ViewLinkDocument } from '../../protocol/codec/view-links.js'
import type { Digest } from '../../protocol/types/index.js'

/** The name of the evidence file in an observer's data folder. */
export const DIVERGENCE_FILE = 'divergence.json'

/** An observer's evidence, as docs/reference/proofs.md specifies it. Binary data is in base64. */
export interface DivergenceDocument {
  readonly format: 'etalon-divergence-1'
  readonly network: Digest
  /** Why the observer halted. It proves nothing. */
  readonly claim: string
  readonly views: readonly ViewLinkDocument[]
  /** The observer's last final header, and then the headers up to the certified one. */
  readonly headers: readonly string[]
  readonly certificate: CertificateDocument
  /** In a fork, the certificate of the first header, which the second does not follow. */
  readonly rival?: CertificateDocument
  /** Of the blocks from the second header up to the disputed one. */
  readonly bodies: readonly string[]
  readonly duplicates: readonly Digest[]
  readonly preimages: readonly string[]
}

/** Keeps an observer's evidence across restarts. */
export interface DivergenceStore {
  /** The claim of the evidence that an earlier run saved. */
  readonly claim: string | undefined
  /** Returns a runtime without caches, which would hide reads of the state. */
  newRuntime(): Runtime
  /** Resolves when the evidence is durable. */
  save(document: DivergenceDocument): Promise<void>
}
