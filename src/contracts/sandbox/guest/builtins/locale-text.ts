import { install } from './install.ts'

/**
 * The engine's locale-aware string methods ignore the locale. These replacements support English, and throw for other
 * locales.
 */

/** The collation order of ASCII in Unicode's root locale. Case decides only between texts that are otherwise equal. */
const ORDER = '\t\n\v\f\r _-,;:!?.\'"()[]{}@*/\\&#%`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz'
const COMPARABLE = /^[\t-\r -~]*$/

function textOf(receiver: unknown, method: string, locale: unknown, options?: unknown): string {
  if (receiver === undefined || receiver === null) throw new TypeError(`${method} needs a string`)
  const isEnglish = locale === undefined || locale === 'en' || locale === 'en-US'
  if (!isEnglish || options !== undefined) throw new RangeError(`${method} takes no locale or options in the sandbox`)
  return `${receiver}`
}

function collate(a: string, b: string): number {
  if (a === b) return 0
  if (!COMPARABLE.test(a + b)) throw new RangeError('localeCompare orders only ASCII in the sandbox. Compare with <')
  const [lowerA, lowerB] = [a.toLowerCase(), b.toLowerCase()]
  // Lower case comes first, which is the reverse of the code points.
  if (lowerA === lowerB) return a > b ? -1 : 1
  let at = 0
  while (lowerA[at] === lowerB[at]) at++
  // A string that has ended ranks lowest, so a prefix sorts first.
  const rank = (text: string): number => (at < text.length ? ORDER.indexOf(text.charAt(at)) : -1)
  return rank(lowerA) < rank(lowerB) ? -1 : 1
}

install(String.prototype, {
  localeCompare(other: unknown, locale?: unknown, options?: unknown): number {
    return collate(textOf(this, 'localeCompare', locale, options), `${other}`)
  },
  toLocaleLowerCase(locale?: unknown): string {
    return textOf(this, 'toLocaleLowerCase', locale).toLowerCase()
  },
  toLocaleUpperCase(locale?: unknown): string {
    return textOf(this, 'toLocaleUpperCase', locale).toUpperCase()
  },
})
