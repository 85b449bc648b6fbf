import type { Json, Method } from '../../engine/contract.ts'
import { type Schema, Type } from '../../engine/type.ts'
import { deviceParametersOf } from '../calibration/records.ts'
import { softwareVersions } from '../records.ts'
import * as shipped from '../software/propose.ts'
import * as code from '../v1-1/software.ts'
import * as before from '../v1-4/calibration.ts'
import { type RetiringRecord, retiredParametersOf } from './records.ts'

/**
 * Maximum number of device parameters that a software version can retire.
 * @limit parameters. Beyond the limit: `runtime/invalid-arguments`
 */
const RETIRED_PARAMETERS_MAX = 256

export const RetiredParameters = Type.Array(
  Type.String({ minLength: 1, maxLength: 64, pattern: '^[A-Za-z][A-Za-z0-9_-]*$' }),
  { minItems: 1, maxItems: RETIRED_PARAMETERS_MAX },
)

type VersionId = { readonly software: string; readonly version: string }
/** The `& unknown` makes the compiler list the fields, so that the generated call types do not refer to this alias. */
type Merged<A, B> = { [K in keyof (A & B)]: (A & B)[K] } & unknown
type Retired = { readonly retiredParameters: readonly string[] }

type Extended<M> = M extends Method<infer A, infer J, infer R> ? Method<Merged<A, Partial<Retired>>, J, R> : never

const withRetiredParameters = <A>(args: Schema<A>): Schema<Merged<A, Partial<Retired>>> =>
  ({ ...args, properties: { ...args.properties, retiredParameters: RetiredParameters } }) as Schema<
    Merged<A, Partial<Retired>>
  >

/** Extends a proposal method, so that the version can retire device parameters. */
const retiring = <A extends VersionId, J extends { readonly [key: string]: Json }, R extends string>(
  method: Method<A, J, R>,
): Method<Merged<A, Partial<Retired>>, Merged<J, Retired>, R> => ({
  ...(method as Method<unknown, J, R>),
  summary: `${method.summary} It may ignore stored values only of its \`retiredParameters\`.`,
  args: withRetiredParameters(method.args),
  handler(ctx, { retiredParameters = [], ...args }: Merged<VersionId, Partial<Retired>>) {
    const result = method.handler(ctx, args as never)
    const id: [string, string] = [args.software, args.version]
    const proposed = softwareVersions.expect(ctx.state, id)
    const names = [...deviceParametersOf(proposed).map(({ name }) => name), ...retiredParameters]
    const repeated = names.find((name, at) => names.indexOf(name) < at)
    if (repeated !== undefined)
      return ctx.refuse('measuring/bad-parameters', `${repeated} is retired twice, or both declared and retired`)
    const record: RetiringRecord = { ...proposed, retiredParameters }
    if (retiredParameters.length > 0) softwareVersions.set(ctx.state, id, record)
    // The exported SQL tables are built from receipts, and cannot read the state.
    return { ...result, retiredParameters }
  },
})

export const propose = retiring(shipped.propose)
export const proposeCode = retiring(code.proposeCode)
export const proposeProgram = retiring(before.proposeProgram)

export const approve: Extended<typeof before.approve> = {
  ...before.approve,
  summary:
    "Approves a version on behalf of the caller's organization, citing the hashes it examined, and the device parameters that the version declares and retires.",
  args: withRetiredParameters(before.approve.args),
  handler(ctx, { retiredParameters = [], ...args }: Merged<VersionId, Partial<Retired>>) {
    const result = before.approve.handler(ctx, args as never)
    const retired = retiredParametersOf(softwareVersions.expect(ctx.state, [args.software, args.version]))
    // An older tool must not approve a retirement that it never displayed.
    if (retiredParameters.toSorted().join() !== retired.toSorted().join())
      return ctx.refuse(
        'measuring/other-parameters',
        `the approval must cite the version's ${retired.length} retired parameters in retiredParameters, as \`etalon measure approve\` does from 0.10.0 on`,
      )
    return result
  },
}
