import type { LogVersion } from '../../contracts/engine/interface.ts'
import type { Height } from '../../protocol/types/index.ts'
import { contractVersionAt } from '../api/index.ts'
import type { CallModules } from '../embedded/index.ts'

/** Stands for a log that no vote has added yet. It has neither commands nor checkpoints. */
const NOT_IN_FORCE = { version: '0.0.0', methods: {} }

/** Returns the version of a log that is in force at a written block, or the next one. */
export function logVersionAt(
  { ledger, runtime }: Pick<CallModules, 'ledger' | 'runtime'>,
  log: string,
  height: Height,
): Omit<LogVersion, 'name'> {
  const version = contractVersionAt(runtime, ledger, log, height)
  if (version === undefined) return NOT_IN_FORCE
  return runtime.logs.find((it) => it.name === log && it.version === version) ?? { version, methods: {} }
}
