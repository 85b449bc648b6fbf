import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { networkIdOf } from '../codec/genesis.js'
import { nativeSuite } from '../crypto/native.js'
import { markedNetwork } from '../ledger/index.js'
import { readStoredConfig } from '../node/config.js'
import type { Genesis } from '../types/index.js'
import type { NetworkOptions } from './command.js'
import { genesisOf } from './network.js'
import { usage } from './output.js'

export interface DataOptions extends NetworkOptions {
  readonly config?: string
  readonly data?: string
}

/** The data folder of a stopped replica of any release. */
export interface DataFolder {
  readonly data: string
  /** The folder of the ledger in it. */
  readonly ledger: string
  readonly genesis: Genesis
  /** Modules of contracts that the config names. */
  readonly modules?: readonly string[]
}

/**
 * Finds the data folder and its genesis. Checks that it contains a ledger of this network, because LevelDB would create an
 * empty one.
 * @throws EtalonError `cli/usage`, `cli/no-ledger`, `ledger/other-network`, `ledger/corrupt`
 */
export async function dataFolderOf(options: DataOptions): Promise<DataFolder> {
  const place = placeOf(options)
  const { data, genesis } = place
  const ledger = join(data, 'ledger')
  if (!existsSync(join(ledger, 'CURRENT'))) throw new EtalonError('cli/no-ledger', `there is no ledger in ${ledger}`)
  const networkId = toHex(networkIdOf(nativeSuite.sha256, genesis))
  const network = await markedNetwork(ledger)
  if (network === undefined || network === networkId) return { ...place, ledger }
  throw new EtalonError(
    'ledger/other-network',
    `the ledger belongs to network ${network}, the genesis to ${networkId}`,
    {
      remedy: 'Use the genesis file of the network of this ledger.',
    },
  )
}

function placeOf({ config, data, ...network }: DataOptions): Omit<DataFolder, 'ledger'> {
  if (config !== undefined && data === undefined) {
    const read = readStoredConfig(config)
    return { data: read.data, genesis: read.genesisDocument, modules: read.contracts ?? [] }
  }
  if (config === undefined && data !== undefined) return { data, genesis: genesisOf(network) }
  throw usage('no ledger given', 'Use --config FILE, or --data DIR with --genesis FILE.')
}
