// Builds the dashboard, and the verification page as one file that works without a server.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'
import { recordPackages } from './bundled-packages.mjs'
import { compactTexts } from './compact-texts.mjs'
import { leanCurves } from './lean-curves.mjs'
import { leanProtobuf } from './lean-protobuf.mjs'
import { licensesOf } from './licenses.mjs'
import { pureDoors } from './pure-doors.mjs'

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
/** The methods that no page calls, by module. A bundler keeps them, and all that they import. */
const UNUSED_METHODS = {
  '/client/calls/submissions.ts': 'async |#send|#mayBeKept',
  '/client/client.ts':
    'async (?:encode|submit|outcome|quorumState|channel|content|block|#nextHeight|keys|entries|status)|contract<|blocks\\(',
  '/client/light-client.ts': 'statement(?:Signature)?Problem\\(',
  '/meters/lists/registry.ts':
    'async (?:\\*scan|missing|value|demandRole)|get latestHeight|sawHeight|licence\\(|#has\\(',
}
const withoutUnusedMethods = {
  name: 'without-unused-methods',
  enforce: 'pre',
  transform(code, id) {
    const [, names] = Object.entries(UNUSED_METHODS).find(([path]) => id.endsWith(path)) ?? []
    return names === undefined ? undefined : code.replace(new RegExp(`^ {2}(?:${names}).*?^ {2}\\}$`, 'gms'), '')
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
/** The pages show no remedy of their own errors, because those are written for the SDK and the commands. */
const withoutRemedies = {
  name: 'without-remedies',
  enforce: 'pre',
  load: (id) =>
    id.endsWith('/base/error-catalogue.ts')
      ? "export const ERRORS = new Proxy({}, { get: () => ({ remedy: '' }) })"
      : undefined,
  transform: (code, id) =>
    id.includes('/node_modules/')
      ? undefined
      : code.replace(/(?<=\bremedy(?::| =)\s+)(?:'[^'\\\n]*'|"[^"\\\n]*"|`.*`(?=,$))/gm, "''"),
}
/** The pages draw QR codes only as SVG, and set only their error correction and border. */
const svgCodesOnly = {
  name: 'svg-codes-only',
  transform(code, id) {
    if (!id.endsWith('/node_modules/qr/index.js')) return undefined
    return code
      .replace(/^ +if \(output === '(?!svg)[\w-]+'\)\n.*\n/gm, '')
      .replace(/(?<!['"])\bopts\.(?:version|encoding|mask|textEncoder|scale|optimize)\b/g, 'undefined')
      .replace("optEnc === 'mixed'", 'false')
  },
}
/** Calls outside comments that declare a schema, a table, a method or a query. */
const DECLARING_CALL = /\b(?=(?:Type\.\w+|object|table|defineMethod|defineQuery)\()(?<!\.|function |^\s*\/?\*.*)/gm
/** The pages import a contract's modules for their tables and rules. These calls only build values, so unused ones can go. */
const pureSchemas = {
  name: 'pure-schemas',
  transform: (code, id) =>
    id.includes('/src/contracts/') ? code.replace(DECLARING_CALL, '/* @__PURE__ */ ') : undefined,
}
/** Classic JSX calls are shorter than automatic ones, because they pass children as arguments. They need this import. */
const classicJsx = {
  name: 'classic-jsx',
  enforce: 'pre',
  transform: (code, id) =>
    id.endsWith('.tsx') ? `import { h as $h, Fragment as $Fragment } from 'preact';${code}` : undefined,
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
    leanCurves,
    leanProtobuf,
    withoutDevices,
    withoutChannels,
    withoutQuorums,
    withoutTableLists,
    withoutUnusedMethods,
    pureTypebox,
    usedMessages(),
    withoutRemedies,
    svgCodesOnly,
    pureSchemas,
    classicJsx,
    workersAsChunks,
  ],
  oxc: { jsx: { runtime: 'classic', pragma: '$h', pragmaFrag: '$Fragment' } },
}
const settings = {
  emptyOutDir: true,
  reportCompressedSize: false,
  chunkSizeWarningLimit: 800,
  modulePreload: false,
  rolldownOptions: {
    // The timings would appear in the output of `npm start` on a slow machine.
    checks: { bundlerTimings: false },
    treeshake: { propertyReadSideEffects: false },
    optimization: { inlineConst: { mode: 'all', pass: 3 } },
  },
}

// Relative addresses also work under the path prefix of a proxy.
const dashboard = await build({
  ...common,
  base: './',
  plugins: [...common.plugins, await compactTexts()],
  build: { ...settings, outDir: out },
})
writeFileSync(join(out, 'licenses.txt'), licensesOf(dashboard.output))
recordPackages('dashboard', dashboard.output)

const alone = join(out, 'alone')
const input = join(root, 'verify.html')
const page = await build({
  ...common,
  publicDir: false,
  worker: { plugins: () => [pureDoors, leanCurves] },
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
