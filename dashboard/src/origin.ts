import { toHex } from '../../src/base/bytes.ts'
import { withoutMark } from '../../src/base/file-text.ts'
import type { LightClient } from '../../src/client/light-client.ts'
import type { CertificateDocument, ViewLinkDocument } from '../../src/protocol/codec/view-links.ts'

/** Who vouches for a file. Anyone can found a network, so a verdict means nothing without this. */
export interface Origin {
  readonly network: string
  /** Hexadecimal. */
  readonly networkId: string
  /** Organizations whose replicas signed the block. */
  readonly signers: readonly string[]
  /** The stated reasons for the network recoveries that led to the signing view. */
  readonly recoveries: readonly string[]
}

interface Finality {
  readonly certificate?: CertificateDocument | null
  readonly views?: readonly ViewLinkDocument[]
}

/** The fields through which a receipt, a state file or a batch record file refers to its certificate. */
interface ProofFile extends Pick<Finality, 'views'> {
  readonly proof?: Finality
  readonly answer?: Finality
  readonly receipt?: string
}

/** @param file a receipt, a state file or the record of a batch that `light` has verified */
export function originOf(light: LightClient, file: string): Origin {
  const { receipt, proof, answer, views = proof?.views ?? [] } = JSON.parse(withoutMark(file)) as ProofFile
  if (receipt !== undefined) return originOf(light, receipt)
  const { view = 0, signatures = [] } = (proof ?? answer)?.certificate ?? {}
  // Later views may have different replicas. Only a format-2 receipt can lack the link to its own view.
  const { replicas } = view === 0 ? light.genesis : (views[view - 1] ?? light.view)
  const organizations = new Map(replicas.map(({ id, organization }) => [id, organization]))
  return {
    network: light.genesis.network,
    networkId: toHex(light.networkId),
    signers: signatures.map(({ replica }) => organizations.get(replica) ?? String(replica)),
    recoveries: views.flatMap(({ recovery }) => recovery?.reason ?? []),
  }
}
