import { DAY_MS } from '../../../base/units.ts'
import type { Health } from '../health.ts'
import type { Sharing } from '../store/counts.ts'

/** Retention applies to the whole archive. If its gateways have different `--keep` values, the longest one wins. */

/** Returns the longest retention time, where 0 means forever. */
const longest = (values: readonly number[]): number => (values.includes(0) ? 0 : Math.max(...values))

/** Returns the age at which the leader deletes records, in ms. 0 means never. */
export function keepOfArchive(ownMs: number, { keeps = {}, disputedKeep }: Sharing): number {
  return longest([ownMs, ...Object.values(keeps), disputedKeep?.keepMs ?? ownMs])
}

/**
 * Stores a member's `--keep`. If the members' values differ, it also records the longest value, and the largest number
 * of gateways that ran while they differed. The longest value stays in effect until at least that many gateways are
 * running and all agree. Without this rule, a shorter retention time would apply whenever the gateway with the longest
 * one is down.
 * @param running the members known to be running. A crashed member stays listed for a while, but its value does not
 * count as a disagreement
 */
export function noteKeep(sharing: Sharing, member: string, ownMs: number, running: readonly string[]): void {
  const listed = Object.entries({ ...sharing.keeps, [member]: ownMs }).filter(([id]) => id in sharing.members)
  sharing.keeps = Object.fromEntries(listed)
  const values = listed.filter(([id]) => id === member || running.includes(id)).map(([, keepMs]) => keepMs)
  const { keepMs = ownMs, members = 0 } = sharing.disputedKeep ?? {}
  if (values.some((it) => it !== ownMs)) {
    sharing.disputedKeep = { keepMs: longest([keepMs, ...values]), members: Math.max(members, values.length) }
  } else if (values.length >= members) delete sharing.disputedKeep
}

export function warnOfKeep({ disputedKeep }: Sharing, health: Health): void {
  if (disputedKeep === undefined) {
    health.withdraw('keep-differs')
    return
  }
  const { keepMs, members } = disputedKeep
  const kept = keepMs === 0 ? 'for ever' : `for ${Number((keepMs / DAY_MS).toFixed(2))} days`
  health.warn(
    'keep-differs',
    `gateways of this archive have run with different --keep values, so records stay ${kept} until ${members} run with the same value`,
  )
}
