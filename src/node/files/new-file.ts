import { existsSync } from 'node:fs'
import { EtalonError } from '../../base/errors.js'
import { createFile } from './create-file.js'

/** Writes a new file. @throws EtalonError `cli/exists` */
export function writeNewFile(path: string, content: string | Uint8Array): void {
  try {
    createFile(path, content)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') throw exists(path)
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

export const writeNewJson = (path: string, value: object): void =>
  writeNewFile(path, `${JSON.stringify(value, undefined, 2)}\n`)
