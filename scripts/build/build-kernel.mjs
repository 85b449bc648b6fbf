// Assembles the SHA-256 kernel into dist/kernel.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import wabt from 'wabt'

const source = readFileSync(new URL('../../src/base/crypto/sha256-kernel.wat', import.meta.url))
const folder = new URL('../../dist/kernel/', import.meta.url)

const kernel = (await wabt()).parseWat('sha256-kernel.wat', new Uint8Array(source))
kernel.validate()
mkdirSync(folder, { recursive: true })
// The names show in profiles.
writeFileSync(new URL('sha256.wasm', folder), kernel.toBinary({ write_debug_names: true }).buffer)
