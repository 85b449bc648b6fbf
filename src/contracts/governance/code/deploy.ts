import { DEPLOYED_MAX } from '../../code/deployed-contract.ts'
import { approveCode, codeFiles } from '../../code/store.ts'
import type { Call } from '../../engine/call.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { compareVersions } from '../../engine/next-version.ts'
import { type Change, contractVersions } from '../records.ts'
import { type Deployment, deployedNow, deployments, inForceAt } from './records.ts'

/** Changes that deploy or retire code. */

type DeployChange = Extract<Change, { readonly kind: 'code' | 'retire' }>

/**
 * Maximum number of approved deployments and retirements under one contract name. A retirement is allowed even at the
 * limit.
 * @limit versions. Beyond the limit: `governance/bad-deployment`
 */
const DEPLOYMENTS_MAX = 128

/**
 * Names that deployed contracts may not use: `lanes`, which is a state key prefix, the built-in contracts, and the
 * error code prefixes that clients act on. This list is part of version 2.4.0 and must never change.
 */
const RESERVED: readonly string[] =
  `api backup block cli client cluster code confidential config dcc etalon export feed fuel
  gateway genesis governance identity init keys lanes ledger list log logbook measure measuring node org p2p pki privacy proof
  read receipt records recovery release replica runtime sim snapshot state sums system timestamp transaction verify
  wal`.split(/\s+/)

/** Returns the deployments in effect for the next block. */
const nextDeployments = (ctx: MethodContext): readonly Deployment[] =>
  inForceAt(deployedNow.get(ctx.state), ctx.height + 1)

/**
 * Returns the reason why code cannot be deployed or retired, or `undefined` if it can.
 * @param earlier the contracts affected by earlier changes in the same proposal
 */
export function deployProblem(
  ctx: MethodContext,
  change: DeployChange,
  earlier: readonly string[],
): string | undefined {
  const { contract } = change
  if (earlier.includes(contract)) return `the proposal changes ${contract} twice`
  const deployed = nextDeployments(ctx)
  const isDeployed = deployed.some((it) => it.contract === contract)
  if (change.kind === 'retire') return isDeployed ? undefined : `${contract} is not a deployed contract`
  const file = codeFiles.get(ctx.state, change.code)
  if (file === undefined) return `no file with the hash ${change.code} is uploaded`
  if (file.name !== contract || file.version !== change.version) return `the file has ${file.name} ${file.version}`
  if (RESERVED.includes(contract)) return `the name ${contract} is reserved`
  if ((ctx as Call).isInstalled(contract) || contractVersions.has(ctx.state, contract))
    return `the name ${contract} belongs to a contract that operators install`
  if (!isDeployed && deployed.length + earlier.length >= DEPLOYED_MAX) return `${DEPLOYED_MAX} contracts are deployed`
  const before = deployments.get(ctx.state, contract) ?? []
  if (before.length >= DEPLOYMENTS_MAX) return `${contract} was deployed or retired ${DEPLOYMENTS_MAX} times`
  const last = before.at(-1)
  if (last === undefined || compareVersions(change.version, last.version) > 0) return undefined
  return `${contract} needs a version above ${last.version}`
}

/**
 * Applies a deployment or retirement from the next block on. The code is already in the state, so replicas need no time
 * to prepare.
 */
export function applyDeployment(ctx: MethodContext, proposal: number, change: DeployChange): void {
  const { contract } = change
  const before = deployments.get(ctx.state, contract) ?? []
  const { version, code } = change.kind === 'code' ? change : { version: before.at(-1)?.version ?? '', code: null }
  // Check whether any earlier code ran under this name. Code that was replaced in the same block that approved it never
  // ran.
  const hasRun = before.some((it, i) => it.code !== null && it.from < (before[i + 1]?.from ?? ctx.height + 1))
  const isFirst = code !== null && !hasRun
  const deployment: Deployment = { contract, version, code, from: ctx.height + 1, proposal, isFirst }
  if (code !== null) approveCode(ctx.state, code)
  deployments.set(ctx.state, contract, [...before, deployment])
  const list = deployedNow.get(ctx.state)
  const ofThisBlock = list.filter((it) => it.from > ctx.height && it.contract !== contract)
  deployedNow.set(ctx.state, [...inForceAt(list, ctx.height), ...ofThisBlock, deployment])
}
