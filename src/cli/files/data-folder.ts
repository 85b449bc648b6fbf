import { checkedFolder, type DataFolder } from '../../apps/operations/index.ts'
import { readStoredConfig } from '../../node/config/index.ts'
import type { NetworkOptions } from '../command.ts'
import { genesisOf } from '../network.ts'
import { usage } from '../output.ts'

export interface DataOptions extends NetworkOptions {
  readonly config?: string
  readonly data?: string
}

/** Finds the data folder and its genesis. @throws EtalonError `cli/usage`, and the errors of `checkedFolder` */
export async function dataFolderOf({ config, data, ...network }: DataOptions): Promise<DataFolder> {
  if (config !== undefined && data === undefined) {
    const read = readStoredConfig(config)
    return await checkedFolder({
      data: read.data,
      genesis: read.genesisDocument,
      modules: read.contracts ?? [],
      isConfigured: true,
    })
  }
  if (config === undefined && data !== undefined) return await checkedFolder({ data, genesis: genesisOf(network) })
  throw usage('no ledger given', 'Use --config FILE, or --data DIR with --genesis FILE.')
}
