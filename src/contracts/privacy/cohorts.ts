import {
  CIPHERTEXT_DIGITS,
  ciphertextProblem,
  fromDigits,
  toDigits,
  verifyOpening,
} from '../../base/crypto/paillier.ts'
import { parseUnit, UNIT_LENGTH_MAX } from '../../metrology/formats/frozen/units.ts'
import { Name } from '../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { object, Type } from '../engine/type.ts'
import { SIGNATURE_COST } from '../pki/model.ts'
import { ModuloN, ModuloNSquared } from './keys.ts'
import { demandSigned, Meter, MeterSignature } from './meters.ts'
import { type CohortRecord, cohorts, contributions, paillierKeys } from './records.ts'
import { CHECK_COST, type Settings, spendCheck } from './settings.ts'

/**
 * Largest `minimum` number of contributions that a cohort can require.
 * @limit contributions. Beyond the limit: `runtime/invalid-arguments`
 */
export const COHORT_SIZE_MAX = 1_000_000
/**
 * Largest `valueMax` that a cohort can declare for a single contribution.
 * @limit in the unit of the cohort. Beyond the limit: `runtime/invalid-arguments`
 */
export const VALUE_MAX = 1_000_000_000_000

export const Cohort = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*$' })

export const createCohort = defineMethod({
  summary: 'Creates a cohort: a sum with its key, minimum number of contributions, and unit.',
  args: object({
    cohort: Cohort,
    key: Name,
    minimum: Type.Integer({ minimum: 1, maximum: COHORT_SIZE_MAX }),
    valueMax: Type.Integer({ minimum: 1, maximum: VALUE_MAX }),
    unit: Type.String({ minLength: 1, maxLength: UNIT_LENGTH_MAX }),
  }),
  roles: 'any',
  signed: true,
  events: ['privacy/cohort-created'],
  refusals: [
    'privacy/unknown-key',
    'privacy/not-owner',
    'privacy/cohort-exists',
    'privacy/minimum-too-small',
    'privacy/bad-unit',
  ],
  handler(ctx, { cohort, key, minimum, valueMax, unit: text }) {
    const { organization } = ctx.caller
    const owned = paillierKeys.need(ctx, key, 'privacy/unknown-key')
    if (owned.organization !== organization) {
      return ctx.refuse('privacy/not-owner', `${owned.organization} owns the key ${key}`)
    }
    cohorts.needFree(ctx, cohort, 'privacy/cohort-exists')
    const { cohortSizeMin } = ctx.settings<Settings>()
    if (minimum < cohortSizeMin) {
      return ctx.refuse('privacy/minimum-too-small', `the minimum in the settings is ${cohortSizeMin}`)
    }
    const unit = parseUnit(text)
    if ('problem' in unit) return ctx.refuse('privacy/bad-unit', unit.problem)
    const record: CohortRecord = {
      cohort,
      key,
      organization,
      minimum,
      valueMax,
      unit: unit.canonical,
      created: { height: ctx.height, timeMs: ctx.timeMs },
      contributions: 0,
      product: toDigits(1n, CIPHERTEXT_DIGITS),
      closed: null,
      opened: null,
    }
    cohorts.set(ctx.state, cohort, record)
    ctx.emit('privacy/cohort-created', { cohort, key, organization, minimum, valueMax, unit: record.unit })
    return { cohort, minimum, unit: record.unit }
  },
})

export const contribute = defineMethod({
  summary: 'Adds an encrypted value signed by the meter.',
  args: object({ cohort: Cohort, meter: Meter, ciphertext: ModuloNSquared, signature: MeterSignature }),
  roles: 'any',
  cost: SIGNATURE_COST,
  events: ['privacy/contributed'],
  refusals: [
    'privacy/unknown-cohort',
    'privacy/cohort-closed',
    'privacy/duplicate',
    'privacy/unknown-meter',
    'privacy/meter-not-entitled',
    'privacy/bad-signature',
    'privacy/ciphertext-out-of-range',
    'privacy/ciphertext-not-a-unit',
  ],
  handler(ctx, { cohort, meter, ciphertext, signature }) {
    const record = cohorts.need(ctx, cohort, 'privacy/unknown-cohort')
    if (record.closed !== null)
      return ctx.refuse('privacy/cohort-closed', `the cohort was closed at height ${record.closed.height}`)
    contributions.needFree(ctx, [cohort, meter], 'privacy/duplicate')
    demandSigned(ctx, cohort, meter, ciphertext, signature)
    const n = modulusOf(ctx, record)
    const c = fromDigits(ciphertext)
    const problem = ciphertextProblem(n, c)
    if (problem === 'out-of-range') return ctx.refuse('privacy/ciphertext-out-of-range', `the meter is ${meter}`)
    if (problem === 'not-a-unit') return ctx.refuse('privacy/ciphertext-not-a-unit', `the meter is ${meter}`)
    const product = toDigits((fromDigits(record.product) * c) % (n * n), CIPHERTEXT_DIGITS)
    const count = record.contributions + 1
    const ciphertextHash = hashText(ctx.crypto, ciphertext)
    const now = { height: ctx.height, timeMs: ctx.timeMs }
    cohorts.set(ctx.state, cohort, { ...record, contributions: count, product })
    contributions.set(ctx.state, [cohort, meter], { ciphertextHash, ...now })
    ctx.emit('privacy/contributed', { cohort, meter, ciphertextHash, contributions: count })
    return { cohort, contributions: count, entry: ctx.transaction }
  },
})

function modulusOf(ctx: MethodContext, { key }: CohortRecord): bigint {
  return fromDigits(paillierKeys.get(ctx.state, key)?.n ?? '0')
}

/** Returns a cohort, or refuses if it does not exist or the caller does not own its key. */
function ownCohort(ctx: MethodContext<'privacy/unknown-cohort' | 'privacy/not-owner'>, cohort: string): CohortRecord {
  const record = cohorts.need(ctx, cohort, 'privacy/unknown-cohort')
  if (record.organization !== ctx.caller.organization) {
    return ctx.refuse('privacy/not-owner', `${record.organization} owns the cohort ${cohort}`)
  }
  return record
}

export const closeCohort = defineMethod({
  summary: 'Closes a cohort with enough contributions. The product of its ciphertexts is final.',
  args: object({ cohort: Cohort }),
  roles: 'any',
  signed: true,
  events: ['privacy/cohort-closed'],
  refusals: ['privacy/unknown-cohort', 'privacy/not-owner', 'privacy/cohort-closed', 'privacy/cohort-too-small'],
  handler(ctx, { cohort }) {
    const record = ownCohort(ctx, cohort)
    if (record.closed !== null)
      return ctx.refuse('privacy/cohort-closed', `the cohort was closed at height ${record.closed.height}`)
    const { contributions, minimum, product } = record
    if (contributions < minimum) {
      return ctx.refuse('privacy/cohort-too-small', `it has ${contributions} contributions and requires ${minimum}`)
    }
    cohorts.set(ctx.state, cohort, { ...record, closed: { height: ctx.height, timeMs: ctx.timeMs } })
    ctx.emit('privacy/cohort-closed', { cohort, contributions, productHash: hashText(ctx.crypto, product) })
    return { cohort, contributions, product }
  },
})

export const openCohort = defineMethod({
  summary: 'Publishes the sum of a closed cohort with the randomness that proves it.',
  args: object({
    cohort: Cohort,
    sum: Type.String({ minLength: 1, maxLength: 24, pattern: '^(0|[1-9][0-9]*)$' }),
    randomness: ModuloN,
  }),
  roles: 'any',
  signed: true,
  cost: CHECK_COST,
  events: ['privacy/opened', 'privacy/opening-rejected'],
  refusals: [
    'privacy/unknown-cohort',
    'privacy/not-owner',
    'privacy/cohort-not-closed',
    'privacy/cohort-opened',
    'privacy/implausible-sum',
    'privacy/busy',
  ],
  handler(ctx, { cohort, sum, randomness }) {
    const record = ownCohort(ctx, cohort)
    if (record.closed === null) return ctx.refuse('privacy/cohort-not-closed', `the cohort ${cohort} is not closed`)
    if (record.opened !== null) return ctx.refuse('privacy/cohort-opened', `its sum is ${record.opened.sum}`)
    const { contributions, valueMax, unit } = record
    const most = BigInt(contributions) * BigInt(valueMax)
    if (BigInt(sum) > most)
      return ctx.refuse('privacy/implausible-sum', `${contributions} contributions add up to ${most} at most`)
    spendCheck(ctx)
    const holds = verifyOpening(modulusOf(ctx, record), fromDigits(record.product), BigInt(sum), fromDigits(randomness))
    const facts = { cohort, sum, unit, contributions }
    if (!holds) {
      ctx.emit('privacy/opening-rejected', facts)
      return { outcome: 'rejected' as const, ...facts }
    }
    const opened = { sum, randomness, height: ctx.height, timeMs: ctx.timeMs }
    cohorts.set(ctx.state, cohort, { ...record, opened })
    ctx.emit('privacy/opened', facts)
    return { outcome: 'opened' as const, ...facts, producer: ctx.producer() }
  },
})
