import { nodeProcess } from './node-process.js'

/**
 * Reads the WebAssembly of the sandbox from the package. The name in `imports` of package.json finds it from the sources,
 * from the compiled files and from the bundle of the command line.
 * @throws Error in a web page, and in a program that has bundled etalon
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
    throw new Error('the engine of the sandbox is missing. Install etalon again, and leave it outside a bundle', {
      cause,
    })
  }
}
