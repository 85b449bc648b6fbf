import { existsSync, readFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { Plugin, RolldownLog } from 'rolldown'
import type { ESTree } from 'rolldown/utils'
import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import { encodingOf } from '../../base/file-text.js'
import { type Declaration, formatCodeFile, readCodeFile } from '../../contracts/code/code-file.js'
import { hashText } from '../../contracts/engine/text.js'
import { ENGINE } from '../../contracts/sandbox/engine.js'
import { SandboxFault } from '../../contracts/sandbox/faults.js'
import { LOAD_FUEL_MAX, machineOfCalls, type Program, Programs } from '../../contracts/sandbox/sandbox.js'
import type { CodeFile } from './proven-code.js'

/** Bundles a source for the sandbox. The source runs only in the sandbox, also here. */

/** A file of code, with the fuel that loading it takes. */
export interface BuiltCode extends CodeFile {
  readonly loadFuel: number
}

const ENTRY = 'entry.js'
/** The bundler names the variables of an index file after its folder. Under this name, the folder is not in the hash. */
const INDEX_ALIAS = 'index__.'
const SERVERS: Readonly<Record<Declaration['kind'], readonly [module: string, serve: string]>> = {
  contract: ['serve-contract', 'serveContract'],
  algorithm: ['serve-algorithm', 'serveAlgorithm'],
}

/** Returns the path of a compiled module of src/contracts/sandbox/guest. */
const guest = (name: string): string => createRequire(import.meta.url).resolve(`#sandbox-guest/${name}`)

/**
 * Builds a TypeScript or JavaScript file with all that it imports. The same sources and packages give the same file.
 * @throws EtalonError `code/invalid`
 */
export async function buildCode(source: string): Promise<BuiltCode> {
  if (!existsSync(source)) throw invalid(source, 'does not exist')
  const describing = await bundle(source, ['declare', 'declare'], (call) => `() => JSON.stringify(${call})`)
  const declared = inSandbox(source, describing, ({ image }) => {
    const machine = machineOfCalls()
    machine.begin(image, LOAD_FUEL_MAX, () => '')
    return { engine: ENGINE, ...JSON.parse(machine.send('')) } as Declaration
  })
  const script = await bundle(source, SERVERS[declared.kind], (call) => call)
  await checkTaggedTemplates(source, script)
  const text = formatCodeFile(declared, script)
  const declaration = readCodeFile(text)
  if ('problem' in declaration)
    throw invalid(source, `gives a file that the ledger would refuse: ${declaration.problem}`)
  return { text, hash: hashText(nativeSuite, text), declaration, loadFuel: checkLoads(source, text) }
}

/** Returns the fuel that loading a file takes. @throws EtalonError `code/invalid` */
export const checkLoads = (path: string, text: string): number => inSandbox(path, text, ({ fuel }) => fuel)

const invalid = (source: string, problem: string): EtalonError =>
  new EtalonError('code/invalid', `${source} ${problem}`)

/** A file of code has escapes for other characters than ASCII. A tag such as `String.raw` would see the escapes. */
async function checkTaggedTemplates(source: string, script: string): Promise<void> {
  const { parseSync } = await import('rolldown/utils')
  const pending: unknown[] = [parseSync(ENTRY, script).program]
  for (const value of pending) {
    if (typeof value !== 'object' || value === null) continue
    for (const child of Object.values(value)) pending.push(child)
    const node = value as ESTree.Node
    if (node.type !== 'TaggedTemplateExpression') continue
    const [character] = /[^\t\n -~]/u.exec(node.quasi.quasis.map((part) => part.value.raw).join('')) ?? []
    if (character !== undefined)
      throw invalid(source, `has ${JSON.stringify(character)} in a tagged template. Insert it there as a value`)
  }
}

/** Loads a script, and uses it. A fault quotes its line, because the author does not have the script. */
function inSandbox<T>(source: string, script: string, use: (program: Program) => T): T {
  try {
    return use(new Programs(0).get({ hash: '', text: () => script }))
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    const [, message, line] = /^(.*?)(?: \(line (\d+)\))?$/s.exec(error.message) ?? []
    const quoted = script.split('\n')[Number(line) - 1]?.trim() ?? ''
    // A line that throws, or only closes a block, adds nothing to the message.
    const place = /\w/.test(quoted) && !quoted.includes('throw ') ? `, at: ${quoted.slice(0, 120)}` : ''
    throw invalid(source, `cannot run in the sandbox: ${message}${place}`)
  }
}

/** @param exported returns the expression of the function `etalon`, from a call of the guest's function */
async function bundle(
  source: string,
  [module, name]: readonly [string, string],
  exported: (call: string) => string,
): Promise<string> {
  const entry = `import ${JSON.stringify(guest('globals'))}
import { select } from ${JSON.stringify(guest('select'))}
import { ${name} } from ${JSON.stringify(guest(module))}
import * as source from ${JSON.stringify(resolve(source))}
export default ${exported(`${name}(select(source))`)}`
  const { rolldown } = await import('rolldown')
  try {
    const build = await rolldown({
      input: ENTRY,
      platform: 'browser',
      plugins: [pluginOf(entry)],
      // A tsconfig.json in a folder above would change the hash.
      tsconfig: false,
      transform: { target: 'es2023' },
      // The paths of the modules would tie the hash to this machine.
      experimental: { attachDebugInfo: 'none' },
      onLog(_level, log): void {
        if (log.code === 'UNRESOLVED_IMPORT') throw new Error(`it imports ${log.exporter}, which is not installed`)
      },
    })
    // The directive goes inside, because a strict script would keep the name `etalon` to itself.
    const options = {
      format: 'iife',
      name: 'etalon',
      strict: false,
      intro: "'use strict';",
      codeSplitting: false,
    } as const
    const { output } = await build.generate({ ...options, comments: { legal: true, annotation: false, jsdoc: false } })
    await build.close()
    return output[0].code
  } catch (error) {
    const [first = error as RolldownLog] = (error as { readonly errors?: readonly RolldownLog[] }).errors ?? []
    throw invalid(source, `cannot be bundled: ${problemOf(first)}`)
  }
}

/** Returns an error of the bundler in one line, with its place. */
function problemOf({ code, message }: RolldownLog): string {
  const text = stripVTControlCharacters(message).replaceAll(INDEX_ALIAS, 'index.')
  const place = /─\[ (.+?) \]/.exec(text)?.[1]
  const problem = (text.split('\n')[0] ?? '')
    .replace(/^\[\w+\] /, '')
    .replace(/by ".*guest.library\.js"\./, 'by etalon/contracts in the sandbox')
  const said = code === 'INVALID_TLA_FORMAT' ? 'the sandbox has no top-level await' : problem
  return place === undefined || place.startsWith(ENTRY) ? said : `${said}, at ${place}`
}

/** Returns a source as git and every editor would agree on it. */
function sourceText(path: string): string {
  const bytes = readFileSync(path)
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes).replace(/\r\n?/g, '\n')
  } catch {
    throw new Error(`${path} is not saved as UTF-8`)
  }
}

function pluginOf(entry: string): Plugin {
  const ownFolder = resolve(guest('library'), '../../../..')
  return {
    name: 'sandbox',
    async resolveId(name, importer, { kind }) {
      if (name === ENTRY) return name
      if (name === 'etalon/contracts') return guest('library')
      if (isBuiltin(name) || /^etalon($|\/)/.test(name))
        throw new Error(`it imports ${name}. The sandbox has only etalon/contracts, and packages of plain JavaScript`)
      const found = await this.resolve(name, importer, { kind })
      if (found === null || found.id.includes('node_modules')) return found
      return { ...found, id: found.id.replace(/(?<=[/\\])index\.(?=\w+$)/, INDEX_ALIAS) }
    },
    load(id) {
      if (id === ENTRY) return entry
      const path = id.replace(INDEX_ALIAS, 'index.')
      return /\.([cm]?[jt]s|json)$/.test(path) && existsSync(path) ? sourceText(path) : null
    },
    // What the contract does not use of etalon is left out.
    transform: (_code, id) =>
      id.startsWith(ownFolder) && id !== guest('globals') ? { moduleSideEffects: false } : null,
  }
}
