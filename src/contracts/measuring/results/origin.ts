import { assert } from '../../../base/assert.ts'
import { resultFindings } from '../../../metrology/rules/pki/findings/results.ts'
import { keyOf } from '../../../metrology/rules/pki/key-status.ts'
import { checkText } from '../../../metrology/rules/pki/signed-record.ts'
import type { SignedRawData } from '../../../metrology/rules/raw-data-statement.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { object, type Static } from '../../engine/type.ts'
import { Counter, measuringKey, Signature } from '../../pki/model.ts'
import { instrumentOf } from '../systems/operators.ts'
import type { SystemRecord } from '../systems/records.ts'
import type { Rules } from '../versions.ts'
import { placeCounter } from './counters.ts'
import type { Origin } from './records.ts'

export const Signed = object({ counter: Counter, signature: Signature })

export const SIGNATURE_REFUSALS = [
  'measuring/no-instrument',
  'measuring/key-not-valid',
  'measuring/bad-signature',
  'measuring/counter-used',
] as const

/** Returns the text that an instrument signs, which contains either the raw data or its hash. */
export type StatementOf = (about: Omit<SignedRawData, 'inputs'>) => string

/**
 * Returns the origin of raw data. If the system has an instrument, refuses data that the instrument did not sign, or
 * whose counter cannot be used.
 */
export function originOf(
  ctx: MethodContext,
  rules: Rules,
  { system, instrument }: SystemRecord,
  signed: Static<typeof Signed> | undefined,
  statementOf: StatementOf,
): Origin {
  if (instrument === undefined || !rules.checksOrigin) {
    if (signed !== undefined) return ctx.refuse('measuring/no-instrument', `${system} names no instrument`)
    return { origin: 'operator', signed: null }
  }
  if (signed === undefined) return ctx.refuse('measuring/unsigned', `${instrument} must sign the raw data of ${system}`)
  const found = measuringKey(ctx.other('pki'), instrument, ctx.timeMs)
  if (found?.status !== 'active')
    return ctx.refuse(
      'measuring/key-not-valid',
      `the measuring key of ${instrument} has the status ${found?.status ?? 'unknown'}`,
    )
  const { counter, signature } = signed
  const key = found.key.number
  const statement = statementOf({ network: ctx.network, instrument, system, counter })
  if (checkText(ctx.crypto, found.key, statement, signature) !== 'good')
    return ctx.refuse('measuring/bad-signature', `key ${key} of ${instrument} did not sign these raw data`)
  return {
    origin: 'instrument',
    signed: { instrument, key, counter, ...placeCounter(ctx, rules, instrument, counter) },
  }
}

/** Adds the findings about the instrument and its key to the origin of signed raw data. */
export function withQuality(ctx: MethodContext, system: SystemRecord, origin: Origin): Origin {
  if (origin.signed === null) return origin
  const instrument = instrumentOf(ctx.other('pki'), system)
  const key = instrument && keyOf(instrument, origin.signed.key)
  assert(instrument !== undefined && key !== undefined, 'the key that signed belongs to the instrument')
  return { ...origin, quality: { findings: resultFindings(instrument, key, ctx.timeMs) } }
}
