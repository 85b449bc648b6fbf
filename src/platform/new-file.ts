import { existsSync } from 'node:fs'
import { EtalonError } from '../base/errors.ts'
import { errorCode } from '../base/thrown.ts'
import { createFile } from './create-file.ts'
import { OWNER_ONLY, PUBLIC } from './private-files.ts'

/**
 * Writes a new file.
 * @param mode by default, only the owner can read the file
 * @throws EtalonError `cli/exists`
 */
export function writeNewFile(path: string, content: string | Uint8Array, mode = OWNER_ONLY): void {
  try {
    createFile(path, content, mode)
  } catch (error) {
    if (errorCode(error) === 'EEXIST') throw exists(path)
    throw error
  }
}

/** Checks that no output file exists, before the command changes anything. @throws EtalonError `cli/exists` */
export function refuseExisting(...paths: readonly (string | undefined)[]): void {
  const path = paths.find((candidate) => candidate !== undefined && existsSync(candidate))
  if (path !== undefined) throw exists(path)
}

function exists(path: string): EtalonError {
  return new EtalonError('cli/exists', `${path} already exists`)
}

/** Writes a new file that holds no secrets, records or personal data, such as a genesis or code. */
export const writePublicFile = (path: string, content: string | Uint8Array): void => writeNewFile(path, content, PUBLIC)

export const jsonFileText = (value: object): string => `${JSON.stringify(value, undefined, 2)}\n`

/** Writes a public document, such as a public key or a config, as `writePublicFile` does. */
export const writeNewJson = (path: string, value: object): void => writePublicFile(path, jsonFileText(value))
