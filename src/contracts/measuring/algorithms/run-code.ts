import { nobleSuite } from '../../../base/crypto/noble.ts'
import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { Json } from '../../engine/contract.ts'
import { ContractMistake } from '../../engine/mistakes.ts'
import { explain } from '../../engine/schema.ts'
import { hashText } from '../../engine/text.ts'
import { object } from '../../engine/type.ts'
import { type Code, machineOfCalls, Programs, parseMessage, sandboxed } from '../../sandbox/sandbox.ts'
import type { Problem } from '../arguments.ts'
import { type Evaluated, type Evaluating, findingFrom, findingHash } from './evaluation.ts'
import { Result, Text } from './output.ts'

/** Runs a custom algorithm from the ledger. Replicas, the CLI and the dashboard all use this module. */

/**
 * Fuel limit for a measurement with a custom algorithm, including loading its code.
 * @limit fuel. Beyond the limit: `runtime/contract-fault`
 */
const ALGORITHM_FUEL = 9_800_000
/**
 * Memory for the algorithms that a replica keeps loaded.
 * @limit bytes. Beyond the limit: The least recently used one is reloaded when needed.
 */
const LOADED_ALGORITHMS_BYTES_MAX = 24 * 1024 * 1024

const ANSWERS = { done: object({ result: Result }), problem: object({ problem: Text }) }

const programs = new Programs(LOADED_ALGORITHMS_BYTES_MAX)

/**
 * Runs an algorithm in the sandbox. Its input is canonical JSON, because property order does not affect the hashes and
 * so must not affect the result either.
 */
function compute(code: Code, inputs: object, parameters: object, noteFuel: (fuel: number) => void): Computed | Problem {
  const { image, fuel: loadFuel } = programs.get(code)
  const machine = machineOfCalls()
  machine.begin(image, ALGORITHM_FUEL, () => {
    throw new ContractMistake('an algorithm cannot use the ledger')
  })
  try {
    // Every call is charged for loading the code, so that the fuel used does not depend on the replica's cache.
    machine.charge(loadFuel)
    const [kind, answer] = parseMessage(machine.send(encodeCanonical([inputs as Json, parameters as Json])))
    machine.end()
    const isDone = kind === 'done'
    const mismatch = isDone ? explain(ANSWERS.done, { result: answer }) : explain(ANSWERS.problem, { problem: answer })
    if (mismatch !== undefined) throw new ContractMistake(`its answer is malformed: ${mismatch}`)
    return isDone ? (answer as Computed) : { problem: answer as string }
  } finally {
    noteFuel(machine.fuelUsed)
  }
}

/**
 * Computes the finding for a version with a custom algorithm.
 * @param text returns the code file. The caller must have checked it against the version's hash
 * @throws SandboxFault, SandboxFailed
 */
export function evaluateCode(
  crypto: CryptoSuite,
  used: Evaluating,
  inputs: object,
  text: () => string,
  noteFuel: (fuel: number) => void = () => undefined,
): Evaluated {
  const computed = sandboxed(() => compute({ hash: used.codeHash, text }, inputs, used.parameters, noteFuel))
  if ('problem' in computed) return computed
  const finding = findingFrom(crypto, used, inputs, computed)
  return { finding, hash: findingHash(crypto, finding) }
}

/** An algorithm's output or its reason for refusing the raw data, along with the fuel it used. */
export type AlgorithmRun = (Computed | { readonly problem: string }) & { readonly fuel: number }

/** Runs a code file outside a block. @throws SandboxFault, SandboxFailed */
export function runAlgorithm(file: string, inputs: object, parameters: object): AlgorithmRun {
  const code: Code = { hash: hashText(nobleSuite, file), text: () => file }
  let fuel = 0
  const noteFuel = (used: number): void => {
    fuel = used
  }
  const computed = sandboxed(() => compute(code, inputs, parameters, noteFuel))
  return { ...computed, fuel }
}
