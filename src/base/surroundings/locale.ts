import { builtIn, intercept, type Restore, type Source } from './source.ts'

/** The machine's locale, which applies wherever code names no locale, or only unknown ones. */

/** Between them, these differ in digits, separators, plurals, letter case and the order of the alphabet. */
const LOCALES = ['ar-EG', 'tr-TR', 'da-DK', 'cs-CZ', 'en-US']

const INTL_SERVICES = [
  'Collator',
  'DateTimeFormat',
  'DisplayNames',
  'DurationFormat',
  'ListFormat',
  'NumberFormat',
  'PluralRules',
  'RelativeTimeFormat',
  'Segmenter',
]
const TEMPORAL_TYPES = [
  'Duration',
  'Instant',
  'PlainDate',
  'PlainDateTime',
  'PlainMonthDay',
  'PlainTime',
  'PlainYearMonth',
  'ZonedDateTime',
]
/** Arrays are not listed, because they call the method of each item. */
const FORMATTED_TYPES = ['BigInt', 'Date', 'Number', ...TEMPORAL_TYPES.map((name) => `Temporal.${name}`)]

export const locale: Source = {
  text: 'the locale of the machine. Use toFixed, toUpperCase or <, which have none',
  isUnsteady: false,
  shifts: LOCALES.map((_, index) => index + 1),
  change(shift, onRead) {
    const other = LOCALES[shift - 1]
    /** Appends the other locale to the requested ones, where it takes the place of the default. */
    const withFallback = (owner: object | undefined, name: string, position = 0): Restore[] =>
      intercept(owner, name, (call, args) => {
        onRead()
        if (other !== undefined) args[position] = [...Intl.getCanonicalLocales(args[position] as string), other]
        return call(...args)
      })
    return [
      ...INTL_SERVICES.flatMap((name) => withFallback(Intl, name)),
      ...FORMATTED_TYPES.flatMap((type) => withFallback(builtIn(`${type}.prototype`), 'toLocaleString')),
      ...withFallback(Date.prototype, 'toLocaleDateString'),
      ...withFallback(Date.prototype, 'toLocaleTimeString'),
      ...withFallback(String.prototype, 'toLocaleLowerCase'),
      ...withFallback(String.prototype, 'toLocaleUpperCase'),
      ...withFallback(String.prototype, 'localeCompare', 1),
    ]
  },
}
