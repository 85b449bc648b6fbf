import { StateUnreadable } from '../engine/block-state.js'
import { AgreedFault } from '../engine/mistakes.js'

export type FaultKind = 'fuel' | 'depth' | 'memory' | 'threw' | 'crashed'

const TEXTS: Readonly<Record<FaultKind, string>> = {
  fuel: 'the code ran out of fuel',
  depth: 'the code ran out of depth, because its calls or its data are nested too deep',
  memory: 'the code ran out of memory',
  threw: 'the code threw',
  crashed: 'the code crashed the engine',
}

/** Code in the sandbox has failed. Every replica gets the same message, so it can be part of a receipt. */
export class SandboxFault extends AgreedFault {
  override readonly name = 'SandboxFault'
  readonly kind: FaultKind

  constructor(kind: FaultKind, more?: string) {
    super(more === undefined ? TEXTS[kind] : `${TEXTS[kind]}: ${more}`)
    this.kind = kind
  }
}

/**
 * This machine could not run the sandbox. As with a failing disk, that concerns one replica only. So it must never become
 * a receipt: it halts the replica in a block, and is an error in a query.
 */
export class SandboxFailed extends StateUnreadable {}

/** Each argument takes eight bytes of the stack. V8 alone needs 40 KB to compile a function. */
const SPARE_ARGUMENTS = 10_000

/**
 * Checks of signatures and of UTF-8 take any error for a bad input, also the end of the host's stack. So their verdict
 * counts only where the stack has room for them.
 * @throws RangeError
 */
export function assertSpareStack(): void {
  Reflect.apply(() => undefined, undefined, new Array(SPARE_ARGUMENTS))
}
