import { EtalonError } from '../../base/errors.js'
import { type ContractCalls, handleOf, needDefinition } from '../../client/contract-handle.js'
import type { Node } from '../interface.js'
import { followBlocks } from './blocks.js'
import { submitCall } from './calls.js'
import type { CallModules } from './modules.js'
import { runQuery } from './queries.js'
import type { CallOptions, NodeBlocksOptions, QueryOptions } from './types.js'

/** Returns what a node offers to the program that runs it. */
export function programServices(modules: CallModules): Pick<Node, 'contract' | 'blocks'> {
  const contract: Node['contract'] = (definition, defaults = {}) =>
    handleOf(
      definition,
      (method, args, options: CallOptions | undefined) =>
        submitCall(modules, { contract: definition.name, method, args }, merged(defaults, options)),
      (method, args, options: QueryOptions | undefined) =>
        runQuery(modules, { contract: definition.name, method, args }, merged(defaults, options)),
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

type Options = CallOptions & QueryOptions

/** Applies the options of one call or query to those of its handle. An option that is undefined changes nothing. */
function merged(defaults: Options, options: Options | undefined): Options {
  if (typeof options !== 'object' || options === null) return defaults
  // An undefined `key` stays, so that it is reported.
  const given = Object.entries(options).filter(([name, value]) => value !== undefined || name === 'key')
  const { client: _client, key: _key, ...withoutCaller } = defaults
  const namesCaller = 'key' in options || options.client !== undefined
  return { ...(namesCaller ? withoutCaller : defaults), ...Object.fromEntries(given) }
}
