import { install } from './install.js'

const compiled = new Map<string, RegExp>()

install(globalThis, {
  /** Stands for a regular expression literal with characters that a code file cannot contain. */
  etalon$regExp(pattern: string, flags: string): RegExp {
    const key = `${flags}/${pattern}`
    const original = compiled.get(key) ?? new RegExp(pattern, flags)
    compiled.set(key, original)
    // Each evaluation of a literal has a `lastIndex` of its own. A copy is not compiled again.
    return new RegExp(original)
  },
})
