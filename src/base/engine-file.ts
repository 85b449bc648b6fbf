import { nodeProcess } from './node-process.ts'

/**
 * Reads the sandbox's WebAssembly file. It is resolved through `imports` in package.json, which works from the sources,
 * the compiled files and the command-line bundle.
 * @throws Error in a browser, or in a program that bundles etalon
 */
export function readEngineFile(): Uint8Array {
  try {
    if (nodeProcess === undefined) throw new Error('this is not Node')
    const path = nodeProcess
      .getBuiltinModule('node:module')
      .createRequire(import.meta.url)
      .resolve('#sandbox-engine')
    return nodeProcess.getBuiltinModule('node:fs').readFileSync(path)
  } catch (cause) {
    throw new Error('the sandbox engine is missing. Install etalon again, and leave it outside a bundle', {
      cause,
    })
  }
}
