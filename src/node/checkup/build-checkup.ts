import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../base/compiled-file.ts'
import { errorMessage } from '../../base/thrown.ts'
import { type BuildIdentity, buildText, readBuildIdentity } from '../../platform/build-identity.ts'
import {
  buildHashOf,
  filesIn,
  PROGRAM_FOLDERS,
  parseSums,
  SUMS_FILE,
  type Sums,
  sumsOf,
} from '../../platform/program-files.ts'
import type { Finding } from './finding.ts'

/** Number of differing files that a finding names. */
const FILES_SHOWN = 5

const what = 'build'
const remedy = 'Install etalon again. In a clone, delete dist/ and run `npm run setup`.'

/** Recomputes the hash of the program files, and compares it with the one that the build recorded. */
export function buildFinding(root = fileURLToPath(compiledFile('..'))): Finding {
  const build = readBuildIdentity(join(root, 'dist/build.json'))
  if (build === undefined) {
    const text = 'the program files were not checked, because dist/build.json is missing or damaged'
    return { what, isGood: true, isWarning: true, text, remedy }
  }
  try {
    return compared(root, build)
  } catch (error) {
    return { what, isGood: false, text: `the program files cannot be read: ${errorMessage(error)}`, remedy }
  }
}

function compared(root: string, build: BuildIdentity): Finding {
  const listed = parseSums(readFileSync(join(root, SUMS_FILE), 'utf8'))
  const found = sumsOf(root, [...listed.keys(), ...filesIn(root, PROGRAM_FOLDERS)])
  const hash = buildHashOf(found)
  const isListIntact = buildHashOf(listed) === build.hash
  if (isListIntact && hash === build.hash)
    return { what, isGood: true, text: `the program files match the hash ${buildText(build)}` }
  // A list that does not have the recorded hash cannot tell which files are the original ones.
  const changes = isListIntact ? differences(listed, found) : [`${SUMS_FILE} or dist/build.json was changed`]
  const more = changes.length > FILES_SHOWN ? `, and ${changes.length - FILES_SHOWN} more` : ''
  const hashes = hash === build.hash ? '' : `the program files have the hash ${hash} instead of ${build.hash}: `
  return { what, isGood: false, text: `${hashes}${changes.slice(0, FILES_SHOWN).join(', ')}${more}`, remedy }
}

function differences(listed: Sums, found: Sums): readonly string[] {
  return [...new Set([...listed.keys(), ...found.keys()])]
    .filter((path) => listed.get(path) !== found.get(path))
    .map((path) => `${path} ${found.has(path) ? (listed.has(path) ? 'was changed' : 'was added') : 'is missing'}`)
}
