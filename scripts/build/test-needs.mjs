// Finds out whether some test files use the build, so that `npm test -- FILE` can skip it.
import { existsSync, readFileSync } from 'node:fs'
import { dirname, resolve, sep } from 'node:path'

const TYPE_IMPORT = /^(?:import|export) type [^'=]+'[^']+'/gm
const RELATIVE_IMPORT = /(?:from |import |import\()'(\.\.?\/[^']+)'/g
/** The program starts its bundle in child processes, and puts compiled modules into code files. */
const PROGRAM_USES_BUILD = /\bfork\b.* from 'node:child_process'|#sandbox-guest/
/** Another Node process may load anything. */
const TEST_USES_BUILD = /\bexecPath\b|\bfork\(|\bdist\/|\bcompiledFile\(|dashboard|\.html\b|\btsc\b|'npm'|pack\.mjs/

/**
 * Returns the text of some files, and of all sources that they import at run time.
 * @param {readonly string[]} files
 * @returns {Map<string, string>} by path
 */
function importedBy(files) {
  const paths = new Set(files.map((file) => resolve(file)))
  const texts = new Map()
  for (const path of paths) {
    const text = readFileSync(path, 'utf8').replace(TYPE_IMPORT, '')
    texts.set(path, text)
    for (const [, name] of text.matchAll(RELATIVE_IMPORT)) {
      const module = resolve(dirname(path), name)
      if (existsSync(module)) paths.add(module)
    }
  }
  return texts
}

/**
 * @param {readonly string[]} files paths of tests, relative to the checkout as the working directory
 * @returns {boolean}
 */
export function usesBuild(files) {
  const patternFor = (path) => (path.startsWith(resolve('src') + sep) ? PROGRAM_USES_BUILD : TEST_USES_BUILD)
  return [...importedBy(files)].some(([path, text]) => patternFor(path).test(text))
}
