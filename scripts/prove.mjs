// `npm run prove`. The specification is not part of the package, so it is bundled here.
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'

const program = new URL('../dist/prove.mjs', import.meta.url)
const input = fileURLToPath(new URL('../spec/main.ts', import.meta.url))
const output = { file: fileURLToPath(program) }
await build({ input, platform: 'node', external: ['z3-solver'], output, logLevel: 'silent' })
await import(program.href)
