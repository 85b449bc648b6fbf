import { EtalonError } from '../../base/errors.js'
import { type ContractCalls, handleOf, needDefinition } from '../../client/contract-handle.js'
import type { Node } from '../interface.js'
import { followBlocks } from './blocks.js'
import { type CallModules, runQuery, submitCall } from './calls.js'
import type { CallerOptions, NodeBlocksOptions } from './types.js'

/** Returns what a node offers to the program that runs it. */
export function programServices(modules: CallModules): Pick<Node, 'contract' | 'blocks'> {
  const contract: Node['contract'] = (definition, caller = {}) =>
    handleOf(
      definition,
      (method, args, options: CallerOptions = caller) =>
        submitCall(modules, { contract: definition.name, method, args }, options),
      (method, args) => runQuery(modules, { contract: definition.name, method, args }),
    )
  const blocks = (options: NodeBlocksOptions & { readonly contract?: ContractCalls } = {}) => {
    if (typeof options !== 'object') {
      const remedy = `Write \`node.blocks({ from: ${options} })\`.`
      throw new EtalonError('client/bad-arguments', '`blocks` takes an options object', { remedy })
    }
    if (options.contract !== undefined) needDefinition(options.contract)
    // A generator would find the next height only when it is first read.
    const { from = modules.replica.status().finalized + 1 } = options
    return followBlocks(modules, { ...options, from }, options.contract?.name)
  }
  return { contract, blocks: blocks as Node['blocks'] }
}
