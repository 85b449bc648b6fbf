import type { Json, MethodContext } from '../../engine/contract.ts'
import { logs } from './records.ts'

/**
 * Appends an event to the log of a system. The log is complete, ordered and permanent (WELMEC 7.2, extension L): the
 * counter grows by one, and each event names the transaction of the previous one.
 */
export function log<E extends string>(
  ctx: MethodContext<string, E>,
  system: string,
  name: E,
  data: { readonly [key: string]: Json },
): { readonly counter: number; readonly previous: string | null } {
  const end = logs.get(ctx.state, system)
  const counter = (end?.counter ?? 0) + 1
  const previous = end?.last ?? null
  logs.set(ctx.state, system, { counter, last: ctx.transaction, height: ctx.height, timeMs: ctx.timeMs })
  ctx.emit(name, { ...data, system, counter, previous })
  return { counter, previous }
}
