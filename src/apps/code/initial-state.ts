import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { GOVERNANCE } from '../../contracts/governance/model.ts'
import { assertInitialState, runsGenesis } from '../../contracts/initial-state-check.ts'
import { SandboxFailed } from '../../contracts/sandbox/faults.ts'
import { TestNetwork } from '../../contracts/test-network.ts'
import type { CodeFile } from './proven-code.ts'

/** Test-runs a contract's `genesis` function before the replicas run it. */

/**
 * Returns a warning if the contract cannot start on a sample network. It is not an error, because the real network may
 * differ.
 */
export function sampleGenesisWarnings({ text, declaration }: CodeFile): readonly string[] {
  if (declaration.kind !== 'contract' || !declaration.genesis) return []
  try {
    new TestNetwork([text], { onRun: () => undefined })
    return []
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return [`warning: ${declaration.name} cannot start on a sample network: ${error.message}`]
  }
}

/**
 * Runs a contract's `genesis` function against the genesis file of the client's network, unless the replicas would skip
 * it. Returns warnings.
 * @throws EtalonError `code/invalid` if the contract would start without its initial state
 */
export async function checkInitialState(client: CoreClient, file: CodeFile): Promise<readonly string[]> {
  const { declaration } = file
  if (declaration.kind !== 'contract' || !declaration.genesis) return []
  const { name, version } = declaration
  const earlier = await client.query(GOVERNANCE, 'deployments', { contract: name })
  if (!runsGenesis(earlier))
    return [`note: ${name} ${version} keeps the state of the earlier version, so its genesis will not run`]
  try {
    assertInitialState({ ...file, declaration }, client.light.genesis)
    return []
  } catch (error) {
    // Only warn, because an admin must be able to vote even from a machine that cannot run the sandbox.
    if (!(error instanceof SandboxFailed)) throw error
    return [`warning: the genesis of ${name} ${version} was not checked, because ${error.message}`]
  }
}
