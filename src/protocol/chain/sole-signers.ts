import { defined } from '../../base/defined.ts'
import type { ProvenReceipt } from '../codec/proven-receipt.ts'
import type { FinalityCertificate, Genesis, ViewId } from '../types/index.ts'

/**
 * The parts of a proof that were signed by only one organization, which could therefore have forged them on its own.
 */
export interface SoleSigners {
  /** Present if all replicas that signed the block belong to this organization. */
  readonly soleSigner?: string
  /**
   * The first view whose link was signed by only one organization. That organization could have forged this view and
   * all later ones.
   */
  readonly soleLinkSigner?: { readonly view: ViewId; readonly organization: string }
}

const onlyOf = (names: readonly (string | undefined)[]): string | undefined =>
  new Set(names).size === 1 ? names[0] : undefined

/**
 * Reports whether a proof's finality certificate, or any of its view links, was signed by only one organization. The
 * proof must already be verified, and include every link from view 1 to the certificate's view.
 */
export function soleSigners(
  genesis: Genesis,
  { finality, views: links = [] }: Pick<ProvenReceipt, 'finality' | 'views'>,
): SoleSigners {
  const signerOf = ({ view, signatures }: FinalityCertificate): string | undefined => {
    const replicas = view === 0 ? genesis.replicas : links[view - 1]?.view.replicas
    return onlyOf(signatures.map(({ replica }) => replicas?.find(({ id }) => id === replica)?.organization))
  }
  const [soleLinkSigner] = links.flatMap((link) => {
    // A recovery depends on both its admins' signatures and the base certificate that proves their keys, so check both.
    const admins = link.recovery?.signatures.map(({ organization }) => organization) ?? []
    const organization = signerOf(link.certificate) ?? onlyOf(admins)
    return organization === undefined ? [] : [{ view: link.view.id, organization }]
  })
  return defined({ soleSigner: signerOf(finality.certificate), soleLinkSigner })
}
