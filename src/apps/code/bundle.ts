import { existsSync, readFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { Plugin, RolldownLog } from 'rolldown'
import { encodingOf } from '../../base/file-text.ts'
import { portablePath } from '../../platform/files.ts'

/** Bundles modules into one script for the sandbox. The script is the same in any folder and on any machine. */

/** Thrown if the sources cannot be bundled. The message is one line, and includes the source location if known. */
export class NotBundled extends Error {}

/** A script, and the fields of its source map. */
export interface Bundle {
  readonly script: string
  readonly mappings: string
  /** Absolute paths. `null` stands for a module of etalon itself. */
  readonly sources: readonly (string | null)[]
  readonly names: readonly string[]
}

const ENTRY = 'entry.js'
/**
 * Replaces `index.` in file names. The bundler names an index file's variables after its folder, so without this alias
 * the folder's name would affect the hash.
 */
const INDEX_ALIAS = 'index__.'

/** Returns the path of a compiled module of src/contracts/sandbox/guest. */
export const guest = (name: string): string => createRequire(import.meta.url).resolve(`#sandbox-guest/${name}`)

/** Returns the path of the compiled module that stands for `etalon/contracts` in the sandbox. */
const library = (): string => createRequire(import.meta.url).resolve('#sandbox-library')

const isOwnModule = (path: string): boolean => path.startsWith(resolve(library(), '../../..'))

/**
 * Bundles an entry module and its imports.
 * @param entry the entry module's source text. Its default export, if any, becomes the global `etalon`
 * @throws NotBundled
 */
export async function bundle(entry: string): Promise<Bundle> {
  const { rolldown } = await import('rolldown')
  try {
    const build = await rolldown({
      input: ENTRY,
      platform: 'browser',
      plugins: [pluginOf(entry)],
      // Ignore any tsconfig.json in a parent folder, which would change the hash.
      tsconfig: false,
      transform: { target: 'es2023' },
      // Omit debug comments, because the module paths in them would make the hash depend on this machine.
      experimental: { attachDebugInfo: 'none' },
      onLog(_level, { code, exporter, id }): void {
        if (code === 'UNRESOLVED_IMPORT') throw new Error(`${nameOf(id)} imports ${exporter}, which is not installed`)
      },
    })
    const { output } = await build.generate({
      format: 'iife',
      name: 'etalon',
      // Put the `use strict` directive inside the wrapper, because a strict script would not expose `etalon` as a
      // global.
      strict: false,
      intro: "'use strict';",
      codeSplitting: false,
      // Preserve the `name` of a class or function even if another module declares the same name.
      keepNames: true,
      comments: { legal: true, annotation: false, jsdoc: false },
      dir: '.',
      sourcemap: 'hidden',
    })
    await build.close()
    const [{ code: script, map }] = output
    const { mappings = '', sources = [], names = [] } = map ?? {}
    return { script, mappings, names, sources: sources.map(sourcePath) }
  } catch (error) {
    const [first = error as RolldownLog] = (error as { readonly errors?: readonly RolldownLog[] }).errors ?? []
    throw new NotBundled(problemOf(first))
  }
}

function sourcePath(source: string | null): string | null {
  if (source === null || source === ENTRY) return null
  const path = resolve(source.replace(INDEX_ALIAS, 'index.'))
  return isOwnModule(path) ? null : path
}

const nameOf = (module = ENTRY): string => portablePath('.', module)

/** Formats a bundler error as one line, with its source location. */
function problemOf({ code, message }: RolldownLog): string {
  const text = stripVTControlCharacters(message).replaceAll(INDEX_ALIAS, 'index.')
  const place = /─\[ (.+?) \]/.exec(text)?.[1]
  const problem = (text.split('\n')[0] ?? '')
    .replace(/^\[\w+\] /, '')
    .replace(/by ".*authoring.library\.js"\./, 'by etalon/contracts in the sandbox')
  const said = code === 'INVALID_TLA_FORMAT' ? 'the sandbox has no top-level await' : problem
  return place === undefined || place.startsWith(ENTRY) ? said : `${said}, at ${place}`
}

/** Reads a source file with normalized encoding and line endings, so that git or an editor cannot change the hash. */
function sourceText(path: string): string {
  const bytes = readFileSync(path)
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes).replace(/\r\n?/g, '\n')
  } catch {
    throw new Error(`${path} is not saved as UTF-8`)
  }
}

function pluginOf(entry: string): Plugin {
  return {
    name: 'sandbox',
    async resolveId(name, importer, { kind }) {
      if (name === ENTRY) return name
      if (name === 'etalon/contracts') return library()
      // A package's `browser` field may replace or omit a Node module, so try to resolve the import before rejecting
      // it.
      const found = /^etalon($|\/)/.test(name) ? undefined : await this.resolve(name, importer, { kind })
      if (found === undefined || (isBuiltin(name) && (found === null || found.external !== false))) {
        const rule = 'The sandbox supports only etalon/contracts and plain JavaScript packages'
        throw new Error(`${nameOf(importer)} imports ${name}. ${rule}`)
      }
      if (found === null || found.id.includes('node_modules')) return found
      return { ...found, id: found.id.replace(/(?<=[/\\])index\.(?=\w+$)/, INDEX_ALIAS) }
    },
    load(id) {
      if (id === ENTRY) return entry
      const path = id.replace(INDEX_ALIAS, 'index.')
      return /\.([cm]?[jt]s|json)$/.test(path) && existsSync(path) ? sourceText(path) : null
    },
    // Let the bundler drop unused etalon modules, except the built-in replacements, which work through side effects.
    transform: (_code, id) =>
      isOwnModule(id) && !id.startsWith(resolve(guest('select'), '../builtins')) ? { moduleSideEffects: false } : null,
  }
}
