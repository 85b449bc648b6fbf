import { EtalonError } from '../../base/errors.ts'
import { type CallOptions, mergeOptions, type QueryOptions } from '../../client/calls/call-options.ts'
import { type ContractCalls, handleOf, needDefinition } from '../../client/calls/contract-handle.ts'
import type { NodeBlocksOptions } from '../embedded/index.ts'
import { followBlocks, outcomeOf, runQuery, submitCall } from '../embedded/index.ts'
import type { Node } from '../interface.ts'
import type { ServiceModules } from '../services/index.ts'
import { replicate } from '../services/index.ts'

/** Returns the `Node` methods that an embedding program uses to make calls, read blocks and run services. */
export function programServices(modules: ServiceModules): Pick<Node, 'contract' | 'outcome' | 'blocks' | 'replicate'> {
  const contract: Node['contract'] = (definition, defaults = {}) =>
    handleOf(
      definition,
      (method, args, options: CallOptions | undefined) =>
        submitCall(modules, { contract: definition.name, method, args }, mergeOptions(defaults, options)),
      (method, args, options: QueryOptions | undefined) =>
        runQuery(modules, { contract: definition.name, method, args }, mergeOptions(defaults, options)),
    )
  const blocks = (options: NodeBlocksOptions & { readonly contract?: ContractCalls } = {}) => {
    if (typeof options !== 'object') {
      const remedy = `Write \`node.blocks({ from: ${options} })\`.`
      throw new EtalonError('client/bad-arguments', '`blocks` takes an options object', { remedy })
    }
    if (options.contract !== undefined) needDefinition(options.contract)
    // Determine the start height now, because a generator's body does not run until it is first read.
    const { from = modules.replica.status().finalized + 1 } = options
    return followBlocks(modules, { ...options, from }, options.contract?.name)
  }
  const outcome: Node['outcome'] = (transaction, options = {}) => outcomeOf(modules, transaction, options)
  return {
    contract,
    outcome,
    blocks: blocks as Node['blocks'],
    replicate: (log, options) => replicate(modules, log, options),
  }
}
