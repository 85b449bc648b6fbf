import { fromBase64, toHex } from '../../../base/bytes.ts'
import { uploadMethod } from '../../code/store.ts'
import { Hash } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import type { Rules } from '../versions.ts'
import { fileContent, kindOfFile } from './content.ts'
import { addDraft, deleteFile, touchDraft } from './drafts.ts'
import { fileParts, files, PART_BYTES, PROGRAM_BYTES_MAX, partCount } from './records.ts'

/**
 * Uploads of code files, programs and test vectors. Each part of a program or a test vector is written directly to its
 * final state key, so those parts can arrive in any order.
 */

/** Uploads a code file, whose parts must arrive in order. */
export const upload = uploadMethod('measuring', 'algorithm', { roles: ['manufacturer'] })

const Part = object({
  hash: Hash,
  bytes: Type.Integer({ minimum: 0, maximum: PROGRAM_BYTES_MAX }),
  part: Type.Integer({ minimum: 0, maximum: partCount(PROGRAM_BYTES_MAX) - 1 }),
  data: Type.String({ maxLength: 4 * Math.trunc((PART_BYTES + 2) / 3) }),
})

export const uploadFile = (rules: Rules) =>
  defineMethod({
    summary: 'Uploads one 32 KiB part of a program or a test vector, in base64. The file is named by its SHA-256.',
    args: Part,
    roles: ['manufacturer'],
    signed: true,
    cost: 100,
    events: [],
    refusals: ['measuring/bad-file', ...when(rules.holdsPendingFiles, 'measuring/too-much-code')],
    handler(ctx, { hash, bytes, part, data }) {
      const { organization } = ctx.caller
      const partBytes = Math.min(PART_BYTES, bytes - part * PART_BYTES)
      if (part >= partCount(bytes) || fromBase64(data)?.length !== partBytes)
        return ctx.refuse('measuring/bad-file', `the data is not part ${part} of a file of ${bytes} bytes, in base64`)
      const begun = files.get(ctx.state, [organization, hash])
      if (begun !== undefined && begun.status !== 'uploading') return { hash }
      if (begun?.bytes !== bytes) {
        if (begun !== undefined) deleteFile(ctx.state, organization, hash)
        files.set(ctx.state, [organization, hash], { bytes, status: 'uploading', kind: null })
        addDraft(ctx, rules, organization, hash)
      }
      fileParts.set(ctx.state, [organization, hash, part], data)
      return { hash }
    },
  })

export const completeFile = (rules: Rules) =>
  defineMethod({
    summary: 'Checks that the uploaded parts of a file match its hash. After that, they cannot change.',
    args: object({ hash: Hash }),
    roles: ['manufacturer'],
    signed: true,
    cost: 1_000,
    events: [],
    refusals: ['measuring/unknown-code', 'measuring/bad-file'],
    handler(ctx, { hash }) {
      const { organization } = ctx.caller
      const record = files.need(ctx, [organization, hash], 'measuring/unknown-code')
      if (record.status !== 'kept') touchDraft(ctx.state, rules, organization, hash)
      if (record.status !== 'uploading') return { hash, kind: record.kind }
      const content = fileContent(ctx.state, organization, hash)
      if (content === undefined) return ctx.refuse('measuring/bad-file', `a part of ${hash} is missing`)
      const found = toHex(ctx.crypto.sha256(content))
      if (found !== hash) return ctx.refuse('measuring/bad-file', `the parts have the hash ${found}`)
      const kind = kindOfFile(content)
      files.set(ctx.state, [organization, hash], { ...record, status: 'complete', kind })
      return { hash, kind }
    },
  })
