import { fromHex } from '../../base/bytes.js'
import { readAnyRecord } from '../../domain/pki/any-record.js'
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
} from '../../domain/pki/key-status.js'
import { type BareRecord, checkRecord, checkText } from '../../domain/pki/signed-record.js'
import { possessionStatement } from '../../domain/pki/statements.js'
import { isProblem } from '../../formats/problem.js'
import { type CurveKey, type KeyCurve, parsePublicKey, publicKeyOf } from '../../formats/public-key.js'
import type { TimeMs } from '../../types/index.js'
import type { MethodContext } from '../engine/contract.js'
import { KEYS_MAX } from './arguments.js'
import { instruments, keyOwners } from './records.js'

/**
 * Operations on the record of an instrument that several methods share. A method must list the refusals of the
 * operations that it uses.
 */

/**
 * Events of one instrument. Each has up to about 400 characters, and all must fit into one value of the state.
 * @limit events: `pki/history-full`
 */
export const HISTORY_MAX = 120
/**
 * Last events of an instrument, which are reserved for revocations.
 * @limit events: `pki/history-full`
 */
export const REVOCATIONS_RESERVE_MAX = 32

type Context<R extends string> = Pick<MethodContext<R>, 'state' | 'refuse' | 'height' | 'timeMs' | 'caller' | 'crypto'>

export function loadInstrument(ctx: Context<'pki/unknown-instrument'>, instrument: string): InstrumentRecord {
  return instruments.need(ctx, instrument, 'pki/unknown-instrument')
}

/** @param number the default key if absent */
export function loadKey(
  ctx: Context<'pki/unknown-key'>,
  record: InstrumentRecord,
  number: number = defaultKey(record),
): InstrumentKey {
  const key = keyOf(record, number)
  return key ?? ctx.refuse('pki/unknown-key', `${record.instrument} has ${record.keys.length} keys`)
}

/** Creates an event by the caller at the time of the block. */
export function entryOf(
  ctx: Context<never>,
  event: PkiEvent,
  key: number | null,
  { sinceMs = ctx.timeMs, reason = '' }: { readonly sinceMs?: TimeMs | undefined; readonly reason?: string } = {},
): HistoryEntry {
  return { event, key, by: ctx.caller.organization, height: ctx.height, timeMs: ctx.timeMs, sinceMs, reason }
}

/** Appends events to the record and writes it. */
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

/** Returns the time of an event, which cannot be in the future. */
export function pastTime(ctx: Context<'pki/invalid-since-in-future'>, sinceMs: TimeMs | undefined): TimeMs {
  if (sinceMs === undefined || sinceMs <= ctx.timeMs) return sinceMs ?? ctx.timeMs
  return ctx.refuse('pki/invalid-since-in-future', `the block time is ${ctx.timeMs}`)
}

/** Refusal for each status of a key that may not sign. */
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

/** @param timeMs time at which the key must have been active, according to current knowledge */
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

export interface NewKey {
  readonly pem?: string | undefined
  readonly publicKey?: string | undefined
  readonly curve?: KeyCurve | undefined
  readonly possession?: string | undefined
  readonly record?: BareRecord | undefined
  readonly validUntilMs?: TimeMs | undefined
}

export const NEW_KEY_REFUSALS = ['pki/bad-key', 'pki/bad-possession', 'pki/bad-validity', 'pki/key-in-use'] as const
type Admitting = Context<(typeof NEW_KEY_REFUSALS)[number]>

export interface AdmittedKey {
  readonly parsed: CurveKey
  readonly possession: KeyPossession
}

/**
 * Parses and checks a new key.
 * @param serial serial number that a record must contain to prove the possession
 */
export function admitKey(
  ctx: Admitting,
  instrument: string,
  { pem, publicKey, curve, validUntilMs, ...proof }: NewKey,
  serial: string | null = null,
): AdmittedKey {
  const text = pem ?? publicKey
  if (text === undefined || (pem !== undefined && publicKey !== undefined)) {
    return ctx.refuse('pki/bad-key', 'expected either pem or publicKey')
  }
  const parsed = parsePublicKey(text, curve)
  if (isProblem(parsed)) return ctx.refuse('pki/bad-key', parsed.problem)
  if (parsed.curve === 'rsa') return ctx.refuse('pki/bad-key', 'RSA keys cannot be registered')
  if (validUntilMs !== undefined && validUntilMs <= ctx.timeMs) {
    return ctx.refuse('pki/bad-validity', `the block time is ${ctx.timeMs}`)
  }
  keyOwners.needFree(ctx, [parsed.curve, parsed.compressed], 'pki/key-in-use')
  const possession = possessionOf(ctx, instrument, parsed, proof, serial)
  // Anyone can show a record of an instrument, so only a proof for the caller reserves the key before it is active.
  if (possession === 'proof') reserveKey(ctx, instrument, parsed)
  return { parsed, possession }
}

function possessionOf(
  ctx: Admitting,
  instrument: string,
  key: CurveKey,
  { possession, record }: Pick<NewKey, 'possession' | 'record'>,
  serial: string | null,
): KeyPossession {
  if (possession !== undefined) {
    const statement = possessionStatement(ctx.caller.organization, instrument, key.key)
    const verdict = checkText(ctx.crypto, key, statement, possession)
    if (verdict === 'good') return 'proof'
    return ctx.refuse('pki/bad-possession', `the signature over the possession text is ${verdict}`)
  }
  if (record === undefined) return 'none'
  // The arguments of each version limit the formats.
  const signed = readAnyRecord(key.curve, { ...record, instrument })
  if (isProblem(signed)) return ctx.refuse('pki/bad-possession', `the record is malformed: ${signed.problem}`)
  const verdict = checkRecord(ctx.crypto, key, signed)
  if (verdict !== 'good') return ctx.refuse('pki/bad-possession', `the signature of the record is ${verdict}`)
  const { serials = [] } = signed
  if (serial !== null && serials.length > 0 && !serials.includes(serial)) {
    return ctx.refuse('pki/bad-possession', `the record does not contain the serial number ${serial}`)
  }
  return 'record'
}

/** Adds a key to the index of keys. */
export function reserveKey(ctx: Context<'pki/key-in-use'>, instrument: string, { curve, compressed }: CurveKey): void {
  keyOwners.needFree(ctx, [curve, compressed], 'pki/key-in-use')
  keyOwners.set(ctx.state, [curve, compressed], instrument)
}

/** Adds a key to the index when it becomes active, unless it is there already. */
export function reserveActive(ctx: Context<'pki/key-in-use'>, instrument: string, key: InstrumentKey): void {
  const parsed = publicKeyOf(key.curve, fromHex(key.key) ?? new Uint8Array())
  if (key.possession !== 'proof' && !isProblem(parsed)) reserveKey(ctx, instrument, parsed)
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

/** Adds a key to the record. */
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

/** Refuses a usage that another key already has. @param except number of a key that is about to end */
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
