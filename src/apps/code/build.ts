import { existsSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { Plugin } from 'rolldown'
import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import { type Declaration, formatCodeFile, readCodeFile } from '../../contracts/code/code-file.js'
import { hashText } from '../../contracts/engine/text.js'
import { ENGINE } from '../../contracts/sandbox/engine.js'
import { SandboxFault } from '../../contracts/sandbox/faults.js'
import { LOAD_FUEL_MAX, machineOfCalls, type Program, Programs } from '../../contracts/sandbox/sandbox.js'
import type { Digest } from '../../protocol/types/index.js'

/** Bundles a source for the sandbox. The source runs only in the sandbox, also here. */

/** A file of code, with what its author wants to know. */
export interface BuiltCode {
  readonly text: string
  readonly hash: Digest
  readonly declaration: Declaration
  readonly loadFuel: number
}

const ENTRY = 'entry.js'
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
  const text = formatCodeFile(declared, await bundle(source, SERVERS[declared.kind], (call) => call))
  const declaration = readCodeFile(text)
  if ('problem' in declaration)
    throw invalid(source, `gives a file that the ledger would refuse: ${declaration.problem}`)
  const loadFuel = inSandbox(source, text, ({ fuel }) => fuel)
  return { text, hash: hashText(nativeSuite, text), declaration, loadFuel }
}

const invalid = (source: string, problem: string): EtalonError =>
  new EtalonError('code/invalid', `${source} ${problem}`)

/** Loads a script, and uses it. A fault quotes its line, because the author does not have the script. */
function inSandbox<T>(source: string, script: string, use: (program: Program) => T): T {
  try {
    return use(new Programs(0).get({ hash: '', text: () => script }))
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    const quote = (_: string, line: string): string =>
      `, at: ${script.split('\n')[Number(line) - 1]?.trim().slice(0, 120)}`
    throw invalid(source, `cannot run in the sandbox: ${error.message.replace(/ \(line (\d+)\)$/, quote)}`)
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
      transform: { target: 'es2023' },
      // The paths of the modules would tie the hash to this machine.
      experimental: { attachDebugInfo: 'none' },
      onLog(_level, log): void {
        if (log.code === 'UNRESOLVED_IMPORT') throw new Error(`it imports ${log.exporter}, which is not installed`)
      },
    })
    // The directive goes inside, because a strict script would keep the name `etalon` to itself.
    const options = { format: 'iife', name: 'etalon', strict: false, intro: "'use strict';", codeSplitting: false } as const
    const { output } = await build.generate({ ...options, comments: { legal: true, annotation: false, jsdoc: false } })
    await build.close()
    return output[0].code
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    throw invalid(source, `cannot be bundled: ${stripVTControlCharacters(message).split(/\n\s+at /)[0]}`)
  }
}

function pluginOf(entry: string): Plugin {
  const ownFolder = resolve(guest('library'), '../../../..')
  return {
    name: 'sandbox',
    resolveId(name) {
      if (name === ENTRY) return name
      if (name === 'etalon/contracts') return guest('library')
      if (isBuiltin(name) || /^etalon($|\/)/.test(name))
        throw new Error(`it imports ${name}. The sandbox has only etalon/contracts, and packages of plain JavaScript`)
      return null
    },
    load: (id) => (id === ENTRY ? entry : null),
    // What the contract does not use of etalon is left out.
    transform: (_code, id) =>
      id.startsWith(ownFolder) && id !== guest('globals') ? { moduleSideEffects: false } : null,
  }
}
