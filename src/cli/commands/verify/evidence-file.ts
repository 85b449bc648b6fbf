import { existsSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { exportTooLarge, SERIES_LENGTH_MAX, SMART_METER_BYTES_MAX, tooLarge } from '../../../apps/bills/index.ts'
import { type EvidenceKind, evidenceBytesMax, HEAD_BYTES, kindOf, kindOfHead } from '../../../apps/evidence/index.ts'
import type { Wrapper } from '../../../apps/unwrap/index.ts'
import { headOf, isWrapperFile } from '../../../apps/unwrap/index.ts'
import { encodingOf } from '../../../base/file-text.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../../platform/whole-file.ts'
import { readCertificateBytes } from '../../files/certificate-files.ts'
import { readUnwrapped } from '../../files/wrapped-file.ts'

/**
 * A file or data folder whose kind has been detected. A block export in a plain file has no `bytes`: it may not fit in
 * memory, so it is streamed line by line later.
 */
export type Evidence =
  | { readonly kind: 'ledger'; readonly data: string }
  | { readonly kind: 'block-export'; readonly bytes?: undefined }
  | {
      readonly [Kind in EvidenceKind]: {
        readonly kind: Kind
        readonly bytes: Uint8Array
        readonly wrappers?: readonly Wrapper[]
      }
    }[EvidenceKind]

/**
 * Detects the kind of evidence at a path. A file's first bytes determine the size limit before the rest is read.
 * @throws EtalonError `cli/unreadable`, `dcc/too-large`, `proof/too-large`, and the errors of `kindOf`
 */
export async function openEvidence(path: string, part?: string): Promise<Evidence> {
  if (existsSync(join(path, 'ledger', 'CURRENT'))) return { kind: 'ledger', data: path }
  if (existsSync(join(path, 'CURRENT')) && basename(resolve(path)) === 'ledger')
    return { kind: 'ledger', data: dirname(resolve(path)) }
  const head = headOf(path, HEAD_BYTES)
  if (head === undefined || part !== undefined || isWrapperFile(path)) {
    const { bytes, wrappers } = await readUnwrapped(path, {
      code: 'receipt/not-a-receipt',
      part,
      bytesMax: FILE_BYTES_MAX.text,
      bytesMaxOf: evidenceBytesMax,
    })
    return {
      kind: await kindOf(bytes, wrappers.at(-1)?.part ?? path),
      bytes,
      ...(wrappers.length > 0 ? { wrappers } : {}),
    }
  }
  const kind = kindOfHead(head)
  if (kind === 'block-export') return { kind }
  if (kind === 'certificate') return { kind, bytes: await readCertificateBytes(path) }
  if (kind === 'smart-meter-export') return { kind, bytes: readBinaryFile(path, SMART_METER_BYTES_MAX, exportTooLarge) }
  if (kind === 'series') {
    const bytesMax = SERIES_LENGTH_MAX * (encodingOf(head) === 'utf-8' ? 1 : 2)
    return { kind, bytes: readBinaryFile(path, bytesMax, () => tooLarge(`in ${path} has more than ${bytesMax} bytes`)) }
  }
  const bytes = readBinaryFile(path, Math.min(evidenceBytesMax(head), FILE_BYTES_MAX.text))
  return { kind: await kindOf(bytes, path), bytes }
}
