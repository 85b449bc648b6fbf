// Builds the dashboard, and the verification page as one file that works without a server.
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'
import { ERRORS } from '../dist/src/base/error-catalogue.js'
import { licensesOf } from './licenses.mjs'
import { withoutLookups } from './without-lookups.mjs'

const root = fileURLToPath(new URL('../dashboard', import.meta.url))
const out = fileURLToPath(new URL('../dist/dashboard', import.meta.url))
/** protobufjs requires `long`, but codec/protobuf.ts turns it off. */
const withoutLong = {
  name: 'without-long',
  load: (id) => (id.includes('/node_modules/long/') ? 'module.exports = null' : undefined),
}
/** The pages sign only with key files, whose signatures need no conversion. */
const withoutDevices = {
  name: 'without-devices',
  load: (id) =>
    id.endsWith('/client/sign-with.ts') ? 'export const signWith = (it, text) => it.sign(text)' : undefined,
}
/** Modules of the contracts import typebox, which the pages never call. Its tables would stay as side effects. */
const pureTypebox = {
  name: 'pure-typebox',
  transform: (_code, id) => (id.includes('/node_modules/typebox/') ? { moduleSideEffects: false } : undefined),
}
/** The pages need only the remedies of errors that their own modules name. A replica sends its remedy with an error. */
function usedRemedies() {
  const sources = []
  const isCatalogue = (id) => id.endsWith('/base/error-catalogue.ts')
  return {
    name: 'used-remedies',
    load: (id) => (isCatalogue(id) ? 'export const ERRORS = USED_REMEDIES' : undefined),
    transform: (code) => void sources.push(code),
    renderChunk(chunk) {
      const used = Object.entries(ERRORS).filter(([code]) => sources.some((source) => source.includes(code)))
      const remedies = Object.fromEntries(used.map(([code, { remedy }]) => [code, { remedy }]))
      return chunk.replace('USED_REMEDIES', () => JSON.stringify(remedies))
    },
  }
}
const common = {
  root,
  configFile: false,
  logLevel: 'warn',
  plugins: [withoutLong, withoutLookups, withoutDevices, pureTypebox, usedRemedies()],
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
}
const settings = { emptyOutDir: true, reportCompressedSize: false, chunkSizeWarningLimit: 800, modulePreload: false }

// Relative addresses also work under the path prefix of a proxy.
const dashboard = await build({ ...common, base: './', build: { ...settings, outDir: out } })
writeFileSync(join(out, 'licenses.txt'), licensesOf(dashboard.output))

const alone = join(out, 'alone')
const input = join(root, 'verify.html')
const page = await build({
  ...common,
  publicDir: false,
  build: {
    ...settings,
    outDir: alone,
    cssCodeSplit: false,
    rolldownOptions: { input, output: { codeSplitting: false } },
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
