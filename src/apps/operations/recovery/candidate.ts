import { toBase64 } from '../../../base/bytes.ts'
import type { NodeConfig } from '../../../node/config/index.ts'
import { networkOf } from '../../../node/config/index.ts'
import { publicPartOfReplica, readReplicaKeys, unusedKey } from '../../../node/keys/index.ts'
import { administratorsOf } from '../../../node/storage/index.ts'
import { certificateDocument, provenRecordDocument, viewLinkDocument } from '../../../protocol/codec/view-links.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import { viewLinks } from '../../../replica/index.ts'
import { contextIn, hasLedger, withLedger } from '../stopped-ledger.ts'
import type { CandidateDocument } from './documents.ts'

/** Builds a stopped replica's recovery candidate: a new key for the next view, and a proof of its newest block. */
export async function candidateOf(config: NodeConfig): Promise<CandidateDocument> {
  // Open the ledger first, which fails if the replica is running. A running replica would overwrite the new key.
  const base = hasLedger(config.data) ? await withLedger(config, (ledger) => proofOfTip(config, ledger)) : null
  const consensusKey = unusedKey(config.keys)
  const { peerId } = await publicPartOfReplica(readReplicaKeys(config.keys))
  const network = networkOf(config.genesisDocument)
  return {
    format: 'etalon-recovery-candidate-1',
    network,
    replica: config.replica,
    organization: organizationOf(config),
    consensusKey,
    peerId,
    base,
  }
}

function organizationOf({ genesisDocument, replica, organization }: NodeConfig): string {
  return genesisDocument.replicas.find(({ id }) => id === replica)?.organization ?? organization ?? ''
}

async function proofOfTip(config: NodeConfig, ledger: Ledger): Promise<CandidateDocument['base']> {
  const tip = ledger.tip()
  const { height } = tip.header
  const certificate = ledger.certificate(height)
  if (certificate === undefined) return null
  const context = contextIn(config, ledger)
  const { view } = context.views.current
  const links = viewLinks(context, ledger, view.id)
  const administrators = await administratorsOf(
    ledger,
    view.replicas.map(({ organization }) => organization),
  )
  return {
    height,
    hash: tip.hash,
    proof: {
      header: toBase64(tip.bytes),
      certificate: certificateDocument(certificate),
      views: links.map(viewLinkDocument),
    },
    administrators: administrators.map(({ key, standing, ...administrator }) => ({
      ...administrator,
      key: provenRecordDocument(key),
      standing: provenRecordDocument(standing),
    })),
  }
}
