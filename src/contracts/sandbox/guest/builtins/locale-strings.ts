import { install, typedArrayPrototype } from './install.ts'

/** Makes `toLocaleString` and its date variants throw, because the engine silently ignores their locale and options. */

function unsupported(method: string, advice: string): Record<string, () => never> {
  return {
    [method](): never {
      throw new RangeError(`the sandbox has no locales or time zones, and so no ${method}. ${advice}`)
    },
  }
}

for (const prototype of [Number.prototype, BigInt.prototype, typedArrayPrototype(), Array.prototype]) {
  install(prototype, unsupported('toLocaleString', 'Use toFixed or String'))
}

// `Date` exists only if the bundle references it.
if ('Date' in globalThis) {
  for (const method of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']) {
    install(Date.prototype, unsupported(method, 'Use the UTC methods, and pass the offsets of the zone as parameters'))
  }
}
