import type { Runtime } from '../../../contracts/index.ts'
import type { CertificateDocument, ViewLinkDocument } from '../../../protocol/codec/view-links.ts'
import type { Digest } from '../../../protocol/types/index.ts'

/** The name of the evidence file in an observer's data folder. */
export const DIVERGENCE_FILE = 'divergence.json'

/** An observer's evidence, as docs/reference/proofs.md specifies it. Binary data is in base64. */
export interface DivergenceDocument {
  readonly format: 'etalon-divergence-1'
  readonly network: Digest
  /** Why the observer halted. This is informational, and not part of the proof. */
  readonly claim: string
  readonly views: readonly ViewLinkDocument[]
  /** The observer's last final header, and then the headers up to the certified one. */
  readonly headers: readonly string[]
  readonly certificate: CertificateDocument
  /** Present if the chain forked. It certifies `headers[0]`, which `headers[1]` does not extend. */
  readonly rival?: CertificateDocument
  /** The bodies of the blocks from `headers[1]` up to the disputed block. Empty if the chain forked. */
  readonly bodies: readonly string[]
  readonly duplicates: readonly Digest[]
  readonly preimages: readonly string[]
}

/** Keeps an observer's evidence across restarts. */
export interface DivergenceStore {
  /** The `claim` field of the evidence that an earlier run saved, if any. */
  readonly claim: string | undefined
  /** Returns a runtime with empty caches. Cache hits would hide state reads that the evidence must include. */
  newRuntime(): Runtime
  /** Resolves when the evidence is durable. */
  save(document: DivergenceDocument): Promise<void>
}
