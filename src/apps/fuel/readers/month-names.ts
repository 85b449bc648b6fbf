import { badTable, quoted } from '../../tables/index.ts'

/**
 * Translates month names as phone apps write them, in the locales with a two-letter code that Node supports, and in
 * `VARIANTS`.
 */

const ENGLISH = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ')
const NAMED_DATE = /^(\d\d?)\.?[-/ ](.{0,9}\p{L}.{0,19}?)[-/ ](\d{4}|\d\d)$/u
/** Locales that have their own month names but no plain two-letter code. */
const VARIANTS = 'fil de-AT en-GB es-MX fr-CA pt-PT sr-Latn zh-Hant'.split(' ')

/** Maps each month name in one language to its zero-based month. */
type Language = ReadonlyMap<string, number>
let languages: readonly Language[] | undefined

const keyOf = (name: string): string =>
  name
    .normalize('NFC')
    .toLowerCase()
    .replaceAll(/^de |^d’|[.\s]| de$/g, '')

function languageOf(locale: string): Language {
  const names = new Map<string, number>()
  for (const month of ['short', 'long'] as const) {
    // Collect the names both with and without a day, because many languages inflect a month name in a full date.
    for (const day of [undefined, 'numeric'] as const) {
      const format = new Intl.DateTimeFormat(`${locale}-u-ca-gregory-nu-latn`, { month, day, timeZone: 'UTC' })
      for (const index of ENGLISH.keys()) {
        const parts = format.formatToParts(Date.UTC(2026, index)).filter(({ type }) => !day || type === 'month')
        names.set(keyOf(parts.map(({ value }) => value).join('')), index)
      }
    }
  }
  // Also accept prefixes, because phones abbreviate differently from Node, as in `marrask.` for November in Finnish.
  const starts = [...names].flatMap(([name, index]) => [...name].map((_, i) => ({ start: name.slice(0, i), index })))
  for (const [start, some] of Map.groupBy(starts, (it) => it.start)) {
    const [index, other] = new Set(some.map((it) => it.index))
    if (start.length > 3 && index !== undefined && other === undefined && !names.has(start)) names.set(start, index)
  }
  return names
}

function allLanguages(): readonly Language[] {
  const letters = [...'abcdefghijklmnopqrstuvwxyz']
  const locales = letters.flatMap((first) => letters.map((second) => first + second))
  languages ??= Intl.DateTimeFormat.supportedLocalesOf([...locales, ...VARIANTS]).map(languageOf)
  return languages
}

/**
 * Narrows a list of languages to those that contain all recognized month names. If no language does, the list is
 * returned unchanged.
 */
function narrowed(some: readonly Language[], names: readonly string[]): readonly Language[] {
  const known = names.filter((name) => some.some((it) => it.has(name)))
  const fitting = some.filter((it) => known.every((name) => it.has(name)))
  return fitting.length > 0 ? fitting : some
}

/**
 * Translates the month names in one person's files. A name can be ambiguous: `lis` is November in Polish and October in
 * Croatian. The language is then inferred from the other names in the same file, and next from those in earlier files.
 */
export class MonthNames {
  readonly #seen = new Set<string>()

  /**
   * Returns one file's dates with English month names. A date with an unknown month remains unparseable.
   * @throws EtalonError `cli/bad-table`
   */
  inEnglish(dates: readonly string[]): string[] {
    const parts = dates.map((it) => NAMED_DATE.exec(it) ?? [])
    const names = [...new Set(parts.flatMap(([, , name]) => (name === undefined ? [] : keyOf(name))))]
    if (names.every((it) => ENGLISH.includes(it))) return [...dates]
    for (const name of names) this.#seen.add(name)
    const own = narrowed(allLanguages(), names)
    const likely = narrowed(own, [...this.#seen])
    return parts.map(([, day, name = '', year], i) => {
      const key = keyOf(name)
      const candidates = likely.some((it) => it.has(key)) ? likely : own
      const [month, other] = new Set(candidates.flatMap((it) => it.get(key) ?? []))
      if (other !== undefined) {
        const remedy = 'Add a log from another month, or export it with the phone set to English.'
        throw badTable(`the month ${quoted(name)} has different meanings in different languages`, remedy)
      }
      if (month !== undefined) return `${day}-${ENGLISH[month]}-${year}`
      // Keep a name of up to three letters, because `readDate` knows a few more abbreviations, such as `Mrz`. Discard
      // longer names, which it could wrongly match by their prefix.
      return key.length > 3 ? '' : (dates[i] as string)
    })
  }
}
