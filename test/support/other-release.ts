import type { Runtime } from '../../src/contracts/index.ts'

/** State key that only the other release writes. */
export const OTHER_RELEASE_KEY = 'logbook/other-release'

/**
 * A release with different execution: every block that contains a transaction writes one additional state key.
 * @param name releases with different names compute different blocks
 */
export function otherRelease(runtime: Runtime, name = 'other'): Runtime {
  return new Proxy(runtime, {
    get(target, property) {
      const value: unknown = Reflect.get(target, property)
      if (typeof value !== 'function') return value
      const call = value.bind(target) as (...args: unknown[]) => unknown
      return property === 'execution' ? otherExecution(target, name) : call
    },
  })
}

const otherExecution = (runtime: Runtime, name: string): Runtime['execution'] =>
  function* (block, transactions, state) {
    const execution = yield* runtime.execution(block, transactions, state)
    if (transactions.length === 0) return execution
    const change = { key: OTHER_RELEASE_KEY, value: new TextEncoder().encode(name) }
    return { ...execution, changes: [...execution.changes, change] }
  }
