import type { Digest } from '../../../protocol/types/index.ts'
import { Name } from '../../engine/argument-types.ts'
import { type Ahead, defineMethod, type Json, type MethodContext } from '../../engine/contract.ts'
import { type ObjectOf, object, Type } from '../../engine/type.ts'
import { organizations } from '../../identity/model.ts'
import {
  type Evaluated,
  evaluateMeasurement,
  evaluating,
  inputHash,
  isShipped,
  versionProblem,
} from '../algorithms/evaluation.ts'
import { logs, makers, type SoftwareRecord, type SystemRecord, softwareVersions, systems } from '../records.ts'
import { Inputs, type InputsOf } from '../schemas.ts'
import { Version } from '../software/propose.ts'

export const System = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*$' })

/**
 * Appends an event to the log of a system. The log is complete, ordered and permanent (WELMEC 7.2, extension L): the
 * counter grows by one, and each event names the transaction of the previous one.
 */
export function log<E extends string>(
  ctx: MethodContext<string, E>,
  system: string,
  name: E,
  data: { readonly [key: string]: Json },
): { readonly counter: number; readonly previous: string | null } {
  const end = logs.get(ctx.state, system)
  const counter = (end?.counter ?? 0) + 1
  const previous = end?.last ?? null
  logs.set(ctx.state, system, { counter, last: ctx.transaction, height: ctx.height, timeMs: ctx.timeMs })
  ctx.emit(name, { ...data, system, counter, previous })
  return { counter, previous }
}

export const REGISTRATION = { system: System, software: Name, operator: Type.Optional(Name) }
export const REGISTER_REFUSALS = [
  'measuring/system-exists',
  'measuring/unknown-software',
  'measuring/unknown-organization',
] as const

/**
 * Registers a system and starts its event log.
 * @param more extra fields for the record, the event and the result
 */
export function addSystem<M extends Pick<SystemRecord, 'instrument'>>(
  ctx: MethodContext<(typeof REGISTER_REFUSALS)[number], 'measuring/registered'>,
  { system, software, operator = ctx.caller.organization }: ObjectOf<typeof REGISTRATION>,
  more: M,
) {
  const { organization } = ctx.caller
  const existing = systems.get(ctx.state, system)
  if (existing !== undefined) {
    return ctx.refuse('measuring/system-exists', `${existing.organization} registered ${system}`)
  }
  if (!makers.has(ctx.state, software)) {
    return ctx.refuse('measuring/unknown-software', `no version of ${software} was proposed`)
  }
  if (!organizations.has(ctx.other('identity'), operator)) {
    return ctx.refuse('measuring/unknown-organization', `${operator} is not in organizations`)
  }
  const registered = { height: ctx.height, timeMs: ctx.timeMs }
  const record: SystemRecord = { system, software, organization, operator, registered, retired: null, ...more }
  systems.set(ctx.state, system, record)
  const { counter } = log(ctx, system, 'measuring/registered', { software, organization, operator, ...more })
  return { system, software, operator, counter, ...more }
}

export const register = defineMethod({
  summary: 'Registers a measuring system with its software and its operator.',
  args: object(REGISTRATION),
  roles: ['manufacturer', 'owner', 'utility', 'laboratory', 'nmi', 'notified-body'],
  signed: true,
  events: ['measuring/registered'],
  refusals: REGISTER_REFUSALS,
  handler: (ctx, args) => addSystem(ctx, args, {}),
})

export const retire = defineMethod({
  summary: 'Retires a measuring system. It accepts no new measurements, but its log is kept.',
  args: object({ system: System, reason: Type.String({ minLength: 1, maxLength: 256 }) }),
  roles: 'any',
  signed: true,
  events: ['measuring/retired'],
  refusals: ['measuring/unknown-system', 'measuring/retired', 'measuring/not-keeper'],
  handler(ctx, { system, reason }) {
    const { organization, roles, member } = ctx.caller
    const record = systems.need(ctx, system, 'measuring/unknown-system')
    if (organization !== record.organization && organization !== record.operator && !roles.includes('nmi')) {
      return ctx.refuse(
        'measuring/not-keeper',
        `${record.organization} registered it and ${record.operator} operates it`,
      )
    }
    if (record.retired !== null) return ctx.refuse('measuring/retired', record.retired.reason)
    const retired = { organization, reason, height: ctx.height, timeMs: ctx.timeMs }
    systems.set(ctx.state, system, { ...record, retired })
    const { counter } = log(ctx, system, 'measuring/retired', { organization, reason, by: member })
    return { system, status: 'retired', counter }
  },
})

/**
 * Returns a system's record. Refuses the call if the system is unknown or retired, or the caller is not its operator.
 */
export function operatedSystem(
  ctx: MethodContext<'measuring/unknown-system' | 'measuring/retired' | 'measuring/not-operator', never>,
  system: string,
): SystemRecord {
  const record = systems.need(ctx, system, 'measuring/unknown-system')
  if (record.retired !== null) return ctx.refuse('measuring/retired', record.retired.reason)
  if (ctx.caller.organization !== record.operator) {
    return ctx.refuse('measuring/not-operator', `${record.operator} operates ${system}`)
  }
  return record
}

/**
 * The steps of a measurement that differ between methods: checking that a version can run, and computing its finding.
 */
interface Computer {
  canRun(used: SoftwareRecord): boolean
  compute(used: SoftwareRecord): Evaluated
  /** The hash of the raw data, for calls that carry only the hash. It is used instead of hashing `inputs`. */
  readonly inputHash?: Digest
}

/**
 * Computes a result and appends it to the system's log. If the version is not allowed, the transaction still succeeds,
 * with the outcome `refused-version`. Refusing the transaction would leave no trace of the attempt in the log, and
 * WELMEC 7.2 (extension D) requires one.
 * @param more extra fields for the result and the event of a successful measurement
 */
export function logMeasurement<M extends { readonly [key: string]: Json }>(
  ctx: MethodContext<'measuring/bad-input', 'measuring/measured' | 'measuring/version-refused'>,
  { system, software }: SystemRecord,
  { version, inputs }: { readonly version: string; readonly inputs: InputsOf },
  { canRun, compute, inputHash: givenHash }: Computer,
  more: M,
) {
  const { organization, member } = ctx.caller
  const used = softwareVersions.get(ctx.state, [software, version])
  const reason = versionProblem(used, ctx.height, canRun)
  const attempt = { software, version, organization, by: member }
  if (used === undefined || reason !== undefined) {
    const hash: Digest = givenHash ?? inputHash(ctx.crypto, inputs)
    const facts = { ...attempt, reason: reason ?? 'unknown', inputHash: hash }
    const place = log(ctx, system, 'measuring/version-refused', facts)
    return { outcome: 'refused-version' as const, entry: ctx.transaction, system, ...place, ...facts }
  }
  const evaluated = compute(used)
  if ('problem' in evaluated) return ctx.refuse('measuring/bad-input', evaluated.problem)
  const { finding, hash } = evaluated
  const { verdict, inputHash: input } = finding
  const place = log(ctx, system, 'measuring/measured', {
    ...attempt,
    inputHash: input,
    findingHash: hash,
    verdict,
    ...more,
  })
  return {
    outcome: 'measured' as const,
    entry: ctx.transaction,
    system,
    ...place,
    finding,
    findingHash: hash,
    producer: ctx.producer(),
    ...more,
  }
}

export const MEASURE_REFUSALS = [
  'measuring/unknown-system',
  'measuring/retired',
  'measuring/not-operator',
  'measuring/bad-input',
] as const

export const aheadOfMeasure: Ahead<{ readonly system: string; readonly version: string; readonly inputs: InputsOf }> = {
  task: evaluateMeasurement,
  keys: ({ system }) => [`measuring/${systems.key(system)}`],
  input({ state }, { system, version }) {
    const software = systems.get(state, system)?.software
    const used = software === undefined ? undefined : softwareVersions.get(state, [software, version])
    return used && evaluating(used)
  },
}

export const measure = defineMethod({
  summary: "Computes a result from a measuring system's raw data, using one version of its software.",
  args: object({ system: System, version: Version, inputs: Inputs }),
  roles: 'any',
  ahead: aheadOfMeasure,
  events: ['measuring/measured', 'measuring/version-refused'],
  refusals: MEASURE_REFUSALS,
  handler(ctx, args) {
    const compute = (used: SoftwareRecord): Evaluated => ctx.run(evaluateMeasurement, evaluating(used))
    return logMeasurement(ctx, operatedSystem(ctx, args.system), args, { canRun: isShipped, compute }, {})
  },
})
