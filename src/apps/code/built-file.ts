import { existsSync, statSync } from 'node:fs'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { type Declaration, isCodeFile, readCodeFile } from '../../contracts/code/code-file.ts'
import { hashText } from '../../contracts/engine/text.ts'
import { writePublicFile } from '../../platform/new-file.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { FILE_BYTES_MAX, readTextFile } from '../../platform/whole-file.ts'
import { checkLoads } from './build.ts'
import type { CodeFile } from './proven-code.ts'

/**
 * Reads a built file, undoing what git or an editor may have changed: a byte order mark, line endings and trailing
 * whitespace.
 */
function builtText(path: string): string {
  const text = readTextFile(path, FILE_BYTES_MAX.record).replace(/\r\n?/g, '\n')
  return `${text.trimEnd()}\n`
}

/**
 * Reads a code file that was saved from the ledger. If its text matches the hash, it is returned without normalization,
 * because the uploaded file may have different trailing whitespace from a normal build.
 */
export function readSavedCode(path: string, hash: string): string {
  const text = readTextFile(path, FILE_BYTES_MAX.record)
  return hashText(nativeSuite, text) === hash ? text : builtText(path)
}

/** Returns whether a path is a file produced by `etalon code build`. */
export const isBuiltFile = (path: string): boolean =>
  existsSync(path) && statSync(path).isFile() && isCodeFile(builtText(path))

/**
 * Reads a file produced by `etalon code build`, and checks that it loads in the sandbox.
 * @throws EtalonError `cli/unreadable`, `code/invalid`
 */
export function readBuiltFile<K extends Declaration['kind']>(path: string, kind?: K): CodeFile<K> {
  const invalid = (problem: string): EtalonError => new EtalonError('code/invalid', `${path} ${problem}`)
  const text = builtText(path)
  if (!isCodeFile(text)) throw invalid('is not a built code file; run `etalon code build` on its source')
  const declaration = readCodeFile(text)
  if ('problem' in declaration) throw invalid(`was changed after it was built: ${declaration.problem}`)
  if (kind !== undefined && declaration.kind !== kind)
    throw invalid(`contains the ${declaration.kind} ${declaration.name}, but no ${kind}`)
  checkLoads(path, text)
  return { text, hash: hashText(nativeSuite, text), declaration } as CodeFile<K>
}

/**
 * Writes a code file. It overwrites only an earlier build, so that a wrong path cannot destroy a source file.
 * @throws EtalonError `cli/exists`
 */
export function writeBuiltFile(path: string, text: string): void {
  if (isBuiltFile(path)) replaceFile(path, text, 0o666)
  else writePublicFile(path, text)
}
