import { StateUnreadable } from '../engine/block-state.ts'
import { AgreedFault } from '../engine/mistakes.ts'

export type FaultKind = 'fuel' | 'depth' | 'memory' | 'threw' | 'crashed'

const TEXTS: Readonly<Record<FaultKind, string>> = {
  fuel: 'the code ran out of fuel',
  depth: 'the code ran out of depth, because its calls or its data are nested too deep',
  memory: 'the code ran out of memory',
  threw: 'the code threw',
  crashed: 'the code crashed the engine',
}

/** Thrown when sandboxed code fails. Every replica gets the same message, so it can be part of a receipt. */
export class SandboxFault extends AgreedFault {
  override readonly name = 'SandboxFault'
  readonly kind: FaultKind

  constructor(kind: FaultKind, more?: string) {
    super(more === undefined ? TEXTS[kind] : `${TEXTS[kind]}: ${more}`)
    this.kind = kind
  }
}

/**
 * Thrown when this machine cannot run the sandbox. Like a disk failure, it affects only one replica, so it must never
 * end up in a receipt. It halts the replica during a block, and causes an error during a query.
 */
export class SandboxFailed extends StateUnreadable {}

/**
 * Number of arguments in the call that tests for spare stack. Each takes eight bytes, so the test needs 80 KB. For
 * comparison, V8 needs 40 KB just to compile a function.
 */
const SPARE_ARGUMENTS = 10_000

/**
 * Throws if the host's stack is nearly exhausted. Signature and UTF-8 checks treat any error as invalid input, even a
 * stack overflow, so their verdict can be trusted only if there is enough stack left.
 * @throws RangeError
 */
export function assertSpareStack(): void {
  Reflect.apply(() => undefined, undefined, new Array(SPARE_ARGUMENTS))
}
