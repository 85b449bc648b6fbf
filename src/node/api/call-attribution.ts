import { memoize } from '../../base/memoize.ts'
import { readText } from '../../contracts/engine/block-state.ts'
import type { StateView } from '../../contracts/engine/contract.ts'
import { stateOf } from '../../contracts/engine/system-contracts.ts'
import { contractVersions, deployments, GOVERNANCE, inForceAt } from '../../contracts/governance/model.ts'
import { IDENTITY, memberKeys, members } from '../../contracts/identity/model.ts'
import type { Runtime } from '../../contracts/index.ts'
import type { StateReader } from '../../protocol/ports.ts'
import type { Height, Transaction } from '../../protocol/types/index.ts'
import type { TransactionContent } from './responses.ts'

/** Who made a call, and which code handled it. */
type CallAttribution = Pick<TransactionContent, 'member' | 'version'>

type Call = Pick<Transaction, 'organization' | 'authentication' | 'contract'>

const EMPTY_STATE: StateReader = { get: () => undefined }

/**
 * Returns a function that finds the member name and contract version for each call in one block. Blocks store neither,
 * but the state keeps retired keys and all version changes.
 * @param state the state after that block, or any later one
 */
export function attributionAt(runtime: Runtime, state: StateReader, height: Height): (call: Call) => CallAttribution {
  const read = (key: string): string | undefined => readText(state, key)
  const identity = stateOf(read, IDENTITY)
  const governance = stateOf(read, GOVERNANCE)
  const versionOf = memoize((contract: string) => ({ version: versionAt(runtime, governance, contract, height) }))
  return (call) => {
    const member = memberAt(identity, call, height)
    const { version } = versionOf(call.contract)
    return { ...(member === undefined ? {} : { member }), ...(version === undefined ? {} : { version }) }
  }
}

/** Returns a contract's version at a height. @param state the state after that block, or any later one */
export const contractVersionAt = (
  runtime: Runtime,
  state: StateReader,
  contract: string,
  height: Height,
): string | undefined =>
  versionAt(
    runtime,
    stateOf((key) => readText(state, key), GOVERNANCE),
    contract,
    height,
  )

function memberAt(identity: StateView, { organization, authentication }: Call, height: Height): string | undefined {
  if (authentication.mode === 'vouched') return authentication.client
  const key = memberKeys.get(identity, authentication.publicKey)
  if (key?.organization !== organization || key.keyType !== authentication.keyType) return undefined
  const { enrolled } = members.expect(identity, [organization, key.name])
  return enrolled.height <= height ? key.name : undefined
}

/**
 * Returns the version of a contract that was active at `height`. `Runtime.inForce` is not enough, because it only knows
 * the most recently deployed code.
 */
function versionAt(runtime: Runtime, governance: StateView, contract: string, height: Height): string | undefined {
  const effective =
    contractVersions.get(governance, contract)?.findLast(({ from }) => from <= height) ??
    initialVersions(runtime).find(({ name }) => name === contract) ??
    inForceAt(deployments.get(governance, contract) ?? [], height)[0]
  return effective?.version
}

const initialByRuntime = new WeakMap<Runtime, Runtime['versions']>()

/**
 * Returns the contract versions at height 0. Cached, because calling `inForce` for height 0 evicts the runtime's
 * current contract set.
 */
function initialVersions(runtime: Runtime): Runtime['versions'] {
  const versions = initialByRuntime.get(runtime) ?? runtime.inForce(0, EMPTY_STATE).versions
  initialByRuntime.set(runtime, versions)
  return versions
}
