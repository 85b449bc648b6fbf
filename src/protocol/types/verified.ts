declare const verified: unique symbol

/**
 * A value whose size and signatures, nested ones included, this replica has verified. Only the ingress creates such
 * values, which the import check enforces.
 */
export type Verified<T> = T & { readonly [verified]: true }

export function markVerified<T>(value: T): Verified<T> {
  return value as Verified<T>
}
