import { ATTEST_METHOD, LOG_METHOD } from '../../protocol/codec/commands.ts'
import type { Contract } from './contract.ts'

/** Returns whether a contract is a log and nothing more, so that it runs none of its author's code. */
export function isLog({ methods, queries, genesis, checkpointEvery }: Contract): boolean {
  const own = checkpointEvery === undefined ? [LOG_METHOD] : [LOG_METHOD, ATTEST_METHOD]
  const hasOthers = Object.keys(methods).some((name) => !own.includes(name)) || Object.keys(queries).length > 0
  return methods[LOG_METHOD]?.takesCommands === true && !hasOthers && genesis === undefined
}
