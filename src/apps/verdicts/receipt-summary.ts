import { fromUtf8, toHex } from '../../base/bytes.ts'
import { type SoleSigners, soleSigners } from '../../protocol/chain/index.ts'
import type { ProvenReceipt } from '../../protocol/codec/proven-receipt.ts'
import type { Genesis, ViewLink } from '../../protocol/types/index.ts'

/** A machine-readable summary of a proven receipt. Field names are stable. */
export interface ReceiptSummary extends SoleSigners {
  readonly network: string
  readonly networkId: string
  readonly transaction: string
  readonly status: 'done' | 'refused'
  readonly code: string
  readonly detail: string
  readonly result: unknown
  readonly events: readonly { readonly name: string; readonly data: unknown }[]
  readonly height: number
  /** Height of the signed block, which is the transaction's block or a later one. */
  readonly signedHeight: number
  readonly time: string
  readonly signers: readonly { readonly replica: number; readonly organization: string }[]
  /** The number of replicas in the signing view. */
  readonly replicas: number
  /** The recoveries that took place up to and including the signing view. */
  readonly recoveries: readonly RecoverySummary[]
}

/** A recovery that started a view. */
export interface RecoverySummary {
  readonly view: number
  /**
   * Height of the certified block from which the recovery restarted the network. Any blocks above it were abandoned.
   */
  readonly height: number
  readonly time: string
  readonly reason: string
  readonly organizations: readonly string[]
}

export function summarize(genesis: Genesis, networkId: Uint8Array, proven: ProvenReceipt): ReceiptSummary {
  const { receipt, sealed, finality } = proven
  const { certificate } = finality
  const view = proven.views?.find((link) => link.view.id === certificate.view)?.view
  const { replicas } = view ?? genesis
  const organizations = new Map(replicas.map(({ id, organization }) => [id, organization]))
  return {
    network: genesis.network,
    networkId: toHex(networkId),
    transaction: receipt.transaction,
    status: receipt.status,
    code: receipt.code,
    detail: receipt.detail,
    result: readJson(receipt.result),
    events: receipt.events.map(({ name, data }) => ({ name, data: readJson(data) })),
    height: sealed.header.height,
    signedHeight: sealed.header.height + finality.headers.length,
    time: new Date(sealed.header.timeMs).toISOString(),
    signers: certificate.signatures.map(({ replica }) => ({ replica, organization: organizations.get(replica) ?? '' })),
    replicas: replicas.length,
    recoveries: (proven.views ?? []).flatMap(recoverySummary),
    ...soleSigners(genesis, proven),
  }
}

function recoverySummary({ view, sealed, recovery }: ViewLink): readonly RecoverySummary[] {
  if (recovery === undefined) return []
  const { reason, timeMs, signatures } = recovery
  const organizations = signatures.map(({ organization }) => organization)
  return [{ view: view.id, height: sealed.header.height, time: new Date(timeMs).toISOString(), reason, organizations }]
}

function readJson(bytes: Uint8Array): unknown {
  return bytes.length === 0 ? null : JSON.parse(fromUtf8(bytes) ?? 'null')
}
