import { toHex } from '../../base/bytes.ts'
import { nobleSuite } from '../../base/crypto/noble.ts'
import { readEngineFile } from '../../base/engine-file.ts'
import { SandboxFailed } from './faults.ts'

/**
 * The sandbox engine's number. The engine is QuickJS compiled to WebAssembly and instrumented by
 * scripts/build/meter-wasm.mjs. Results and fuel depend on the engine and on every file in this folder outside `guest/`, so
 * none of these may behave differently in a later release. A changed engine gets the next number.
 */
export const ENGINE = 1

/** SHA-256 of the metered WebAssembly. */
export const ENGINE_HASH = 'a8a736ef86e6283e086025404cb448c248788ebe5ca2ef8b7087146e2c4650ed'

/**
 * Sandbox memory, including about 6 MiB for the engine.
 * @limit bytes. Beyond the limit: `runtime/contract-fault`
 */
const MEMORY_BYTES = 16 * 1024 * 1024

/**
 * The memory layout: the engine's memory, followed by one dirty flag (mark) per page, which records that the page was
 * written to. A gap between the two keeps a write at the very end of the memory from overwriting the flags.
 */
export const LAYOUT = { memoryBytes: MEMORY_BYTES, pageBits: 12, marksAt: MEMORY_BYTES + 64, stackBytes: 1024 * 1024 }

let compiled: WebAssembly.Module | undefined

/**
 * Supplies the engine's WebAssembly to the sandbox. Only web pages need to call this, because in Node the file is
 * loaded automatically.
 * @throws SandboxFailed if the bytes do not have the engine's hash
 */
export function provideEngine(bytes: Uint8Array): WebAssembly.Module {
  const hash = toHex(nobleSuite.sha256(bytes))
  if (hash !== ENGINE_HASH) throw new SandboxFailed(`the engine has the hash ${hash} instead of ${ENGINE_HASH}`)
  compiled ??= new WebAssembly.Module(bytes as Uint8Array<ArrayBuffer>)
  return compiled
}

/** Compiles the engine on first use, so that a network without deployed code pays nothing for it. */
export const engineModule = (): WebAssembly.Module => compiled ?? provideEngine(readEngineFile())
