import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Identity } from '../../client/calls/transaction.ts'
import { readCodeFile } from '../../contracts/code/code-file.ts'
import { hashText } from '../../contracts/engine/text.ts'
import { newestGovernance } from '../../contracts/governance/index.ts'
import { assertInitialState, type ContractFile, runsGenesis } from '../../contracts/initial-state-check.ts'
import type { Genesis, Height } from '../../protocol/types/index.ts'
import { type Admin, deployByVotes } from '../governance/index.ts'
import type { Node } from '../interface.ts'

/** Deploys the code files from `etalon code build` that a program passes to `startNetwork`. */

/** @throws EtalonError `code/invalid` unless the text is a contract from `etalon code build` */
export function contractFileOf(text: string): ContractFile {
  const declaration = readCodeFile(text)
  if ('problem' in declaration || declaration.kind !== 'contract') {
    const problem = 'problem' in declaration ? declaration.problem : 'it is an algorithm'
    const remedy = 'Pass the contents of a contract file written by `etalon code build`, not its path.'
    throw new EtalonError('code/invalid', `the string is not a built contract: ${problem}`, { remedy })
  }
  return { text, hash: hashText(nativeSuite, text), declaration }
}

/**
 * Deploys a code file, unless an earlier run in the same folder already did. Resolves once every node can run it.
 * @param keys the admin key of each voting organization
 * @throws EtalonError `code/invalid`, `cluster/start-failed`, or a `governance` refusal code
 */
export async function deployOnNodes(
  nodes: readonly [Node, ...Node[]],
  genesis: Genesis,
  keys: readonly Identity[],
  file: ContractFile,
): Promise<void> {
  const [node] = nodes
  const { name, version } = file.declaration
  const earlier = await node.contract(newestGovernance).deployments({ contract: name })
  if (earlier.some(({ code }) => code === file.hash)) return
  if (runsGenesis(earlier)) assertInitialState(file, genesis)
  const admins = keys.map((key) => adminOf(node, key))
  const { proposal, readyHeight } = await deployByVotes(admins, file)
  if (readyHeight === undefined) {
    const remedy = 'The voters have changed since the network was founded. Start with an empty folder.'
    const message = `${name} ${version} needs more votes on proposal ${proposal}`
    throw new EtalonError('cluster/start-failed', message, { remedy })
  }
  await Promise.all(nodes.map((it) => reached(it, readyHeight)))
}

function adminOf(node: Node, key: Identity): Admin {
  const governance = node.contract(newestGovernance, { key })
  return (method, args) => governance[method](args as never) as ReturnType<Admin>
}

export async function reached(node: Node, height: Height): Promise<void> {
  for await (const _ of node.blocks({ from: height, to: height })) return
}
