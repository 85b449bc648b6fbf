// Builds the dashboard, and the verification page as one file that works without a server.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'
import { ERRORS } from '../dist/src/base/error-catalogue.js'
import { recordPackages } from './bundled-packages.mjs'
import { leanProtobuf } from './lean-protobuf.mjs'
import { licensesOf } from './licenses.mjs'
import { pureDoors } from './pure-doors.mjs'
import { withoutLookups } from './without-lookups.mjs'

// With any other value, Vite builds for development, and the files get other hashes.
process.env.NODE_ENV = 'production'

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
/** The pages open no channels, which only submit transactions. */
const withoutChannels = {
  name: 'without-channels',
  load: (id) =>
    id.endsWith('/client/transport/failover.ts') ? 'export const dialersOf = undefined, inTurn = undefined' : undefined,
}
/** The pages read from one replica, so they never ask a quorum. */
const withoutQuorums = {
  name: 'without-quorums',
  load(id) {
    if (id.endsWith('/client/reads/quorum-read.ts')) return 'export class QuorumReads {}'
    const isAbsence = id.endsWith('/client/calls/absence.ts')
    return isAbsence ? 'export const searchExpired = undefined, timeOf = undefined' : undefined
  },
}
/** The pages use tables only for their keys. The async methods serve queries, and a bundler keeps unused methods. */
const withoutTableLists = {
  name: 'without-table-lists',
  enforce: 'pre',
  transform: (code, id) =>
    id.endsWith('/engine/table.ts') ? code.replace(/^ {2}async .*?^ {2}\}$/gms, '') : undefined,
}
/** The pages submit no transactions. */
const withoutSubmitting = {
  name: 'without-submitting',
  enforce: 'pre',
  transform(code, id) {
    const without = (names) => code.replace(new RegExp(`^ {2}(?:${names}).*?^ {2}\\}$`, 'gms'), '')
    if (id.endsWith('/client/calls/submissions.ts')) return without('async |#send|#mayBeKept')
    return id.endsWith('/client/client.ts') ? without('async (?:encode|submit|outcome)|contract<') : undefined
  },
}
/** The generated codec is one object with every message. The pages need only those that their modules name. */
function usedMessages() {
  const definition = /^([ \t]+)etalon\.(\w+) = \(function\(\) \{$.*?^\1\}\)\(\);$/gms
  const namesIn = (code, pattern) => Array.from(code.matchAll(pattern), ([, name]) => name)
  const used = new Set()
  return {
    name: 'used-messages',
    transform(code) {
      for (const name of namesIn(code, /\bwire\.([A-Z]\w*)/g)) used.add(name)
    },
    renderChunk(chunk) {
      const codes = new Map(Array.from(chunk.matchAll(definition), ([code, , name]) => [name, code]))
      // The loop also visits the nested messages that it adds.
      for (const name of used) for (const nested of namesIn(codes.get(name) ?? '', /\.etalon\.(\w+)/g)) used.add(nested)
      return chunk.replace(definition, (code, _, name) => (used.has(name) ? code : ''))
    },
  }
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
      if (!chunk.includes('USED_REMEDIES')) return undefined
      const used = Object.entries(ERRORS).filter(([code]) => sources.some((source) => source.includes(code)))
      const remedies = Object.fromEntries(used.map(([code, { remedy }]) => [code, { remedy }]))
      return chunk.replace('USED_REMEDIES', () => JSON.stringify(remedies))
    },
  }
}
/** Vite would bundle a worker on its own, with a second copy of the sandbox and the cryptography. A chunk shares them. */
const workersAsChunks = {
  name: 'workers-as-chunks',
  enforce: 'pre',
  transform(code, id) {
    const [url, path] = /new URL\('(\.\/[\w-]+-worker\.ts)', import\.meta\.url\)/.exec(code) ?? []
    if (url === undefined) return undefined
    const chunk = this.emitFile({ type: 'chunk', id: join(dirname(id), path) })
    return code.replace(url, `import.meta.ROLLUP_FILE_URL_${chunk}`)
  },
}
const common = {
  root,
  configFile: false,
  logLevel: 'warn',
  plugins: [
    pureDoors,
    withoutLong,
    leanProtobuf,
    withoutLookups,
    withoutDevices,
    withoutChannels,
    withoutQuorums,
    withoutTableLists,
    withoutSubmitting,
    pureTypebox,
    usedMessages(),
    usedRemedies(),
    workersAsChunks,
  ],
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
}
const settings = {
  emptyOutDir: true,
  reportCompressedSize: false,
  chunkSizeWarningLimit: 800,
  modulePreload: false,
  // The timings would appear in the output of `npm start` on a slow machine.
  rolldownOptions: { checks: { bundlerTimings: false } },
}

// Relative addresses also work under the path prefix of a proxy.
const dashboard = await build({ ...common, base: './', build: { ...settings, outDir: out } })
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
