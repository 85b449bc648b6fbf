import type { Field } from './fields.ts'

/** Tracks which of a command's options a list's rows use, because an option without effect is usually a mistake. */

/** The options that change how rows are read, apart from those that fill a field's empty cells. */
const SETTINGS = {
  zone: '--zone',
  dates: '--dates',
  verbatim: '--verbatim',
  deadlineIn: '--deadline-in',
  toYearEnd: '--to-year-end',
  issuer: '--issuer',
  registrar: '--registrar',
  withKeys: '--with-keys',
  region: '--region',
  correctSerials: '--correct-serials',
  restore: '--restore',
} as const

export type Setting = keyof typeof SETTINGS

const flagOf = (field: string, value: string): string =>
  field === 'result' ? `--${value}` : field === 'key-number' ? '--number' : `--${field}`

export class OptionUse {
  /** The flag of each option that no row has used so far. */
  readonly #unused = new Map<string, string>()

  /** @param defaults the values that options give to empty cells */
  constructor(defaults: Partial<Record<Field, string | undefined>>, settings: Partial<Record<Setting, unknown>>) {
    for (const [field, value] of Object.entries(defaults))
      if (value !== undefined) this.#unused.set(field, flagOf(field, value))
    for (const [name, flag] of Object.entries(SETTINGS))
      if (settings[name as Setting] !== undefined) this.#unused.set(name, flag)
  }

  add(option: Field | Setting): void {
    this.#unused.delete(option)
  }

  get unused(): readonly string[] {
    return [...this.#unused.values()]
  }
}
