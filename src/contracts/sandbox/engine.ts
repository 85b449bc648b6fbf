import { toHex } from '../../base/bytes.js'
import { nobleSuite } from '../../base/crypto/noble.js'
import { readEngineFile } from '../../base/engine-file.js'
import { SandboxFailed } from './faults.js'

/**
 * The engine is QuickJS in WebAssembly, rewritten by scripts/meter-wasm.mjs. It decides results and fuel, and so does every
 * file of this folder outside `guest/`. A release never changes them: a later engine gets the next number.
 */
export const ENGINE = 1

/** SHA-256 of the metered WebAssembly. */
export const ENGINE_HASH = 'a8a736ef86e6283e086025404cb448c248788ebe5ca2ef8b7087146e2c4650ed'

/**
 * Sandbox memory, including about 6 MiB for the engine.
 * @limit bytes: `runtime/contract-fault`
 */
const MEMORY_BYTES = 16 * 1024 * 1024

/** The memory of the engine, and the marks of its written pages. A store at the very end must not reach the marks. */
export const LAYOUT = { memoryBytes: MEMORY_BYTES, pageBits: 12, marksAt: MEMORY_BYTES + 64, stackBytes: 1024 * 1024 }

let compiled: WebAssembly.Module | undefined

/**
 * Gives the sandbox its engine. Only a web page must do this, because Node reads the file itself.
 * @throws SandboxFailed if these are not the bytes of the engine
 */
export function provideEngine(bytes: Uint8Array): WebAssembly.Module {
  const hash = toHex(nobleSuite.sha256(bytes))
  if (hash !== ENGINE_HASH) throw new SandboxFailed(`the engine has the hash ${hash} instead of ${ENGINE_HASH}`)
  compiled ??= new WebAssembly.Module(bytes as Uint8Array<ArrayBuffer>)
  return compiled
}

/** Compiles the engine when it is first needed, so that a network without code on its ledger pays nothing for it. */
export const engineModule = (): WebAssembly.Module => compiled ?? provideEngine(readEngineFile())
