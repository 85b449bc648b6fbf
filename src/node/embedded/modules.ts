import { ERRORS } from '../../base/error-catalogue.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Runtime } from '../../contracts/index.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { Replica, ReplicaContext } from '../../replica/index.ts'
import type { LedgerTip } from './ledger-tip.ts'

/** Dependencies of an embedding program's calls and queries, which bypass HTTP. */
export interface CallModules {
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly replica: Replica
  readonly runtime: Runtime
  readonly tip: LedgerTip
}

export interface Call {
  readonly contract: string
  readonly method: string
  readonly args: unknown
}

/** Turns a refusal by the replica or by a contract into an error. */
export function refusalError(
  { runtime }: CallModules,
  { code, detail, remedy }: { readonly code: string; readonly detail: string; readonly remedy?: string | undefined },
): EtalonError {
  return EtalonError.reported(code, detail, remedy ?? remedyOf(runtime, code))
}

function remedyOf(runtime: Runtime, code: string): string | undefined {
  if (code === 'runtime/signature-required') return 'Pass a member key: `node.contract(definition, { key })`.'
  // Contracts need not describe their refusal codes, and the error catalogue does not list them, so fall back to a
  // generic remedy.
  const fallback = code in ERRORS ? undefined : 'See the documentation of the contract.'
  return runtime.explain(code)?.remedy ?? fallback
}
