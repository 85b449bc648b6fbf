import { EtalonError } from '../base/errors.ts'
import type { Digest, Genesis } from '../protocol/types/index.ts'
import type { ContractDeclaration } from './code/code-file.ts'
import { deployedContract } from './code/deployed-contract.ts'
import { faultText, NotCanonical } from './engine/canonical.ts'
import { addedState } from './engine/initial-state.ts'
import { AgreedFault, ContractMistake } from './engine/mistakes.ts'
import { runDirectly } from './engine/registry.ts'
import type { Deployment } from './governance/model.ts'

/**
 * Predicts the outcome of a built contract's `genesis` on the replicas. If `genesis` fails there, the contract starts
 * with an empty state and `genesis` never runs again, so the failure has to be caught before the vote.
 */

/** A built contract, with its SHA-256 and its declaration. */
export interface ContractFile {
  readonly text: string
  readonly hash: Digest
  readonly declaration: ContractDeclaration
}

/**
 * Returns whether the next deployment under a name runs its `genesis`. It does only if no code has run under that name.
 * @param earlier all decisions on the name, oldest first
 */
export function runsGenesis(earlier: readonly Deployment[]): boolean {
  // Code that is replaced or retired in the same block that approved it never runs.
  return earlier.every(({ code, from }, i) => code === null || from === earlier[i + 1]?.from)
}

/**
 * Computes and encodes the initial state as a replica does.
 * @throws EtalonError `code/invalid` if that fails, SandboxFailed if this machine cannot run the sandbox
 */
export function assertInitialState({ text, hash, declaration }: ContractFile, genesis: Genesis): void {
  const contract = deployedContract(declaration, { hash, text: () => text })
  try {
    addedState({ contract, code: hash, methods: new Map(), queries: new Map(), run: runDirectly }, genesis)
  } catch (error) {
    if (!(error instanceof AgreedFault || error instanceof ContractMistake || error instanceof NotCanonical))
      throw error
    const { name, version } = declaration
    const problem = error instanceof NotCanonical ? faultText(error) : error.message
    throw new EtalonError('code/invalid', `the genesis of ${name} ${version} fails on this network: ${problem}`)
  }
}
