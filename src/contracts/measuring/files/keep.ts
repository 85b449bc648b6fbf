import type { Digest } from '../../../protocol/types/index.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { Hash, Name } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext, type StateView } from '../../engine/contract.ts'
import { type Refusing, table } from '../../engine/table.ts'
import { object, type Schema, Type } from '../../engine/type.ts'
import { parseObject, Result } from '../algorithms/run-code.ts'
import { type SoftwareRecord, softwareVersions } from '../records.ts'
import { addVersion, PROPOSAL_REFUSALS, TERMS, Version } from '../software/propose.ts'
import * as before from '../v1-1/software.ts'
import {
  type FileRecord,
  files,
  isProgram,
  PART_BYTES,
  PROGRAM_PREFIX,
  type ProgramRecord,
  partCount,
} from './records.ts'
import { filesOf, keepFile } from './upload.ts'

/**
 * Maximum number of test vectors per program. Each may be as large as a program.
 * @limit vectors. Beyond the limit: `runtime/invalid-arguments`
 */
export const VECTORS_MAX = 4
/**
 * Maximum total size of a manufacturer's approved programs and test vectors, each rounded up to a multiple of 32 KiB.
 * They are kept forever.
 * @limit bytes. Beyond the limit: `measuring/too-much-code`
 */
const KEPT_BYTES_MAX = 64 * 1024 * 1024

/** The total size of each manufacturer's kept files in bytes, with each file rounded up to a whole number of parts. */
const keptBytes = table<number>('kept-bytes')

/** The schema of a program's output. */
export const ProgramResult = Result as Schema<Computed>

/**
 * Returns whether a version's code is available. A program that was approved while the network was downgraded to an
 * earlier contract version is not stored permanently, so it must not run.
 */
export function canRun(state: StateView, record: SoftwareRecord): boolean {
  if (!isProgram(record)) return before.canRun(state, record)
  return files.get(state, [record.organization, record.codeHash])?.status === 'kept'
}

const FILE_REFUSALS = ['measuring/unknown-code', 'measuring/too-much-code'] as const

function needComplete(ctx: Refusing<'measuring/unknown-code'>, organization: string, hash: Digest): FileRecord {
  const file = files.get(ctx.state, [organization, hash])
  if (file !== undefined && file.status !== 'uploading') return file
  return ctx.refuse('measuring/unknown-code', `${organization} has no complete file ${hash}`)
}

/**
 * Refuses the call if a version's files are not complete on the ledger, or would exceed the manufacturer's limit. Once
 * the version is approved, stores the files permanently.
 */
function keepProgram(ctx: MethodContext<(typeof FILE_REFUSALS)[number], never>, record: ProgramRecord): void {
  const { organization, approved } = record
  const hashes = new Set(filesOf(record))
  const added = [...hashes]
    .map((hash) => ({ hash, ...needComplete(ctx, organization, hash) }))
    .filter(({ status }) => status !== 'kept')
  const addedBytes = added.reduce((sum, { bytes }) => sum + partCount(bytes) * PART_BYTES, 0)
  const total = (keptBytes.get(ctx.state, organization) ?? 0) + addedBytes
  if (total > KEPT_BYTES_MAX) {
    const detail = `${organization} would keep ${total} bytes of programs, and the limit is ${KEPT_BYTES_MAX}`
    ctx.refuse('measuring/too-much-code', detail)
  }
  if (approved === null) return
  keptBytes.set(ctx.state, organization, total)
  for (const { hash } of added) keepFile(ctx.state, organization, hash)
}

export const PROGRAM_PROPOSAL = {
  software: Name,
  version: Version,
  codeHash: Hash,
  parameters: before.ParametersText,
  sourceHash: Hash,
  vectors: Type.Array(object({ rawData: Hash, result: ProgramResult }), { minItems: 1, maxItems: VECTORS_MAX }),
  ...TERMS,
}

export const proposeProgram = defineMethod({
  summary:
    'Proposes a version whose algorithm is an uploaded program, with its test vectors and the hash of its source archive.',
  args: object(PROGRAM_PROPOSAL),
  roles: ['manufacturer'],
  signed: true,
  cost: 10,
  events: ['measuring/proposed', 'measuring/approved'],
  refusals: [...FILE_REFUSALS, 'measuring/bad-file', 'measuring/bad-parameters', ...PROPOSAL_REFUSALS],
  handler(ctx, { sourceHash, vectors, ...args }) {
    const { kind } = needComplete(ctx, ctx.caller.organization, args.codeHash)
    if (kind === null)
      return ctx.refuse('measuring/bad-file', `${args.codeHash} is neither WebAssembly nor a built algorithm`)
    const parameters = parseObject(args.parameters, 'the parameters')
    if ('problem' in parameters) return ctx.refuse('measuring/bad-parameters', parameters.problem)
    const result = addVersion(ctx, { ...args, algorithm: PROGRAM_PREFIX + kind, parameters: parameters.value })
    const id: [string, string] = [args.software, args.version]
    const record: ProgramRecord = { ...softwareVersions.expect(ctx.state, id), sourceHash, vectors }
    softwareVersions.set(ctx.state, id, record)
    keepProgram(ctx, record)
    return { ...result, sourceHash }
  },
})

export const approve: typeof before.approve = {
  ...before.approve,
  handler(ctx, args) {
    const result = before.approve.handler(ctx, args)
    const record = softwareVersions.expect(ctx.state, [result.software, result.version])
    if (isProgram(record)) keepProgram(ctx, record)
    return result
  },
}
