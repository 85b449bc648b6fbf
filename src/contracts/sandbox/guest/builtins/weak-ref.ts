import { install } from './install.js'

/** The engine frees an object as soon as its last reference ends. Node keeps the target of a WeakRef for the whole call. */

const kept: object[] = []

install(globalThis, {
  WeakRef: new Proxy(WeakRef, {
    construct(target, args, newTarget): object {
      kept.push(args[0])
      return Reflect.construct(target, args, newTarget)
    },
  }),
})
