import { LANGUAGES, type Language } from '../../src/apps/bills/index.ts'
import { store, stored } from './stored.ts'
import { COMMON } from './texts/common.ts'
import { CONTRACTS } from './texts/contracts.ts'
import { EVIDENCE } from './texts/evidence.ts'
import { FUEL } from './texts/fuel.ts'
import { HOME } from './texts/home.ts'
import { INSTRUMENTS } from './texts/instruments.ts'
import { NETWORK } from './texts/network.ts'
import { PROGRAMS } from './texts/programs.ts'
import { REGISTER } from './texts/register.ts'
import { SEARCH } from './texts/search.ts'
import { STATIONS } from './texts/stations.ts'

/** A text's translations, in the order of `LANGUAGES`. `{name}` is a placeholder for a value. */
type Translations = readonly [string, string, string]

/** All texts of the dashboard. */
export const TEXTS = {
  ...COMMON,
  ...CONTRACTS,
  ...EVIDENCE,
  ...FUEL,
  ...HOME,
  ...INSTRUMENTS,
  ...NETWORK,
  ...PROGRAMS,
  ...REGISTER,
  ...SEARCH,
  ...STATIONS,
} as const satisfies Record<string, Translations>

export type TextKey = keyof typeof TEXTS

const STORED = 'etalon-language'

const isLanguage = (text: string | null | undefined): text is Language => LANGUAGES.includes(text as Language)

/** The language in an address such as `verify.html#lang=de`. Outside a browser, there is no address. */
const named = /^#lang=(\w+)$/.exec(globalThis.location?.hash ?? '')?.[1]

/** Returns the language that the address names or the user chose, falling back to the browser's and then to English. */
export const currentLanguage = (): Language =>
  [named, stored(STORED), navigator.language.slice(0, 2)].find(isLanguage) ?? 'en'

export const chooseLanguage = (language: Language): void => store(STORED, language)

/** Also puts the choice into the address, so that it works without storage. Only for pages that have no routes. */
export function chooseLanguageInAddress(language: Language, beforeReload: () => void): void {
  location.replace(`#lang=${language}`)
  beforeReload()
  chooseLanguage(language)
}

const column = LANGUAGES.indexOf(currentLanguage())

/** Counts and fractions follow the language. Other integers may be ids, which people copy into commands. */
const valueText = (name: string, value: unknown): string =>
  typeof value === 'number' && (name === 'count' || !Number.isInteger(value))
    ? value.toLocaleString(LANGUAGES[column], { maximumSignificantDigits: 15 })
    : String(value ?? '')

type Translate<Key> = (key: Key, values?: Readonly<Record<string, unknown>>) => string

/** Returns a function that looks up these texts in the current language. `{count|one|many}` selects a plural form. */
export function translator<Key extends string>(texts: Readonly<Record<Key, Translations>>): Translate<Key> {
  return (key, values = {}) =>
    (texts[key][column] ?? key)
      .replaceAll(/\{(\w+)\|(.*?)\|(.*?)\}/g, (_, name: string, one: string, many: string) =>
        values[name] === 1 ? one : many,
      )
      .replaceAll(/\{(\w+)\}/g, (_, name: string) => valueText(name, values[name]))
}

/** Returns a text in the current language. */
export const t: Translate<TextKey> = translator(TEXTS)
