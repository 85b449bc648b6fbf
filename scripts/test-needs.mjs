// Finds out how much of the build some test files need, so that `npm test -- FILE` can skip the rest.
import { existsSync, readFileSync } from 'node:fs'
import { dirname, resolve, sep } from 'node:path'

/** @typedef {'modules' | 'bundles' | 'declarations'} BuildLevel each includes the ones before it */

const TYPE_IMPORT = /^(?:import|export) type [^'=]+'[^']+'/gm
const RELATIVE_IMPORT = /(?:from |import |import\()'(\.\.?\/[^']+)'/g
/** The program loads its own bundle only in a child process. */
const STARTS_BUNDLE = /\bfork\b.* from 'node:child_process'/
/** Another Node process may load anything. */
const USES_BUNDLES = /\bexecPath\b|\bfork\(|dist\/bundle|dashboard|\.html\b/
const USES_DECLARATIONS = /\.d\.ts|\btsc\b|'typescript'|'npm'|pack\.mjs/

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
      const module = resolve(dirname(path), name.replace('/dist/', '/'))
      const source = [module.replace(/js$/, 'ts'), module.replace(/js$/, 'tsx'), module].find(existsSync)
      if (source !== undefined) paths.add(source)
    }
  }
  return texts
}

/**
 * @param {readonly string[]} files paths of tests, relative to the checkout as the working directory
 * @returns {BuildLevel}
 */
export function buildLevelFor(files) {
  const texts = [...importedBy(files)]
  const program = texts.filter(([path]) => path.startsWith(resolve('src') + sep))
  const tests = texts.filter((entry) => !program.includes(entry))
  /** @type {(entries: typeof texts, pattern: RegExp) => boolean} */
  const mention = (entries, pattern) => entries.some(([, text]) => pattern.test(text))
  if (mention(tests, USES_DECLARATIONS)) return 'declarations'
  return mention(tests, USES_BUNDLES) || mention(program, STARTS_BUNDLE) ? 'bundles' : 'modules'
}
