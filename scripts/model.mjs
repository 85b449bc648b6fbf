// `npm run model`. The model is test code, which the compiler leaves out, so it is bundled here.
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'

const program = new URL('../dist/model.mjs', import.meta.url)
const input = fileURLToPath(new URL('../test/model/main.ts', import.meta.url))
await build({ input, platform: 'node', output: { file: fileURLToPath(program) }, logLevel: 'silent' })
await import(program.href)
