import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { type Declaration, formatCodeFile, readCodeFile } from '../../contracts/code/code-file.ts'
import type { SourceMap } from '../../contracts/debug/stack-trace.ts'
import { hashText } from '../../contracts/engine/text.ts'
import { ENGINE } from '../../contracts/sandbox/engine.ts'
import { SandboxFault } from '../../contracts/sandbox/faults.ts'
import { LOAD_FUEL_MAX, machineOfCalls, type Program, Programs } from '../../contracts/sandbox/sandbox.ts'
import { builtinsFor } from './builtins.ts'
import { type Bundle, bundle, guest, NotBundled } from './bundle.ts'
import type { CodeFile } from './proven-code.ts'
import { rewrite } from './rewrite.ts'

/** Builds a code file from a source file. Even during the build, the source runs only in the sandbox. */

/** A code file, with the amount of fuel needed to load it. */
export interface BuiltCode extends CodeFile {
  readonly loadFuel: number
  /** The source map, with absolute paths in `sources`. */
  readonly sourceMap: SourceMap
}

const SERVERS: Readonly<Record<Declaration['kind'], readonly [module: string, serve: string]>> = {
  contract: ['serve-contract', 'serveContract'],
  algorithm: ['serve-algorithm', 'serveAlgorithm'],
}

/**
 * Builds a TypeScript or JavaScript file together with its imports. The same sources and packages always produce the
 * same file.
 * @throws EtalonError `code/invalid`
 */
export async function buildCode(source: string): Promise<BuiltCode> {
  if (!existsSync(source)) throw invalid(source, 'does not exist')
  const describing = await scriptOf(source, ['declare', 'declare'], (call) => `() => JSON.stringify(${call})`)
  const declared = inSandbox(source, describing.script, ({ image }) => {
    const machine = machineOfCalls()
    machine.begin(image, LOAD_FUEL_MAX, () => '')
    return { engine: ENGINE, ...JSON.parse(machine.send('')) } as Declaration
  })
  const { script, ...map } = await scriptOf(source, SERVERS[declared.kind], (call) => call)
  const text = formatCodeFile(declared, script)
  const declaration = readCodeFile(text)
  if ('problem' in declaration)
    throw invalid(source, `builds to a file that the ledger would refuse: ${declaration.problem}`)
  const hash = hashText(nativeSuite, text)
  const mappings = linesAbove(formatCodeFile(declared, '')) + map.mappings
  const sourceMap = { version: 3, ...map, mappings, x_etalon_code: hash }
  return { text, hash, declaration, loadFuel: checkLoads(source, text), sourceMap }
}

/**
 * Checks that a file loads in the sandbox, and returns the fuel that this uses.
 * @throws EtalonError `code/invalid`
 */
export const checkLoads = (path: string, text: string): number => inSandbox(path, text, ({ fuel }) => fuel)

const invalid = (source: string, problem: string): EtalonError =>
  new EtalonError('code/invalid', `${source} ${problem}`)

/** Returns the source map mappings for unmapped text that precedes the code: one semicolon per line. */
const linesAbove = (text: string): string => text.replace(/[^\n]/g, '').replaceAll('\n', ';')

/**
 * Loads a script in the sandbox and passes it to `use`. An error message quotes the failing line, because the author
 * never sees the bundled script.
 */
function inSandbox<T>(source: string, script: string, use: (program: Program) => T): T {
  try {
    return use(new Programs(0).get({ hash: '', text: () => script }))
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    const [, message, line] = /^(.*?)(?: \(line (\d+)\))?$/s.exec(error.message) ?? []
    const quoted = script.split('\n')[Number(line) - 1]?.trim() ?? ''
    // Do not quote a line that only throws or closes a block, because it would add nothing to the message.
    const place = /\w/.test(quoted) && !quoted.includes('throw ') ? `, at: ${quoted.slice(0, 120)}` : ''
    throw invalid(source, `cannot run in the sandbox: ${message}${place}`)
  }
}

/**
 * Bundles a source file with one of the sandbox's guest modules, and prepends the built-in replacements they need.
 * @param exported returns the source text of the expression to export as `etalon`. Its argument is the source text of a
 * call to the guest module's function
 */
async function scriptOf(
  source: string,
  [module, name]: readonly [string, string],
  exported: (call: string) => string,
): Promise<Bundle> {
  try {
    const main = await bundle(`import { select } from ${JSON.stringify(guest('select'))}
import { ${name} } from ${JSON.stringify(guest(module))}
import * as source from ${JSON.stringify(resolve(source))}
export default ${exported(`${name}(select(source))`)}`)
    const script = await rewrite(main.script)
    const { modules, removals } = builtinsFor(script)
    const imports = modules.map((it) => `import ${JSON.stringify(guest(`builtins/${it}`))}\n`).join('')
    const prelude = removals + (imports === '' ? '' : (await bundle(imports)).script)
    return { ...main, script: prelude + script, mappings: linesAbove(prelude) + main.mappings }
  } catch (error) {
    throw error instanceof NotBundled ? invalid(source, `cannot be bundled: ${error.message}`) : error
  }
}
