/** Something that a search found, with the address of its page. */
export interface Match {
  readonly href: string
  readonly label: string
  readonly detail?: string
  /** Whether the text is its whole id or name, and not only a part. */
  readonly isExact: boolean
}

export interface Findings {
  readonly matches: readonly Match[]
  /** Sentences that say what was not searched or not loaded. */
  readonly gaps?: readonly string[]
}

/** People type neither case, accents nor spaces reliably. */
const folded = (text: string): string =>
  text.normalize('NFKD').replaceAll(/\p{M}/gu, '').toLowerCase().replaceAll(/\s+/g, ' ').trim()

type Field = string | null | undefined

export const isSame = (text: string, ...fields: readonly Field[]): boolean =>
  fields.some((field) => field && folded(field) === folded(text))

/** Returns whether each word of the text is a part of one of the fields. */
export function hasWords(text: string, ...fields: readonly Field[]): boolean {
  const all = folded(fields.join(' '))
  return folded(text)
    .split(' ')
    .every((word) => all.includes(word))
}
