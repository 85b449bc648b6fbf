import { approveCode, codeFiles } from '../../code/store.ts'
import { Hash, Name } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext, type StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { object, Type } from '../../engine/type.ts'
import { isShipped } from '../algorithms/evaluation.ts'
import { parseObject } from '../algorithms/run-code.ts'
import { CODE_PREFIX, isCode, type SoftwareRecord, softwareVersions } from '../records.ts'
import { addVersion, approve as approveAny, PROPOSAL_REFUSALS, TERMS, Version } from '../software/propose.ts'

/**
 * Maximum length of a custom algorithm's parameters, as JSON.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
const PARAMETERS_LENGTH_MAX = 8_192
/**
 * Maximum number of approved algorithm files per manufacturer.
 *
 * A limit is needed because approved files are kept forever, and a network that requires no endorsements approves every
 * proposal immediately.
 * @limit files. Beyond the limit: `measuring/too-much-code`
 */
const KEPT_FILES_MAX = 256

export const ParametersText = Type.String({ maxLength: PARAMETERS_LENGTH_MAX })

/** The number of approved files per manufacturer. A file counts against the first manufacturer to have it approved. */
const keptFiles = table<number>('kept-code')

/**
 * Returns whether a version's code is available. Code that was approved while the network was downgraded to 1.0.0 is
 * not stored permanently. It could be deleted at any time, so it must not run.
 */
export const canRun = (state: StateView, record: SoftwareRecord): boolean =>
  isCode(record) ? codeFiles.get(state, record.codeHash)?.isApproved === true : isShipped(record)

const CODE_REFUSALS = ['measuring/unknown-code', 'measuring/too-much-code'] as const

/**
 * Refuses the call if a version's code is not on the ledger, or would exceed the manufacturer's limit. Once the version
 * is approved, stores the code permanently.
 */
function keepCode(ctx: MethodContext<(typeof CODE_REFUSALS)[number], never>, software: string, version: string): void {
  const record = softwareVersions.expect(ctx.state, [software, version])
  if (!isCode(record)) return
  const { codeHash, organization, approved } = record
  if (codeFiles.need(ctx, codeHash, 'measuring/unknown-code').isApproved) return
  const kept = keptFiles.get(ctx.state, organization) ?? 0
  if (kept >= KEPT_FILES_MAX) ctx.refuse('measuring/too-much-code', `${organization} has ${kept} approved files`)
  if (approved === null) return
  keptFiles.set(ctx.state, organization, kept + 1)
  approveCode(ctx.state, codeHash)
}

export const proposeCode = defineMethod({
  summary:
    'Proposes a version whose algorithm is an uploaded code file. Its parameters are a JSON object, encoded as a string.',
  args: object({
    software: Name,
    version: Version,
    codeHash: Hash,
    parameters: ParametersText,
    ...TERMS,
  }),
  roles: ['manufacturer'],
  signed: true,
  cost: 10,
  events: ['measuring/proposed', 'measuring/approved'],
  refusals: [...CODE_REFUSALS, 'measuring/bad-parameters', ...PROPOSAL_REFUSALS],
  handler(ctx, args) {
    const { name } = codeFiles.need(ctx, args.codeHash, 'measuring/unknown-code')
    const parameters = parseObject(args.parameters, 'the parameters')
    if ('problem' in parameters) return ctx.refuse('measuring/bad-parameters', parameters.problem)
    const result = addVersion(ctx, { ...args, algorithm: CODE_PREFIX + name, parameters: parameters.value })
    keepCode(ctx, args.software, args.version)
    return result
  },
})

export const approve: typeof approveAny = {
  ...approveAny,
  refusals: [...approveAny.refusals, ...CODE_REFUSALS],
  handler(ctx, args) {
    const result = approveAny.handler(ctx, args)
    keepCode(ctx, result.software, result.version)
    return result
  },
}
