import { EtalonError } from '../../base/errors.ts'
import { BUILT_IN_CONTRACTS } from '../../contracts/index.ts'
import { takenNames, warningText } from '../../contracts/taken-names.ts'
import type { NodeConfig } from '../config/index.ts'
import { loadContracts } from '../config/index.ts'
import type { Finding } from './finding.ts'

/** Reports custom contracts that take a built-in name. A network that was founded with such an `identity` cannot work. */
export async function contractNameFindings(
  config: Pick<NodeConfig, 'contracts' | 'genesisDocument'>,
): Promise<readonly Finding[]> {
  const contracts = await loadContracts(config.contracts).catch((error: unknown) => {
    // Another check reports modules that do not load.
    if (error instanceof EtalonError) return []
    throw error
  })
  const founded = contracts.filter(({ name, version }) => config.genesisDocument.contracts?.[name] === version)
  const replaced = takenNames(founded, BUILT_IN_CONTRACTS).map(({ contract }) => contract)
  return takenNames(contracts, BUILT_IN_CONTRACTS).map((warning) => {
    const isReplaced = replaced.includes(warning.contract)
    const isGood = !(isReplaced && warning.contract === 'identity')
    const remedy = isReplaced
      ? 'To get the built-in contract back, found the network again.'
      : 'Do not vote for this version.'
    return { what: 'contracts', isGood, isWarning: isGood, text: warningText(warning), remedy }
  })
}
