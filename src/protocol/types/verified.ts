declare const verified: unique symbol

/**
 * A value whose size and signatures, nested ones included, this replica has verified. Only replica/peering/ingress.ts
 * creates such values. The project's import rules enforce that.
 */
export type Verified<T> = T & { readonly [verified]: true }

export function markVerified<T>(value: T): Verified<T> {
  return value as Verified<T>
}
