import { install } from './install.js'

/** The engine also escapes control characters, the letters of Latin-1 and surrogate pairs. Node leaves them as they are. */

const nativeEscape: (text: string) => string = Reflect.get(RegExp, 'escape')
const ESCAPE = /\\(?:ud[89ab]..\\ud[c-f]..|x..|.)/g

function unescapeNeedless(sequence: string): string {
  if (sequence.length === 12) return JSON.parse(`"${sequence}"`)
  const code = Number.parseInt(sequence.slice(2), 16)
  return code < 0x20 || (code >= 0x7f && code !== 0xa0) ? String.fromCharCode(code) : sequence
}

install(RegExp, { escape: (text: string): string => nativeEscape(text).replace(ESCAPE, unescapeNeedless) })
