// Writes a part of etalon as an npm package of its own, without the dependencies of a replica.
//
//   node scripts/pack.mjs client|verify [FOLDER]    the default folder is dist/client-package or dist/verify-package

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import ts from 'typescript'
import { buildHashOf, filesIn, sumsOf, sumsText } from '../dist/src/node/files/program-files.js'
import { cleanCommit, recordedCommit, recordIdentity } from './build-identity.mjs'
import { installedPackage, packagesOf, recordedPackages } from './bundled-packages.mjs'
import { leanCurves } from './lean-curves.mjs'
import { leanProtobuf } from './lean-protobuf.mjs'
import { licensesOf } from './licenses.mjs'
import { pureDoors } from './pure-doors.mjs'
import { sbomText } from './sbom.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const compiled = join(root, 'dist/src')
const [part, folder = join(root, `dist/${part}-package`)] = process.argv.slice(2)
const out = resolve(folder)
const comments = { jsdoc: false, legal: true }
const CATALOGUE = join(compiled, 'base/error-catalogue.js')
const WIRE = join(compiled, 'protocol/codec/generated/wire.js')

const { version, license, engines, dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

/** Bundles an entry point of the client with everything but the WebSocket. By default, it also runs in browsers. */
async function bundle(entry, file, { minify = false, plugins = [], ...options } = {}) {
  const input = join(compiled, 'entries', entry)
  // protobufjs requires `long`, but codec/protobuf.ts turns it off.
  const build = await rolldown({
    input,
    platform: 'browser',
    resolve: { alias: { long: false } },
    plugins: [pureDoors, ...plugins],
    ...options,
  })
  const { output } = await build.write({
    file: join(out, file),
    codeSplitting: false,
    minify,
    comments: { ...comments, annotation: !minify },
  })
  return output
}

/** Places where the client only compares an error code, or where the codec returns one as data. */
const COMPARED_CODES = /(?:[!=]== |\b(?:refuse|count)\()"[^"]*"|(?:new Set\(|BY_TIME = )\[[^\]]*\]|"[^"]*":/g

/** Reduces the catalogue to the errors that a bundle raises. A replica sends its errors with their remedies. */
async function onlyErrorsOf(output) {
  const { ERRORS } = await import(CATALOGUE)
  const modules = output.flatMap((chunk) => Object.entries(chunk.modules))
  const sources = modules
    .filter(([id]) => id !== CATALOGUE)
    .map(([, { code }]) => code?.replace(COMPARED_CODES, '') ?? '')
  const raised = Object.entries(ERRORS).filter(([code]) => sources.some((source) => source.includes(`"${code}"`)))
  const errors = Object.fromEntries(raised.map(([code, { remedy }]) => [code, { remedy }]))
  const load = (id) => (id === CATALOGUE ? `export const ERRORS = ${JSON.stringify(errors)}` : undefined)
  return { name: 'only-errors-of-client', load }
}

/** Keeps only the messages that a bundle or one of its messages names, and only the encoders and decoders that it calls. */
function onlyMessagesOf(output) {
  const modules = output.flatMap((chunk) => Object.entries(chunk.modules))
  const generated = readFileSync(WIRE, 'utf8')
  const definition = /^ {4}etalon\.(\w+) = \(function\(\) \{$.*?^ {4}\}\)\(\);$/gms
  const messages = new Map([...generated.matchAll(definition)].map(([code, name]) => [name, code]))
  const namesIn = (code) => [...code.matchAll(/\b(?:wire|etalon)\.([A-Z]\w*)/g)].map(([, name]) => name)
  const callers = modules.flatMap(([id, { code }]) => (id === WIRE ? [] : (code ?? ''))).join('\n')
  /** @type {(ignored: RegExp) => Set<string>} */
  const usedExceptIn = (ignored) => {
    const used = new Set(namesIn(callers.replace(ignored, '')))
    for (const name of used) for (const part of namesIn(messages.get(name) ?? '')) used.add(part)
    return used
  }
  const used = { encode: usedExceptIn(/\bdecodeWire\([\w.]+/g), decode: usedExceptIn(/\bencodeWire\([\w.]+/g) }
  const method = /^ {8}(\w+)\.(encode|decode) = function .*?^ {8}\};$/gms
  const code = generated
    .replace(definition, (whole, name) => (used.encode.has(name) || used.decode.has(name) ? whole : ''))
    .replace(method, (whole, name, direction) => (used[direction].has(name) ? whole : ''))
  const load = (id) => (id === WIRE ? code : undefined)
  const oneOfHelpers = /^util\.oneOf[GS]etter = function.*?^\};$/gms
  const needsOneOf = code.includes('$util.oneOf')
  const transform = (source, id) =>
    id.endsWith('/protobufjs/src/util/minimal.js') && !needsOneOf ? source.replace(oneOfHelpers, '') : undefined
  return { name: 'only-messages-of-client', load, transform }
}

/** Without the parsers of records, every record of an EDL40 meter counts as one that may name a user. */
const withoutRecordParsers = {
  name: 'without-record-parsers',
  load: (id) =>
    id === join(compiled, 'metrology/formats/user.js')
      ? "import { mayBeEdl40, showsUser } from './user-fields.js'\nexport const mayNameUser = (it) => showsUser(it) || mayBeEdl40(it)"
      : undefined,
}

/** Browsers have neither `Buffer` nor native hashes, so the shortcuts for those never run. */
const withoutNodeShortcuts = {
  name: 'without-node-shortcuts',
  /** @type {(code: string, id: string) => string | undefined} */
  transform: (code, id) =>
    /\/base\/(bytes|crypto\/hash-parts)\.js$/.test(id)
      ? code.replace(/\bNodeBuffer(?= !==|\?\.)|\bsha256\.(?:asText|batchHasher)(?=\?\.)/g, '(void 0)')
      : undefined,
}

/**
 * Verifying a block's receipts together saves microseconds each, which matters only beside native signatures. A web page
 * takes far longer to sign each transaction, so it checks their proofs one by one.
 */
const withoutBulkProofs = {
  name: 'without-bulk-proofs',
  /** @type {(id: string) => string | undefined} */
  load(id) {
    if (id === join(compiled, 'protocol/codec/hash-sharing-reader.js'))
      return "import protobuf from 'protobufjs/minimal.js'\nexport const HashSharingReader = protobuf.Reader"
    if (id !== join(compiled, 'base/crypto/inclusion-verifier.js')) return undefined
    return `import { leafHash, verifyInclusion } from './merkle.js'
      export const verifyInclusions = (sha256, claims, size, root) =>
        claims.every(({ data, index, path }) => verifyInclusion(sha256, leafHash(sha256, data), index, size, path, root))`
  },
}

async function client() {
  const output = await bundle('client.js', 'index.js', { external: ['#web-socket'] })
  const forNode = await bundle('client-node.js', 'node.js', { external: ['#web-socket'], platform: 'node' })
  const draft = await bundle('browser.js', 'browser.js', { plugins: [withoutRecordParsers] })
  const plugins = [
    leanCurves,
    leanProtobuf,
    withoutBulkProofs,
    withoutNodeShortcuts,
    withoutRecordParsers,
    await onlyErrorsOf(draft),
    onlyMessagesOf(draft),
  ]
  const browser = await bundle('browser.js', 'browser.js', {
    minify: true,
    plugins,
    optimization: { inlineConst: { mode: 'all', pass: 3 } },
  })
  // Each module of a package repeats its notice.
  const path = join(out, 'browser.js')
  const code = readFileSync(path, 'utf8')
  writeFileSync(
    path,
    code.replace(/\/\*! .*?\*\/\n?/g, (notice, at) => (code.indexOf(notice.trim()) === at ? notice : '')),
  )
  cpSync(join(compiled, 'client/browser/web-socket.js'), join(out, 'web-socket.js'))
  return {
    output,
    parts: [
      { path: 'index.js', description: 'The client', packages: packagesOf(output) },
      { path: 'node.js', description: 'The client with native cryptography', packages: packagesOf(forNode) },
      { path: 'browser.js', description: 'The single file for web pages', packages: packagesOf(browser) },
    ],
    programFiles: ['browser.js', 'index.js', 'node.js', 'web-socket.js'],
    external: 'ws',
    readme: 'src/client/README.md',
    description: 'Client of etalon networks: submits transactions, and verifies receipts and state',
    sideEffects: false,
    exports: {
      '.': { types: './types/entries/client.d.ts', node: './node.js', default: './index.js' },
      './browser': { types: './types/entries/browser.d.ts', default: './browser.js' },
    },
    imports: { '#web-socket': { browser: './web-socket.js', default: 'ws' } },
  }
}

/** Leaves out the other commands, and the reader of data folders. */
const onlyVerifier = {
  name: 'only-verifier',
  /** @type {(path: string, importer?: string) => string | undefined} */
  resolveId(path, importer = root) {
    const file = relative(compiled, resolve(dirname(importer), path))
    return ['cli/program.js', 'cli/commands/ledger.js'].includes(file) ? join(compiled, 'cli/verifier.js') : undefined
  },
}

/** The package has no libsodium, so OpenSSL verifies Ed25519, with the same verdicts. */
async function verify() {
  const external = 'libxml2-wasm'
  const input = { main: join(compiled, 'cli/main.js'), index: join(compiled, 'entries/verify.js') }
  const build = await rolldown({ input, platform: 'node', external, plugins: [pureDoors, onlyVerifier] })
  // The folders are those of dist, because `--page` finds its template by a relative path.
  const { output } = await build.write({ dir: join(out, 'bundle/cli'), chunkFileNames: '[name].js', comments })
  cpSync(join(root, 'dist/dashboard/verify.html'), join(out, 'dashboard/verify.html'))
  return {
    output,
    parts: [
      { path: 'bundle/cli', description: 'The command and the library', packages: packagesOf(output) },
      {
        path: 'dashboard/verify.html',
        description: 'The verification page',
        packages: recordedPackages('verify-page'),
      },
    ],
    programFiles: filesIn(out, ['bundle', 'dashboard']),
    external,
    readme: 'src/apps/evidence/README.md',
    description: 'Verifies receipts, proofs, signed meter records and calibration certificates offline',
    bin: { 'etalon-verify': 'bundle/cli/main.js' },
    exports: { '.': { types: './types/entries/verify.d.ts', default: './bundle/cli/index.js' } },
  }
}

/** Copies the declarations of this project that the exports need. @param {Record<string, { types: string }>} exports */
function copyTypes(exports) {
  const paths = Object.values(exports).map(({ types }) => join(compiled, relative('types', types)))
  const program = ts.createProgram(paths, { module: ts.ModuleKind.NodeNext, noLib: true, types: [] })
  for (const { fileName } of program.getSourceFiles())
    if (fileName.startsWith(compiled)) cpSync(fileName, join(out, 'types', relative(compiled, fileName)))
}

/**
 * Writes the list of program files, the identity of the build and the bill of materials.
 * @param {import('./sbom.mjs').Package & { description: string, bundleDependencies: string[] }} manifest
 * @param {readonly import('./sbom.mjs').Part[]} parts
 * @param {readonly string[]} programFiles
 */
function describePackage(manifest, parts, programFiles) {
  const sums = sumsOf(out, ['package.json', ...programFiles, ...filesIn(out, ['node_modules'])])
  writeFileSync(join(out, 'SHA256SUMS'), sumsText(sums))
  // The code comes from dist/, which may be older than the checkout.
  const commit = cleanCommit(root)
  recordIdentity(out, { version, commit: recordedCommit(join(root, 'dist')) === commit ? commit : undefined })
  const dependencies = manifest.bundleDependencies.map((name) => ({
    path: `node_modules/${name}`,
    description: 'A bundled dependency',
    packages: [installedPackage(name)],
  }))
  const hashed = [...parts, ...dependencies].map((it) => ({ ...it, sha256: sums.get(it.path) }))
  writeFileSync(join(out, 'sbom.cdx.json'), sbomText(manifest, hashed, buildHashOf(sums)))
}

/**
 * Each writes its code, and returns the bundle, what it consists of, the one package that stays outside it, and its
 * fields of package.json.
 */
const write = { client, verify }[part]
if (write === undefined) throw new Error(`the package must be client or verify, not ${part}`)
rmSync(out, { recursive: true, force: true })
const { output, parts, programFiles, external, readme, ...fields } = await write()
const manifest = {
  name: `etalon-${part}`,
  version,
  license,
  type: 'module',
  engines,
  ...fields,
  dependencies: { [external]: dependencies[external] },
  bundleDependencies: [external],
}
copyTypes(fields.exports)
for (const path of [`node_modules/${external}`, 'LICENSE'])
  cpSync(join(root, path), join(out, path), { recursive: true })
cpSync(join(root, readme), join(out, 'README.md'))
writeFileSync(join(out, 'licenses.txt'), licensesOf(output))
writeFileSync(join(out, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`)
describePackage(manifest, parts, programFiles)
