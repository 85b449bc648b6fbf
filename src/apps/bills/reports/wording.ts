import { LANGUAGES, type Language } from './languages.ts'
import { TEXTS } from './texts.ts'

/** Formats texts, times and energies for the reader of a bill, in one language and one named time zone. */

/**
 * The translations of one text, in the order of `LANGUAGES`. `{name}` is replaced by a value. `{name|one|many}` is
 * replaced by `one` if that value is 1, and by `many` otherwise.
 */
export type Translated = readonly [string, string, string]

export interface LocalZone {
  readonly name: string
  /** Returns the UTC offset at an instant, in ms. */
  readonly offsetAt: (timeMs: number) => number
}

/** Returns the zone of this machine or browser. */
export const ownZone = (): LocalZone => ({
  name: Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'UTC',
  offsetAt: (timeMs) => Math.round(new Date(timeMs).getTimezoneOffset() * -60_000),
})

/** The month names are hard-coded, so that a verdict's wording does not depend on the runtime's locale data. */
const MONTHS = {
  en: 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' '),
  de: 'Jan. Feb. März Apr. Mai Juni Juli Aug. Sept. Okt. Nov. Dez.'.split(' '),
  pt: 'jan. fev. mar. abr. maio jun. jul. ago. set. out. nov. dez.'.split(' '),
} as const

type Values = Readonly<Record<string, string | number>>

export class Wording {
  readonly language: Language
  readonly zone: LocalZone
  /** Whether the verdict assumed this time zone for a meter that does not sign one. */
  readonly isMeterZone: boolean
  /** Returns what to call the organization with an id. */
  readonly organization: (id: string) => string

  constructor(language: Language, zone: LocalZone, isMeterZone = false, organization = (id: string): string => id) {
    this.language = language
    this.zone = zone
    this.isMeterZone = isMeterZone
    this.organization = organization
  }

  text(key: keyof typeof TEXTS, values: Values = {}): string {
    return this.fill(TEXTS[key], values)
  }

  fill(text: Translated, values: Values): string {
    const own = text[LANGUAGES.indexOf(this.language)] ?? text[0]
    return own.replaceAll(/\{(\w+)(?:\|([^|]*)\|([^}]*))?\}/g, (_, name: string, one?: string, many?: string) => {
      const form = values[name] === 1 ? one : many
      return form ?? String(values[name])
    })
  }

  /** @param exact a number with a decimal point */
  number(exact: string): string {
    return this.language === 'en' ? exact : exact.replace('.', ',')
  }

  kWh(exact: string): string {
    return `${this.number(exact)} kWh`
  }

  /** Returns a date whose UTC fields show the local time. */
  localDate(timeMs: number): Date {
    return new Date(timeMs + this.zone.offsetAt(timeMs))
  }

  month(local: Date): string {
    return `${MONTHS[this.language][local.getUTCMonth()]} ${local.getUTCFullYear()}`
  }

  day(local: Date): string {
    return `${local.getUTCDate()}${this.language === 'de' ? '.' : ''} ${this.month(local)}`
  }

  /** Formats a time like `1 Mar 2026, 00:15`. Seconds are shown only if they are not zero. */
  moment(timeMs: number): string {
    const local = this.localDate(timeMs)
    if (Number.isNaN(local.getTime())) return `${timeMs} ms`
    const clock = local.toISOString().slice(-13, -1)
    return `${this.day(local)}, ${this.number(clock.replace(/(?::00)?\.000$/, ''))}`
  }
}

/** An English `Wording` in UTC, for texts that contain no times. */
export const ENGLISH = new Wording('en', { name: 'UTC', offsetAt: () => 0 })
