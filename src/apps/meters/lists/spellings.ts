/** Finds the instrument types that a list spells in several ways. The ledger keeps them apart, as do its licences. */

/** Number of types that are compared. */
const TYPES_MAX = 1_024

const essenceOf = (type: string): string => type.normalize('NFKC').toLowerCase().replace(/\.$/, '').replaceAll(' ', '')

export class Spellings {
  readonly #types = new Set<string>()

  /** @param args the arguments of any row */
  add({ type, kinds = [] }: { readonly type?: string; readonly kinds?: readonly string[] }): void {
    if (this.#types.size >= TYPES_MAX) return
    if (type !== undefined) this.#types.add(type)
    for (const kind of kinds) this.#types.add(kind)
  }

  /** Groups of types that differ only in case, spaces, width or a final period. */
  get similar(): readonly (readonly string[])[] {
    return [...Map.groupBy(this.#types, essenceOf).values()].filter(({ length }) => length > 1)
  }
}
