/**
 * Returns the consensus keys that a replica keeps, oldest first (rule V3).
 *
 * It erases the keys that are older than the first of `inViews` that it holds. Newer keys stay even if nothing names
 * them, because a replica that lost its ledger does not yet know the views that use them. An older key stays if it is
 * yet to be used: a key for a rotation is created before its proposal opens, so the key that the replica then announces
 * is newer, but may be used first. Such a key is moved up, so that its own view erases the current key.
 * @param held the keys in the key ring, oldest first
 * @param inViews the replica's keys in the current view and the scheduled ones, in that order
 * @param proposed the keys that open proposals would give to a replica
 */
export function retainedKeys<Key extends { readonly publicKey: string }>(
  held: readonly Key[],
  inViews: readonly string[],
  proposed: readonly string[],
): readonly Key[] {
  const [first] = inViews.flatMap((named) => held.filter(({ publicKey }) => publicKey === named))
  if (first === undefined) return held
  const at = held.indexOf(first)
  const isAwaited = ({ publicKey }: Key): boolean => inViews.includes(publicKey) || proposed.includes(publicKey)
  return [first, ...held.slice(0, at).filter(isAwaited), ...held.slice(at + 1)]
}
