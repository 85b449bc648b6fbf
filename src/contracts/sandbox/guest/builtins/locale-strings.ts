import { install, typedArrayPrototype } from './install.js'

/** The engine ignores the locale, the time zone and all other options of these methods. */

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

// A file that does not mention dates has none.
if ('Date' in globalThis) {
  for (const method of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']) {
    install(Date.prototype, unsupported(method, 'Use the UTC methods, and pass the offsets of the zone as parameters'))
  }
}
