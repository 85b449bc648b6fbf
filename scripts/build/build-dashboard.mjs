// Builds the dashboard, and the verification page as one file that works without a server.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'
import { asPublished } from './as-published.mjs'
import { recordPackages } from './bundled-packages.mjs'
import { licensesOf } from './licenses.mjs'
import { pureDoors } from './pure-doors.mjs'

// With any other value, Vite builds for development, and the files get other hashes.
process.env.NODE_ENV = 'production'

const root = fileURLToPath(new URL('../../dashboard', import.meta.url))
const out = fileURLToPath(new URL('../../dist/dashboard', import.meta.url))
/** Modules of the contracts import typebox, which the pages never call. Its tables would stay as side effects. */
const pureTypebox = {
  name: 'pure-typebox',
  transform: { filter: { id: /\/node_modules\/typebox\// }, handler: () => ({ moduleSideEffects: false }) },
}
/** No plugin may change a module's code. The first two only tell the bundler which modules it may leave out. */
const plugins = () => [pureDoors, pureTypebox, asPublished]
const common = { root, configFile: false, logLevel: 'warn', plugins: plugins(), worker: { plugins } }
const settings = {
  emptyOutDir: true,
  reportCompressedSize: false,
  chunkSizeWarningLimit: 2_000,
  modulePreload: false,
  rolldownOptions: {
    // The timings would appear in the output of `npm start` on a slow machine.
    checks: { bundlerTimings: false },
  },
}

// Relative addresses also work under the path prefix of a proxy.
const dashboard = await build({
  ...common,
  base: './',
  build: { ...settings, outDir: out },
})
writeFileSync(join(out, 'licenses.txt'), licensesOf(dashboard.output))
recordPackages('dashboard', dashboard.output)

const alone = join(out, 'alone')
const input = join(root, 'verify.html')
const page = await build({
  ...common,
  publicDir: false,
  build: {
    ...settings,
    outDir: alone,
    cssCodeSplit: false,
    rolldownOptions: { ...settings.rolldownOptions, input, output: { codeSplitting: false } },
  },
})
const inlined = readFileSync(join(alone, 'verify.html'), 'utf8')
  .replace(
    /<link rel="stylesheet"[^>]*href="([^"]+)"[^>]*>/,
    (_, path) => `<style>${readFileSync(alone + path, 'utf8')}</style>`,
  )
  .replace(/<script type="module"[^>]*src="([^"]+)"[^>]*><\/script>/, (_, path) => {
    // HTML ends a script at the first closing tag, also inside a string, and changes the characters NUL and CR.
    const code = readFileSync(alone + path, 'utf8')
      .replaceAll('</script', '<\\/script')
      .replaceAll('\0', '\\x00')
      .replaceAll('\r', '\\r')
    const licenses = licensesOf(page.output).replaceAll('</script', '')
    return `<script type="text/plain">${licenses}</script>\n<script type="module">${code}</script>`
  })
if (/(src|href)="\//.test(inlined)) throw new Error('the verification page still loads other files')
writeFileSync(join(out, 'verify.html'), inlined)
rmSync(alone, { recursive: true })
recordPackages('verify-page', page.output)
