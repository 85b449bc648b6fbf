import { NUMBER_WORDS, PUMP_WORDS, pumpOf } from '../pumps.ts'

/** Finds the pump's number in a driver's note. Nothing else in the note is kept, because it is private. */

/** Matches a pump and its number, but not the pumps in a note about repairs, such as "water pump 120". */
const MENTION = new RegExp(
  String.raw`(?<![\p{L}\d])(?<!(?:water|oil|air|tyre|tire|washer)[ -])(?:${PUMP_WORDS})[ -]{0,2}(?:(?:${NUMBER_WORDS})[.°]{0,2})?[ :#=]{0,4}(\d+)`,
  'gu',
)

/** Matches the unit after a quantity, as in "40 l" or "50 €". */
const UNIT = /^ ?(?:[\p{Sc}%]|(?:l|lit(?:er|re|ro|ri)s?|gal(?:lon)?s?|km|mi|eur(?:os?)?|reais|bar|psi|times|mal)\b)/u
/** Matches a number with any decimals, unless it is a price such as "$50" or a product such as "E10". */
const NUMBER = /(?<!\d|\p{Sc} ?|\b[ebs])\d+(?:[.,:]\d+)*/gu

/** Each of these matches what follows a number that is not certainly one pump's. */
const DOUBTS = [
  // Part of a longer word or number, as in "3a", "3.49" or "12:30".
  /^(?:\p{L}|[.,:]\d)/u,
  UNIT,
  // A choice, as in "3 or 4", "3/4" or "3?".
  /^(?:[-–/+]\d| ?(?:[/+&]|or|and|oder|und|ou|of|en|et|[eoy]) \d| ?\?)/u,
]

/**
 * Returns the pump that a note names, or `undefined` unless it clearly names exactly one.
 * @example pumpInNote('Säule 03, mit Anhänger') // '3'
 */
export function pumpInNote(note: string): string | undefined {
  const text = note.normalize('NFKD').replace(/\p{M}/gu, '').replace(/\s+/g, ' ').toLowerCase()
  const pumps = Array.from(text.matchAll(MENTION), ({ 0: mention, 1: digits = '', index }) => {
    const rest = text.slice(index + mention.length)
    return DOUBTS.some((it) => it.test(rest)) ? undefined : pumpOf(digits)
  })
  // Any other number that is not plainly a quantity could be the pump's too.
  const numbers = Array.from(text.matchAll(NUMBER))
    .filter(({ 0: number, index }) => !UNIT.test(text.slice(index + number.length)))
    .map(([number]) => pumpOf(number))
  return new Set([...pumps, ...numbers]).size === 1 ? pumps[0] : undefined
}
