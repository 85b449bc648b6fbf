/** Who led and signed blocks. Regencies count from 1 again in each view, and each view has its own members. */

/** The replica ids of each view's members, in leader rotation order. */
export type Views = readonly (readonly number[] | undefined)[]

interface SignedBlock {
  readonly view: number
  readonly regency: number
  readonly signers: readonly number[]
}

/** Returns the leader of a block, or `undefined` if its view is not loaded yet. */
export function leaderOf({ view, regency }: SignedBlock, views: Views): number | undefined {
  const members = views[view]
  return members?.[regency % members.length]
}

/**
 * Returns the fraction of blocks that a replica signed, from 0 to 1. Only blocks from views that it belonged to count.
 * @returns `undefined` if there are none
 */
export function shareOf(replica: number, blocks: readonly SignedBlock[], views: Views): number | undefined {
  const own = blocks.filter(({ view }) => views[view]?.includes(replica))
  const signed = own.filter(({ signers }) => signers.includes(replica))
  return own.length === 0 ? undefined : signed.length / own.length
}
