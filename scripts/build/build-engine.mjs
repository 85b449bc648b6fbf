// Meters the QuickJS of the pinned package, and writes it to dist/sandbox with its license.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { LAYOUT, provideEngine } from '../../src/contracts/sandbox/engine.ts'
import { meter } from './meter-wasm.mjs'

const source = new URL(import.meta.resolve('@jitl/quickjs-wasmfile-release-sync/wasm'))
const folder = new URL('../../dist/sandbox/', import.meta.url)

const metered = meter(readFileSync(source), LAYOUT)
// It throws for any other bytes than those of the engine.
provideEngine(metered)
mkdirSync(folder, { recursive: true })
copyFileSync(new URL('../LICENSE', source), new URL('LICENSE', folder))
writeFileSync(new URL('engine-1.wasm', folder), metered)
