/** Units that may appear in the headers and cells of interval data. */

/** A unit of energy, or of the mean power in an interval. */
export type Unit = 'Wh' | 'kWh' | 'MWh' | 'W' | 'kW' | 'MW'

/** Factor that converts a value in each unit to watts or watt hours. */
export const FACTORS: Readonly<Record<Unit, number>> = {
  Wh: 1,
  kWh: 1_000,
  MWh: 1_000_000,
  W: 1,
  kW: 1_000,
  MW: 1_000_000,
}
export const UNITS = Object.keys(FACTORS) as readonly Unit[]

export const isPower = (unit: Unit): boolean => !unit.endsWith('h')

const ANY_UNIT =
  /(?<![\p{L}\d])(?:[kmg]?(?:wh?|varh?|vah?)|therms?|ccf|m3|m³|gal|[mg]j)(?![\p{L}\d])(?:\/[\p{L}\d²]+)?|(?<=[[(])(?:k?[av]|hz|°[cf]|%|l)(?=[\])])/iu
const FACTOR =
  /(?:[x×*/] ?|[[(]|\bin )(?:10{1,9}|1[.,]000|0[.,]0{0,9}1)(?![\d.,])(?! ?min)|(?<![\w.,])(?:10{2,9}|1[.,]000|0[.,]0{0,9}1) ?[km]?w|\b(?:kilo|mega|milli)\b/i
const PRICE = /(?:[$€£¢]|\b(?:ct|cent|eur|usd|chf|rp|p|g|kg)) ?\/ ?[km]wh/gi
const PREFIXES: Readonly<Record<string, string>> = { kilo: 'k', mega: 'M', milli: 'm' }

/** Rewrites each unit as one symbol. Otherwise `kW h` would be read as kW, and `kWh/h` would not be read as kW. */
const withSymbols = (text: string): string =>
  text
    .replace(
      /(?<!\p{L})(kilo|mega|milli)?[ -]?watts?([ _-]?(?:hours?|stunden?|heures?|horas?|uur))?(?!\p{L})/giu,
      (_, prefix: string | undefined, hours: string | undefined) =>
        ` ${PREFIXES[prefix?.toLowerCase() ?? ''] ?? ''}W${hours ? 'h' : ''}`,
    )
    .replace(/(?<!\p{L})(?:([kmg])[\s_.-])?([kmg]?w)(?:[\s_.·*-]?(h))?(?!\p{L})/giu, '$1$2$3')
    .replace(/(?<=w)h ?\/ ?h\b|(?<=wh) ?\/ ?(?:\d+ ?min|hh\b|interval+)/gi, '')
    .trim()

/** Looks up a unit by name, ignoring case. A leading lowercase `m` is rejected, because it means milli and not mega. */
export function unitNamed(text: string): Unit | undefined {
  const symbol = withSymbols(text)
  return symbol.startsWith('m') ? undefined : UNITS.find((it) => it.toLowerCase() === symbol.toLowerCase())
}

/** Returns the unit found in a text, even if it is one that `unitNamed` does not support. */
export function unitIn(text: string): string | undefined {
  const words = withSymbols(text.replace(PRICE, '').replace(/(?<=[a-z]{3})(?<!k)(?=[kKM]?W)/, ' '))
  const found = words.match(new RegExp(ANY_UNIT, 'giu')) ?? []
  // If the text has several units, ignore a lone W, which more likely refers to an apartment or to "west".
  const units = new Set(found.filter((it) => found.length === 1 || it.length > 1))
  // For an ambiguous text such as `kWh x 1000` or `kW or kWh`, return the whole text, which matches no known unit.
  return units.size > 1 || (units.size === 1 && FACTOR.test(words)) ? text : ([...units][0] ?? found[0])
}

/** Splits a cell such as `0,25 kWh` into its number and its unit. */
export function splitUnit(cell: string): { readonly text: string; readonly unit: string | undefined } {
  const [, text = cell, unit] = /^(.{0,63}\d)\s?([a-z]{1,6})$/i.exec(cell) ?? []
  return { text: text.replace('−', '-'), unit }
}
