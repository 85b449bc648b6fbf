// `npm run hostile`. The search is test code, which the compiler leaves out, so it is bundled here.
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'

const at = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url))
const input = [at('test/hostile/main.ts'), at('test/hostile/worker.ts')]
await build({ input, platform: 'node', output: { dir: at('dist/hostile') }, logLevel: 'silent' })
await import(new URL('../../dist/hostile/main.js', import.meta.url).href)
