import { fromHex } from '../../../base/bytes.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { type CurveKey, publicKeyOf } from '../../../metrology/formats/frozen/public-key.ts'
import {
  type InstrumentKey,
  type InstrumentRecord,
  isOver,
  KEY_USAGES,
  type KeyPossession,
  type KeyUsage,
  standingOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { MethodContext, TaskContext } from '../../engine/contract.ts'
import { KEYS_MAX } from '../arguments.ts'
import { keyOwners } from '../records.ts'
import { examineKey } from '../tasks.ts'

/** Admits a new key, for all methods that add one. */

export const NEW_KEY_REFUSALS = ['pki/bad-key', 'pki/bad-possession', 'pki/bad-validity', 'pki/key-in-use'] as const

interface AdmittedKey {
  readonly parsed: CurveKey
  readonly possession: KeyPossession
}

/**
 * Parses and validates the new key in the call's arguments.
 * @param serial the instrument's serial number. A record that contains serial numbers proves possession only if this is
 * one of them
 */
export function admitKey(
  ctx: TaskContext<(typeof NEW_KEY_REFUSALS)[number]>,
  instrument: string,
  validUntilMs: TimeMs | null,
  serial: string | null,
): AdmittedKey {
  const examined = ctx.run(examineKey, { organization: ctx.caller.organization, serial })
  if (isProblem(examined)) return ctx.refuse('pki/bad-key', examined.problem)
  const { parsed, shown } = examined
  if (validUntilMs !== null && validUntilMs <= ctx.timeMs) {
    return ctx.refuse('pki/bad-validity', `the block time is ${ctx.timeMs}`)
  }
  keyOwners.needFree(ctx, [parsed.curve, parsed.compressed], 'pki/key-in-use')
  if (isProblem(shown)) return ctx.refuse('pki/bad-possession', shown.problem)
  // Reserve the key before its activation only if it comes with a proof of possession, because that proof names the
  // caller. A signed record is not enough, because anyone who has seen one can submit it.
  if (shown.possession === 'proof') reserveKey(ctx, instrument, parsed)
  return { parsed, possession: shown.possession }
}

/** Adds a key to the key index, so that no other instrument can use it. */
function reserveKey(ctx: MethodContext<'pki/key-in-use'>, instrument: string, { curve, compressed }: CurveKey): void {
  keyOwners.needFree(ctx, [curve, compressed], 'pki/key-in-use')
  keyOwners.set(ctx.state, [curve, compressed], instrument)
}

/** Reserves a key on activation, unless a proof of possession has already reserved it. */
export function reserveActive(ctx: MethodContext<'pki/key-in-use'>, instrument: string, key: InstrumentKey): void {
  if (key.possession === 'proof') return
  const parsed = publicKeyOf(key.curve, fromHex(key.key) ?? new Uint8Array())
  if (!isProblem(parsed)) reserveKey(ctx, instrument, parsed)
}

interface KeyTerms {
  readonly possession: KeyPossession
  readonly usages: readonly KeyUsage[]
  readonly validUntilMs: TimeMs | null
  readonly replaces: number | null
}

export const keyRecord = (number: number, { algorithm, curve, key }: CurveKey, terms: KeyTerms): InstrumentKey => ({
  number,
  algorithm,
  curve,
  key,
  ...terms,
})

/**
 * Returns a copy of the record with a key added, and that key. Refuses the call if the instrument has too many keys.
 */
export function withKey(
  ctx: MethodContext<'pki/too-many-keys'>,
  record: InstrumentRecord,
  added: CurveKey,
  terms: KeyTerms,
): { readonly record: InstrumentRecord; readonly key: InstrumentKey } {
  const number = record.keys.length + 1
  if (number > KEYS_MAX)
    return ctx.refuse('pki/too-many-keys', `${record.instrument} already has ${record.keys.length} keys`)
  const key = keyRecord(number, added, terms)
  return { record: { ...record, keys: [...record.keys, key] }, key }
}

/**
 * Refuses the call if one of these usages belongs to a key that is not revoked, retired or expired.
 * @param except the key that is being replaced, which is ignored
 */
export function demandFreeUsages(
  ctx: MethodContext<'pki/usage-taken'>,
  record: InstrumentRecord,
  usages: readonly KeyUsage[],
  except?: number,
): void {
  for (const { number, usages: taken } of record.keys) {
    const isAlive =
      number !== except && !isOver(standingOf(record, number)) && statusAt(record, number, ctx.timeMs) !== 'expired'
    const usage = isAlive ? usages.find((it) => taken.includes(it)) : undefined
    if (usage !== undefined)
      ctx.refuse('pki/usage-taken', `key ${number} of ${record.instrument} already has the usage ${usage}`)
  }
}

/** Removes duplicate usages and sorts them. By default, a key is for measuring. */
export const usagesOf = (given: readonly KeyUsage[] = ['measure']): readonly KeyUsage[] =>
  KEY_USAGES.filter((usage) => given.includes(usage))
