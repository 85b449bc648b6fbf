import { install } from './install.ts'

/**
 * Makes `RegExp.escape` match Node's. The engine needlessly escapes control characters, Latin-1 letters and surrogate
 * pairs.
 */

const nativeEscape: (text: string) => string = Reflect.get(RegExp, 'escape')
const ESCAPE = /\\(?:ud[89ab]..\\ud[c-f]..|x..|.)/g

function unescapeNeedless(sequence: string): string {
  if (sequence.length === 12) return JSON.parse(`"${sequence}"`)
  const code = Number.parseInt(sequence.slice(2), 16)
  return code < 0x20 || (code >= 0x7f && code !== 0xa0) ? String.fromCharCode(code) : sequence
}

install(RegExp, { escape: (text: string): string => nativeEscape(text).replace(ESCAPE, unescapeNeedless) })
