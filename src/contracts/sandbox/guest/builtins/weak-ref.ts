import { install } from './install.ts'

/**
 * Keeps the target of every `WeakRef` alive until the call ends, as Node does. The engine counts references, so it
 * would free the target immediately.
 */

const kept: object[] = []

install(globalThis, {
  WeakRef: new Proxy(WeakRef, {
    construct(target, args, newTarget): object {
      kept.push(args[0])
      return Reflect.construct(target, args, newTarget)
    },
  }),
})
