import {
  isWrapperFile,
  type UnwrapOptions,
  type Unwrapped,
  unwrap,
  WRAPPER_BYTES_MAX,
} from '../../apps/unwrap/index.ts'
import type { EtalonError } from '../../base/errors.ts'
import { readBinaryFile } from '../../platform/whole-file.ts'
import { say } from '../output.ts'

export const PART = [
  '--part <name>',
  'which ZIP entry, PDF attachment or worksheet to read, if there are several',
] as const

/**
 * Reads an evidence file, unwrapping it from a container if necessary. Prints on standard error which parts the verdict
 * will not cover.
 * @param refusal creates the error for a plain file that exceeds the size limit
 */
export async function readUnwrapped(
  path: string,
  options: Omit<UnwrapOptions, 'name'>,
  refusal?: (path: string) => EtalonError,
): Promise<Unwrapped> {
  const file = isWrapperFile(path)
    ? readBinaryFile(path, WRAPPER_BYTES_MAX)
    : readBinaryFile(path, options.bytesMax, refusal)
  const unwrapped = await unwrap(file, { ...options, name: path })
  for (const { part, notChecked } of unwrapped.wrappers) {
    say(`read ${JSON.stringify(part)} in ${path}`)
    if (notChecked.length > 0) say(`not checked: ${notChecked.join('; ')}`)
  }
  return unwrapped
}
