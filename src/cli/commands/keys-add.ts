import { type CurrentKey, currentKey } from '../../apps/operations/index.ts'
import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { type NodeConfig, readConfig } from '../../node/config/index.ts'
import { replicaInfo, withWritableKeys } from '../../node/identity/index.ts'
import { publicPartOfReplica, readReplicaKeys, unusedKey } from '../../node/keys/index.ts'
import { refuseExisting, writeNewJson } from '../../platform/new-file.ts'
import { command } from '../command.ts'
import { printResult, say } from '../output.ts'
import { card } from '../table.ts'

/** Step 1 of an emergency key rotation. The organizations then vote for the new key. */
export const addKey = command('add')
  .description("add a consensus key to a stopped replica's key file, for an emergency rotation")
  .requiredOption('--config <file>', "the stopped replica's config file")
  .option('--public <file>', 'also write the public part to a file')
  .action(async (options) => {
    refuseExisting(options.public)
    const config = withWritableKeys(readConfig(options.config))
    // This opens the ledger, so it fails if the replica is running.
    const current = await currentKey(config)
    const consensusKey = unusedKey(config.keys)
    const keys = readReplicaKeys(config.keys)
    const { id, organization } = replicaInfo(config.genesisDocument, config, keys)
    const part = { organization, consensusKey, peerId: (await publicPartOfReplica(keys)).peerId }
    if (options.public !== undefined) writeNewJson(options.public, part)
    const rows = [
      ['new key', consensusKey],
      ...(current === undefined ? [] : [['view', viewText(current, config)] as const]),
    ] as const
    const view = current === undefined ? {} : { view: current.view, currentKey: current.key ?? null }
    const title = `new key for replica ${id} of ${organization} in ${config.keys}`
    printResult(options.json, { file: config.keys, replica: id, ...part, ...view }, card(title, rows))
    const file = options.public ?? 'PUBLIC-FILE'
    say(`start the replica, and propose the key: etalon org propose rotate-replica ${id} ${file} --key ADMIN-KEY`)
  })

function viewText({ view, key }: CurrentKey, { keys, replica }: NodeConfig): string {
  if (key === undefined) return `replica ${replica} is not in view ${view}, so its key cannot be rotated`
  const isHeld = readReplicaKeys(keys).consensusSeeds.some((seed) => toHex(ed25519PublicKey(seed)) === key)
  return isHeld
    ? `the replica keeps voting with its key for view ${view} until the rotation`
    : `the key for view ${view} is missing, so the replica cannot vote until the rotation`
}
