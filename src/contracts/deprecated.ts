import { createRuntime as createCurrentRuntime } from './built-in.js'
import type { Contract, Refusals } from './engine/contract.js'
import type { Runtime, RuntimeOptions } from './engine/interface.js'
import { fuel as fuelContract } from './fuel/contract.js'
import { governance as governanceContract } from './governance/contract.js'
import * as records from './governance/records.js'
import { identity as identityContract } from './identity/contract.js'
import { logbook as logbookContract } from './logbook/contract.js'
import { ALGORITHMS } from './measuring/algorithms.js'
import { measuring as measuringContract } from './measuring/contract.js'
import * as evaluation from './measuring/evaluation.js'
import { pki as pkiContract } from './pki/contract.js'
import { privacy as privacyContract } from './privacy/contract.js'

/** The deprecated exports of `etalon/contracts`, and support for the deprecated contract format. */

/**
 * Adds `parameters` as an alias for `settings`. The alias is not enumerable, so a copy with different settings does not
 * inherit it.
 */
const withParameters = <C extends Contract>(contract: C) =>
  Object.defineProperty(contract, 'parameters', { value: contract.settings }) as C & {
    readonly parameters: C extends { readonly settings: infer S } ? S : undefined
  }

/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const fuel = withParameters(fuelContract)
/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const governance = withParameters(governanceContract)
/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const identity = withParameters(identityContract)
/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const logbook = withParameters(logbookContract)
/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const measuring = withParameters(measuringContract)
/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const pki = withParameters(pkiContract)
/** @deprecated Find it in `BUILT_IN_CONTRACTS`. @internal */
export const privacy = withParameters(privacyContract)

/** @deprecated Use `BuiltInCalls` for the types of arguments and results. @internal */
export interface BuiltIn {
  readonly fuel: typeof fuel
  readonly governance: typeof governance
  readonly identity: typeof identity
  readonly logbook: typeof logbook
  readonly measuring: typeof measuring
  readonly pki: typeof pki
  readonly privacy: typeof privacy
}

/** @deprecated Use the query `algorithms` of the contract `measuring`. @internal */
export const MEASURING_ALGORITHMS = ALGORITHMS
/** @deprecated Use `etalon measure reevaluate`. @internal */
export const evaluate = evaluation.evaluate
/** @deprecated Use `etalon measure reevaluate`. @internal */
export const findingHash = evaluation.findingHash
/** @deprecated Use `etalon measure reevaluate`. @internal */
export const inputHash = evaluation.inputHash
/** @deprecated Use `etalon measure reevaluate`. @internal */
export const isShipped = evaluation.isShipped
/** @deprecated A `ViewRecord` holds the same information. @internal */
export const scheduledView = records.scheduledView

/** A contract in the older format, which may use `parameters` instead of `settings`, and a string for each refusal. */
interface ContractWithParameters extends Omit<Contract, 'refusals'> {
  readonly refusals: Readonly<Record<string, string | Refusals[string]>>
  readonly parameters?: Contract['settings']
}

/** Converts a contract to the current format. Returns the same object if it needs no conversion. */
function inCurrentForm(contract: ContractWithParameters): Contract {
  const { parameters, settings = parameters, ...rest } = contract
  const entries = Object.entries(contract.refusals)
  if (settings === contract.settings && entries.every(([, it]) => typeof it !== 'string')) return contract as Contract
  const remedy = 'See the documentation of the contract.'
  const refusals = entries.map(
    ([code, it]) => [code, typeof it === 'string' ? { title: it.replace(/\.$/, ''), remedy } : it] as const,
  )
  return { ...rest, refusals: Object.fromEntries(refusals), ...(settings === undefined ? {} : { settings }) }
}

/**
 * Creates a runtime that executes a set of contracts. Nodes and `TestNetwork` create their own.
 * @throws AssertionFailed if a contract definition violates a rule of `Contract`
 * @example
 * const runtime = createRuntime({ contracts: [...BUILT_IN_CONTRACTS, weights], suite, genesis })
 * const { receipts, changes } = runtime.execute({ height: 1, timeMs }, [transaction], state)
 */
export function createRuntime(options: RuntimeOptions): Runtime
/** @deprecated Pass contracts of the type `Contract`. @internal */
export function createRuntime(options: WithParameters): Runtime
export function createRuntime(options: WithParameters): Runtime {
  return createCurrentRuntime({ ...options, contracts: options.contracts.map(inCurrentForm) })
}

type WithParameters = Omit<RuntimeOptions, 'contracts'> & { readonly contracts: readonly ContractWithParameters[] }
