import { checkText } from '../../../metrology/rules/pki/signed-record.ts'
import { rawDataStatement, type SignedRawData } from '../../../metrology/rules/raw-data-statement.ts'
import { codeText } from '../../code/store.ts'
import type { Call } from '../../engine/call.ts'
import { defineMethod, type MethodContext, type TaskContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { Counter, Instrument, instruments, isParty, measuringKey, SIGNATURE_COST, Signature } from '../../pki/model.ts'
import { type Evaluated, evaluateMeasurement, evaluating } from '../algorithms/evaluation.ts'
import { evaluateCode, parseObject } from '../algorithms/run-code.ts'
import { isCode, type SoftwareRecord, type SystemRecord } from '../records.ts'
import { Inputs } from '../schemas.ts'
import { Version } from '../software/propose.ts'
import * as before from '../systems/register.ts'
import { canRun } from '../v1-1/software.ts'
import type { Origin } from './records.ts'

/**
 * Maximum length of the raw data for a custom algorithm, as JSON.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const INPUTS_LENGTH_MAX = 40_000
/** The cost of `measureCode`, which covers the algorithm's fuel and one signature check. */
const CODE_COST = 1_000

/**
 * The highest counter that produced a result, by instrument. It is not tracked per system or key, so switching to
 * another system or key does not allow a counter to be reused.
 */
export const lastCounters = table<number>('counters')

/** Decides which of an instrument's counters can still produce a result. */
export interface CounterRules {
  /**
   * Refuses the call if the counter cannot be used. Otherwise returns how many counter values it skips (`gap`), and
   * whether an earlier result skipped this one (`fillsGap`).
   */
  place(ctx: MethodContext, instrument: string, counter: number): { readonly gap: number; readonly fillsGap?: boolean }
  use(ctx: MethodContext, instrument: string, counter: number): void
}

const RISING_COUNTERS: CounterRules = {
  place(ctx, instrument, counter) {
    const last = lastCounters.get(ctx.state, instrument) ?? counter - 1
    if (counter <= last)
      return ctx.refuse('measuring/counter-used', `${instrument} has a result with the counter ${last}`)
    return { gap: counter - last - 1 }
  },
  use: (ctx, instrument, counter) => lastCounters.set(ctx.state, instrument, counter),
}

export const register = defineMethod({
  summary:
    'Registers a measuring system with its software, its operator, and the instrument that must sign its raw data.',
  args: object({ ...before.REGISTRATION, instrument: Type.Optional(Instrument) }),
  roles: before.register.roles,
  signed: true,
  events: ['measuring/registered'],
  refusals: [...before.REGISTER_REFUSALS, 'measuring/unknown-instrument', 'measuring/foreign-instrument'],
  handler(ctx, { instrument, ...args }) {
    const named: Pick<SystemRecord, 'instrument'> = instrument === undefined ? {} : { instrument }
    if (instrument !== undefined) {
      const record = instruments.get(ctx.other('pki'), instrument)
      if (record === undefined) return ctx.refuse('measuring/unknown-instrument', `${instrument} is not registered`)
      if (!isParty(record, ctx.caller.organization))
        return ctx.refuse(
          'measuring/foreign-instrument',
          `${record.organization} made it and ${record.operator} operates it`,
        )
    }
    return { ...before.addSystem(ctx, args, named) }
  },
})

export const Signed = object({ counter: Counter, signature: Signature })
const MEASUREMENT = { system: before.System, version: Version }
const EVENTS = ['measuring/measured', 'measuring/version-refused'] as const
const REFUSALS = [...before.MEASURE_REFUSALS, 'measuring/other-method'] as const
const SIGNATURE_REFUSALS = [
  'measuring/no-instrument',
  'measuring/key-not-valid',
  'measuring/bad-signature',
  'measuring/counter-used',
] as const

interface Measurement {
  readonly system: string
  readonly version: string
  readonly inputs: object
  readonly signed?: Static<typeof Signed>
}

export type StatementOf = (about: Omit<SignedRawData, 'inputs'>) => string

/**
 * Returns the origin of raw data. If the system has an instrument, refuses data that the instrument did not sign, or
 * whose counter cannot be used.
 */
export function originOf(
  ctx: MethodContext,
  { system, instrument }: SystemRecord,
  signed: Measurement['signed'],
  statementOf: StatementOf,
  counters = RISING_COUNTERS,
): Origin {
  if (instrument === undefined) {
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
  return { origin: 'instrument', signed: { instrument, key, counter, ...counters.place(ctx, instrument, counter) } }
}

/**
 * Marks the counter as used. Call this only if the measurement produced a result, so that raw data from an attempt with
 * a disallowed version can be submitted again.
 */
export function useCounter(ctx: MethodContext, { signed }: Origin, counters = RISING_COUNTERS): void {
  if (signed !== null) counters.use(ctx, signed.instrument, signed.counter)
}

/** The rules for a measurement that differ between versions of the contract. */
export interface MeasurementRules {
  readonly counters: CounterRules
  /** Runs additional checks after the signature is verified, and returns the origin to record. */
  examine?(ctx: MethodContext, system: SystemRecord, version: string, origin: Origin): Origin
}

const FIRST_RULES: MeasurementRules = { counters: RISING_COUNTERS }

/**
 * Checks the origin of the raw data, and then computes and logs the result. Every measuring method of this version
 * calls this function, so none can bypass the check of the instrument's signature.
 */
function measureWith(
  ctx: MethodContext,
  args: Measurement,
  { counters, examine }: MeasurementRules,
  compute: (used: SoftwareRecord) => Evaluated,
) {
  const record = before.operatedSystem(ctx, args.system)
  const statementOf: StatementOf = (about) => rawDataStatement({ ...about, inputs: args.inputs })
  const stated = originOf(ctx, record, args.signed, statementOf, counters)
  const origin = examine?.(ctx, record, args.version, stated) ?? stated
  const result = before.logMeasurement(
    ctx,
    record,
    args,
    { canRun: (used) => canRun(ctx.state, used), compute },
    origin,
  )
  if (result.outcome === 'measured') useCounter(ctx, origin, counters)
  return { ...result }
}

export function measureShipped(ctx: TaskContext, args: Measurement, rules = FIRST_RULES) {
  return measureWith(ctx, args, rules, (used) => {
    if (isCode(used)) return ctx.refuse('measuring/other-method', `${used.version} is code, so it needs measureCode`)
    return ctx.run(evaluateMeasurement, evaluating(used))
  })
}

export function measureWithCode(
  ctx: MethodContext,
  args: Omit<Measurement, 'inputs'> & { readonly inputs: string },
  rules = FIRST_RULES,
) {
  const inputs = parseObject(args.inputs, 'the raw data')
  if ('problem' in inputs) return ctx.refuse('measuring/bad-input', inputs.problem)
  return measureWith(ctx, { ...args, inputs: inputs.value }, rules, (used) => {
    if (!isCode(used))
      return ctx.refuse('measuring/other-method', `${used.version} is no code, so it needs measure or measureSigned`)
    const text = (): string => codeText(ctx.state, used.codeHash) as string
    return evaluateCode(ctx.crypto, used, inputs.value, text, (fuel) => (ctx as unknown as Call).noteFuel(fuel))
  })
}

export const measure = defineMethod({
  summary: before.measure.summary,
  args: before.measure.args,
  roles: 'any',
  ahead: before.aheadOfMeasure,
  events: EVENTS,
  refusals: [...REFUSALS, 'measuring/unsigned'],
  handler: (ctx, args) => measureShipped(ctx, args),
})

export const measureSigned = defineMethod({
  summary: "Computes a result with a built-in algorithm, from raw data signed by the system's instrument.",
  args: object({ ...MEASUREMENT, inputs: Inputs, signed: Signed }),
  roles: 'any',
  cost: SIGNATURE_COST + 1,
  ahead: before.aheadOfMeasure,
  events: EVENTS,
  refusals: [...REFUSALS, ...SIGNATURE_REFUSALS],
  handler: (ctx, args) => measureShipped(ctx, args),
})

export const measureCode = defineMethod({
  summary: 'Computes a result with a custom algorithm. The raw data is a JSON object, encoded as a string.',
  args: object({
    ...MEASUREMENT,
    inputs: Type.String({ maxLength: INPUTS_LENGTH_MAX }),
    signed: Type.Optional(Signed),
  }),
  roles: 'any',
  cost: CODE_COST,
  runsCode: true,
  events: EVENTS,
  refusals: [...REFUSALS, 'measuring/unsigned', ...SIGNATURE_REFUSALS],
  handler: (ctx, args) => measureWithCode(ctx, args),
})
