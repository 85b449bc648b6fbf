import type { Digest } from '../../protocol/types/index.ts'
import { Hash } from '../engine/argument-types.ts'
import {
  defineMethod,
  type MethodContext,
  type MutableStateView,
  type Refusals,
  type StateView,
} from '../engine/contract.ts'
import { table } from '../engine/table.ts'
import { hashText } from '../engine/text.ts'
import { object, Type } from '../engine/type.ts'
import { CODE_LENGTH_MAX, type Declaration, readCodeFile } from './code-file.ts'

/**
 * Stores code files in a contract's state, keyed by their SHA-256. `governance` uses this for contracts, and
 * `measuring` for algorithms. An organization uploads one file at a time, in parts. An approved file is never deleted.
 */

/** Maximum characters per part. Even after JSON escaping, a part fits in a transaction's arguments. */
export const PART_LENGTH = 20_000
/** Number of parts needed for the largest allowed code file. */
const PARTS_MAX = Math.trunc(CODE_LENGTH_MAX / PART_LENGTH) + 1
/**
 * Maximum number of unapproved code files that an organization may have in each contract.
 * @limit files. Beyond the limit: The next upload removes the oldest one.
 */
const UNAPPROVED_MAX = 4

/** A fully uploaded file. Its parts are stored under `code-parts/<hash>/<n>`, with `n` starting at 0. */
export type CodeRecord = {
  readonly kind: Declaration['kind']
  readonly name: string
  /** Absent for an algorithm. */
  readonly version?: string
  readonly parts: number
  readonly length: number
  /** The organizations that uploaded the file and are waiting for its approval. */
  readonly holders: readonly string[]
  readonly isApproved: boolean
}

export const codeFiles = table<CodeRecord>('code')
export const codeParts = table<string, [hash: Digest, part: number]>('code-parts')
/** Each organization's upload in progress, with the number of parts received so far. */
const uploads = table<{ readonly code: Digest; readonly parts: number }>('uploads')
const uploadParts = table<string, [organization: string, part: number]>('upload-parts')
/** Each organization's unapproved files, oldest first. */
const unapproved = table<readonly Digest[]>('unapproved-code')

const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, n) => n)

/** Returns a code file's contents, or `undefined` if it is not in the state. */
export function codeText(state: StateView, hash: Digest): string | undefined {
  const record = codeFiles.get(state, hash)
  return (
    record &&
    numbers(record.parts)
      .map((part) => codeParts.expect(state, [hash, part]))
      .join('')
  )
}

/** Splits a file into the arguments for successive `upload` calls. */
export function uploadCalls(text: string, code: Digest) {
  const parts = Math.trunc((text.length + PART_LENGTH - 1) / PART_LENGTH)
  return numbers(parts).map((part) => ({
    code,
    part,
    parts,
    text: text.slice(part * PART_LENGTH, (part + 1) * PART_LENGTH),
  }))
}

/** Marks a file as approved, so that it is kept permanently. */
export function approveCode(state: MutableStateView, hash: Digest): void {
  const record = codeFiles.expect(state, hash)
  for (const holder of record.holders) {
    const others = unapproved.expect(state, holder).filter((other) => other !== hash)
    unapproved.set(state, holder, others)
  }
  codeFiles.set(state, hash, { ...record, holders: [], isApproved: true })
}

/** Returns the refusals of a contract's `upload` method. */
export const uploadRefusals = <const C extends string>(contract: C) =>
  ({
    [`${contract}/upload-out-of-order`]: {
      title: 'The part does not continue the upload of this organization',
      remedy: 'Upload the file again from its first part. An organization uploads one file at a time.',
    },
    [`${contract}/bad-code`]: {
      title: 'The uploaded file has another hash, or is no valid file of code of this kind',
      remedy: 'Build the file with `etalon code build`, and upload it unchanged.',
    },
  }) as Readonly<Record<`${C}/upload-out-of-order` | `${C}/bad-code`, Refusals[string]>>

/** Defines a contract's `upload` method. */
export const uploadMethod = <const C extends string>(
  contract: C,
  kind: Declaration['kind'],
  callers: Pick<Parameters<typeof defineMethod>[0], 'roles' | 'kinds'>,
) =>
  defineMethod({
    summary: 'Uploads one part of a file of code, which `code` names by its SHA-256. The last part completes the file.',
    args: object({
      code: Hash,
      part: Type.Integer({ minimum: 0, maximum: PARTS_MAX - 1 }),
      parts: Type.Integer({ minimum: 1, maximum: PARTS_MAX }),
      text: Type.String({ minLength: 1, maxLength: PART_LENGTH, pattern: '^[\\t\\n -~]*$' }),
    }),
    ...callers,
    signed: true,
    cost: 100,
    events: [],
    refusals: [`${contract}/upload-out-of-order`, `${contract}/bad-code`],
    handler(ctx, { code, part, parts, text }) {
      const { organization } = ctx.caller
      const begun = uploads.get(ctx.state, organization)
      if (part >= parts || (part > 0 && (begun?.code !== code || begun.parts !== part)))
        return ctx.refuse(`${contract}/upload-out-of-order`, `part ${part} of ${parts} is not the next one of ${code}`)
      if (part < parts - 1) {
        for (const old of numbers(part === 0 ? (begun?.parts ?? 0) : 0))
          uploadParts.delete(ctx.state, [organization, old])
        uploadParts.set(ctx.state, [organization, part], text)
        uploads.set(ctx.state, organization, { code, parts: part + 1 })
        return { code, isComplete: false as boolean }
      }
      const texts = [...numbers(part).map((earlier) => uploadParts.expect(ctx.state, [organization, earlier])), text]
      const problem = complete(ctx, code, texts, kind)
      if (problem !== undefined) return ctx.refuse(`${contract}/bad-code`, problem)
      for (const old of numbers(begun?.parts ?? 0)) uploadParts.delete(ctx.state, [organization, old])
      uploads.delete(ctx.state, organization)
      return { code, isComplete: true as boolean }
    },
  })

/** Validates and stores a file once all its parts have arrived. Returns the problem, or `undefined` on success. */
function complete(
  ctx: MethodContext,
  code: Digest,
  texts: readonly string[],
  kind: Declaration['kind'],
): string | undefined {
  const text = texts.join('')
  const hash = hashText(ctx.crypto, text)
  if (hash !== code) return `the parts have the hash ${hash}`
  const declaration = readCodeFile(text)
  if ('problem' in declaration) return declaration.problem
  if (declaration.kind !== kind) return `the file is no ${kind}`
  if (!codeFiles.has(ctx.state, code)) {
    for (const [part, partText] of texts.entries()) codeParts.set(ctx.state, [code, part], partText)
    const version = declaration.kind === 'contract' ? { version: declaration.version } : {}
    const sizes = { parts: texts.length, length: text.length }
    codeFiles.set(ctx.state, code, {
      kind,
      name: declaration.name,
      ...version,
      ...sizes,
      holders: [],
      isApproved: false,
    })
  }
  hold(ctx.state, ctx.caller.organization, code)
  return undefined
}

/**
 * Adds a file to an organization's unapproved files, and drops the oldest one from that list if it exceeds the limit. A
 * dropped file is deleted, unless another organization is also waiting for its approval.
 */
function hold(state: MutableStateView, organization: string, code: Digest): void {
  const record = codeFiles.expect(state, code)
  if (record.isApproved) return
  const holders = [...new Set([...record.holders, organization])]
  codeFiles.set(state, code, { ...record, holders })
  const held = [...(unapproved.get(state, organization) ?? []).filter((other) => other !== code), code]
  unapproved.set(state, organization, held.slice(-UNAPPROVED_MAX))
  for (const oldest of held.slice(0, -UNAPPROVED_MAX)) release(state, organization, oldest)
}

function release(state: MutableStateView, organization: string, code: Digest): void {
  const record = codeFiles.expect(state, code)
  const holders = record.holders.filter((holder) => holder !== organization)
  if (holders.length > 0) {
    codeFiles.set(state, code, { ...record, holders })
    return
  }
  codeFiles.delete(state, code)
  for (const part of numbers(record.parts)) codeParts.delete(state, [code, part])
}
