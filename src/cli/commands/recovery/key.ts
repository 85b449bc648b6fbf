import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { toBase64, toHex } from '../../../base/bytes.js'
import { networkIdOf } from '../../../codec/genesis.js'
import { certificateDocument, provenRecordDocument, viewLinkDocument } from '../../../codec/view-links.js'
import { nativeSuite } from '../../../crypto/native.js'
import { administratorsOf } from '../../../node/administrators.js'
import { type NodeConfig, readConfig } from '../../../node/config.js'
import { openConfiguredLedger } from '../../../node/configured-ledger.js'
import { readReplicaKeys } from '../../../node/keystore.js'
import { unusedKey } from '../../../node/unused-key.js'
import { withWritableKeys } from '../../../node/writable-keys.js'
import type { Ledger } from '../../../ports.js'
import { contextOf, viewLinks } from '../../../replica/index.js'
import { command } from '../../command.js'
import { refuseExisting, writeNewFile } from '../../files.js'
import { printResult, say } from '../../output.js'
import { publicPartOfReplica } from '../../public-part.js'
import { type CandidateDocument, fileText } from '../../recovery/documents.js'
import { card } from '../../table.js'

/**
 * Step 1 at each organization: creates the key of its replica in the new view, and proves the newest block of its
 * ledger.
 */
export const key = command('key')
  .description("step 1, at each organization: create the replica's key for the new view, and prove its newest block")
  .requiredOption('--config <file>', 'config file of the stopped replica')
  .option('--out <file>', 'candidate file to write')
  .action(async (options) => {
    refuseExisting(options.out)
    const config = withWritableKeys(readConfig(options.config))
    // Opening the ledger fails while the replica runs. A running replica would overwrite the new key.
    const base = await baseOf(config)
    const consensusKey = unusedKey(config.keys)
    const { peerId } = await publicPartOfReplica(readReplicaKeys(config.keys))
    const network = toHex(networkIdOf(nativeSuite.sha256, config.genesisDocument))
    const candidate: CandidateDocument = {
      format: 'etalon-recovery-candidate-1',
      network,
      replica: config.replica,
      organization: organizationOf(config),
      consensusKey,
      peerId,
      base,
    }
    if (options.out !== undefined) writeNewFile(options.out, fileText(candidate))
    const rows: readonly (readonly [string, string])[] = [
      ['replica', `${candidate.replica} of ${candidate.organization}`],
      ['new key', consensusKey],
      ['newest block', base === null ? 'none, the ledger is empty' : `${base.height}, header ${base.hash}`],
      ...(options.out === undefined ? [] : [['file', options.out] as const]),
    ]
    printResult(
      options.json,
      options.out === undefined ? candidate : summary(candidate, options.out),
      card('candidate for a recovery', rows),
    )
    if (options.out === undefined) say('use --out FILE to write the file for `etalon recovery draft`')
  })

function summary({ base, ...candidate }: CandidateDocument, file: string) {
  return { ...candidate, base: base && { height: base.height, hash: base.hash }, file }
}

function organizationOf({ genesisDocument, replica, organization }: NodeConfig): string {
  return genesisDocument.replicas.find(({ id }) => id === replica)?.organization ?? organization ?? ''
}

async function baseOf(config: NodeConfig): Promise<CandidateDocument['base']> {
  if (!existsSync(join(config.data, 'ledger', 'CURRENT'))) return null
  const ledger = await openConfiguredLedger(config)
  try {
    return await proofOfTip(config, ledger)
  } finally {
    await ledger.close()
  }
}

async function proofOfTip(config: NodeConfig, ledger: Ledger): Promise<CandidateDocument['base']> {
  const tip = ledger.tip()
  const { height } = tip.header
  const certificate = ledger.certificate(height)
  if (certificate === undefined) return null
  const info = { id: config.replica, organization: organizationOf(config) }
  const context = contextOf(config.genesisDocument, info, nativeSuite)
  const { views } = context
  views.load(ledger, height + 1, ledger.recoveries())
  const { view } = views.current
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
