import { install } from './install.ts'

const compiled = new Map<string, RegExp>()

install(globalThis, {
  /**
   * Creates a regular expression. If a literal has characters that a code file cannot contain, the build replaces the
   * literal with a call to this function.
   */
  etalon$regExp(pattern: string, flags: string): RegExp {
    const key = `${flags}/${pattern}`
    const original = compiled.get(key) ?? new RegExp(pattern, flags)
    compiled.set(key, original)
    // Return a copy, because each evaluation of a literal has its own `lastIndex`. Copying does not recompile it.
    return new RegExp(original)
  },
})
