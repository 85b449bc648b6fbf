import { fromHex } from '../../../base/bytes.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { type CurveKey, publicKeyOf } from '../../../metrology/formats/frozen/public-key.ts'
import {
  defaultKey,
  type HistoryEntry,
  type InstrumentKey,
  type InstrumentRecord,
  isOver,
  type KeyPossession,
  type KeyStatus,
  type KeyUsage,
  keyOf,
  type PkiEvent,
  standingOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { MethodContext, TaskContext } from '../../engine/contract.ts'
import { KEYS_MAX } from '../arguments.ts'
import { instruments, keyOwners } from '../records.ts'
import { examineKey } from '../tasks.ts'

/**
 * Operations on an instrument's record that several methods share. A method must declare the refusals of the operations
 * that it uses.
 */

/**
 * Maximum number of events in an instrument's history.
 *
 * Each takes up to about 460 characters, and all must fit in one state value.
 * @limit events. Beyond the limit: `pki/history-full`
 */
export const HISTORY_MAX = 120
/**
 * Number of events at the end of an instrument's history that are reserved for revocations.
 * @limit events. Beyond the limit: `pki/history-full`
 */
export const REVOCATIONS_RESERVE_MAX = 32

type Context<R extends string> = Pick<MethodContext<R>, 'state' | 'refuse' | 'height' | 'timeMs' | 'caller' | 'crypto'>

export function loadInstrument(ctx: Context<'pki/unknown-instrument'>, instrument: string): InstrumentRecord {
  return instruments.need(ctx, instrument, 'pki/unknown-instrument')
}

/** Returns one of an instrument's keys, or refuses the call. @param number defaults to the instrument's default key */
export function loadKey(
  ctx: Context<'pki/unknown-key'>,
  record: InstrumentRecord,
  number: number = defaultKey(record),
): InstrumentKey {
  const key = keyOf(record, number)
  return key ?? ctx.refuse('pki/unknown-key', `${record.instrument} has ${record.keys.length} keys`)
}

/** Creates a history entry attributed to the caller and the current block. */
export function entryOf(
  ctx: Context<never>,
  event: PkiEvent,
  key: number | null,
  { sinceMs = ctx.timeMs, reason = '' }: { readonly sinceMs?: TimeMs | undefined; readonly reason?: string } = {},
): HistoryEntry {
  return { event, key, by: ctx.caller.organization, height: ctx.height, timeMs: ctx.timeMs, sinceMs, reason }
}

/** Appends entries to an instrument's history, and stores its record. */
export function store(
  ctx: Context<'pki/history-full'>,
  record: InstrumentRecord,
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  const history = [...record.history, ...entries]
  const revokes = entries.some(({ event }) => event === 'revoked')
  const room = revokes ? HISTORY_MAX : HISTORY_MAX - REVOCATIONS_RESERVE_MAX
  if (history.length > room) {
    return ctx.refuse('pki/history-full', `${record.instrument} already has ${record.history.length} events`)
  }
  const after = { ...record, history }
  instruments.set(ctx.state, record.instrument, after)
  return after
}

export type Store = typeof store

/** Returns `sinceMs`, which defaults to the block time. Refuses a time in the future. */
export function pastTime(ctx: Context<'pki/invalid-since-in-future'>, sinceMs: TimeMs | undefined): TimeMs {
  if (sinceMs === undefined || sinceMs <= ctx.timeMs) return sinceMs ?? ctx.timeMs
  return ctx.refuse('pki/invalid-since-in-future', `the block time is ${ctx.timeMs}`)
}

/** The refusal code for each status in which a key may not sign. */
const CODE_OF_STATUS = {
  unknown: 'pki/not-endorsed',
  proposed: 'pki/not-endorsed',
  suspended: 'pki/suspended',
  'seal-broken': 'pki/seal-broken',
  expired: 'pki/expired',
  retired: 'pki/retired',
  revoked: 'pki/revoked',
} as const satisfies Record<Exclude<KeyStatus, 'active'>, string>

export const NOT_ACTIVE = [
  'pki/not-endorsed',
  'pki/suspended',
  'pki/seal-broken',
  'pki/expired',
  'pki/retired',
  'pki/revoked',
] as const

/** Refuses the call unless the key was active at `timeMs`, according to the history as it is known now. */
export function demandActive(
  ctx: Context<(typeof NOT_ACTIVE)[number]>,
  record: InstrumentRecord,
  key: number,
  timeMs: TimeMs,
): void {
  const status = statusAt(record, key, timeMs)
  if (status === 'active') return
  const what = `key ${key} of ${record.instrument}`
  ctx.refuse(CODE_OF_STATUS[status], `${what} had the status ${status} at ${timeMs}`)
}

export const isParty = ({ organization, operator }: InstrumentRecord, caller: string): boolean =>
  caller === organization || caller === operator

export const NEW_KEY_REFUSALS = ['pki/bad-key', 'pki/bad-possession', 'pki/bad-validity', 'pki/key-in-use'] as const
type Admitting = Context<(typeof NEW_KEY_REFUSALS)[number]> & Pick<TaskContext, 'run'>

export interface AdmittedKey {
  readonly parsed: CurveKey
  readonly possession: KeyPossession
}

/**
 * Parses and validates the new key in the call's arguments.
 * @param serial the instrument's serial number. A record that contains serial numbers proves possession only if this is
 * one of them
 */
export function admitKey(
  ctx: Admitting,
  instrument: string,
  { validUntilMs }: { readonly validUntilMs?: TimeMs | undefined },
  serial: string | null = null,
): AdmittedKey {
  const examined = ctx.run(examineKey, { organization: ctx.caller.organization, serial })
  if (isProblem(examined)) return ctx.refuse('pki/bad-key', examined.problem)
  const { parsed, shown } = examined
  if (validUntilMs !== undefined && validUntilMs <= ctx.timeMs) {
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
export function reserveKey(ctx: Context<'pki/key-in-use'>, instrument: string, { curve, compressed }: CurveKey): void {
  keyOwners.needFree(ctx, [curve, compressed], 'pki/key-in-use')
  keyOwners.set(ctx.state, [curve, compressed], instrument)
}

/** Reserves a key on activation, unless a proof of possession has already reserved it. */
export function reserveActive(ctx: Context<'pki/key-in-use'>, instrument: string, key: InstrumentKey): void {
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
  ctx: Context<'pki/too-many-keys'>,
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
  ctx: Context<'pki/usage-taken'>,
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

/** Removes duplicate usages and sorts them. */
export const distinct = (usages: readonly KeyUsage[], order: readonly KeyUsage[]): readonly KeyUsage[] =>
  order.filter((usage) => usages.includes(usage))
