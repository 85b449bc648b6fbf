import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../../base/bytes.js'
import { nativeSuite } from '../../crypto/native.js'
import { ed25519PublicKey } from '../../crypto/native-keys.js'
import { type NodeConfig, readConfig } from '../../node/config.js'
import { openConfiguredLedger } from '../../node/configured-ledger.js'
import { readReplicaKeys } from '../../node/keystore.js'
import { replicaInfo } from '../../node/replica-info.js'
import { unusedKey } from '../../node/unused-key.js'
import { withWritableKeys } from '../../node/writable-keys.js'
import { decodeTransportKey, peerIdOf } from '../../p2p/keys.js'
import { ViewSchedule } from '../../replica/index.js'
import { command } from '../command.js'
import { refuseExisting, writeNewFile } from '../files.js'
import { printResult, say } from '../output.js'
import { card } from '../table.js'

/** Urgent rotation, step 1: the organizations then vote for the new key. */
export const addKey = command('add')
  .description('add a new consensus key to the key file of a stopped replica, for an urgent rotation')
  .requiredOption('--config <file>', 'config file of the stopped replica')
  .option('--public <file>', 'also write the public part to a file')
  .action(async (options) => {
    refuseExisting(options.public)
    const config = withWritableKeys(readConfig(options.config))
    // Opening the ledger fails while the replica runs.
    const current = await currentKey(config)
    const consensusKey = unusedKey(config.keys)
    const keys = readReplicaKeys(config.keys)
    const { id, organization } = replicaInfo(config.genesisDocument, config, keys)
    const part = { organization, consensusKey, peerId: peerIdOf(await decodeTransportKey(keys.transportSeed)) }
    if (options.public !== undefined) writeNewFile(options.public, `${JSON.stringify(part, undefined, 2)}\n`)
    const rows = [
      ['new key', consensusKey],
      ...(current === undefined ? [] : [['view', viewText(current, config)] as const]),
    ] as const
    const view = current === undefined ? {} : { view: current.view, currentKey: current.key ?? null }
    const title = `new key of replica ${id} of ${organization} in ${config.keys}`
    printResult(options.json, { file: config.keys, replica: id, ...part, ...view }, card(title, rows))
    const file = options.public ?? 'PUBLIC-FILE'
    say(`start the replica, and propose the key: etalon org propose rotate-replica ${id} ${file} --key ADMIN-KEY`)
  })

interface CurrentKey {
  readonly view: number
  /** Key with which the view expects the votes of this replica. Absent if it is not a member. */
  readonly key: string | undefined
}

/** Reads the key of the replica in the newest view that its ledger knows. @throws EtalonError `ledger/locked` */
async function currentKey(config: NodeConfig): Promise<CurrentKey | undefined> {
  if (!existsSync(join(config.data, 'ledger', 'CURRENT'))) return undefined
  const ledger = await openConfiguredLedger(config)
  try {
    const views = new ViewSchedule(nativeSuite.sha256, config.genesisDocument)
    views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
    const { view, members } = views.current
    return { view: view.id, key: members.get(config.replica)?.info.consensusKey }
  } finally {
    await ledger.close()
  }
}

function viewText({ view, key }: CurrentKey, { keys, replica }: NodeConfig): string {
  if (key === undefined) return `replica ${replica} is not in view ${view}, so its key cannot be rotated`
  const isHeld = readReplicaKeys(keys).consensusSeeds.some((seed) => toHex(ed25519PublicKey(seed)) === key)
  return isHeld
    ? `the replica votes with its key of view ${view} until the rotation`
    : `the key of view ${view} is missing here, so the replica votes again only after the rotation`
}
