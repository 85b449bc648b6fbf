// Writes a part of etalon as an npm package of its own, without the dependencies of a replica.
//
//   node scripts/build/pack.mjs client|verify [FOLDER]    the default folder is dist/client-package or dist/verify-package

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import ts from 'typescript'
import { buildHashOf, filesIn, sumsOf, sumsText } from '../../dist/src/platform/program-files.js'
import { asPublished } from './as-published.mjs'
import { cleanCommit, recordedCommit, recordIdentity } from './build-identity.mjs'
import { installedPackage, packagesOf, recordedPackages } from './bundled-packages.mjs'
import { licensesOf } from './licenses.mjs'
import { pureDoors } from './pure-doors.mjs'
import { sbomText } from './sbom.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const compiled = join(root, 'dist/src')
const [part, folder = join(root, `dist/${part}-package`)] = process.argv.slice(2)
const out = resolve(folder)
const comments = { jsdoc: false, legal: true }

const { version, license, engines, dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

/** Bundles an entry point of the client with everything but the WebSocket. By default, it also runs in browsers. */
async function bundle(entry, file, { minify = false, ...options } = {}) {
  const input = join(compiled, 'entries', entry)
  const build = await rolldown({ input, platform: 'browser', plugins: [pureDoors, asPublished], ...options })
  const { output } = await build.write({
    file: join(out, file),
    codeSplitting: false,
    minify,
    comments: { ...comments, annotation: !minify },
  })
  return output
}

async function client() {
  const output = await bundle('client.js', 'index.js', { external: ['#web-socket'] })
  const forNode = await bundle('client-node.js', 'node.js', { external: ['#web-socket'], platform: 'node' })
  const browser = await bundle('browser.js', 'browser.js', { minify: true })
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

/** The package has no libsodium, so OpenSSL verifies Ed25519, with the same verdicts. */
async function verify() {
  const external = 'libxml2-wasm'
  const input = { main: join(compiled, 'cli/verifier-main.js'), index: join(compiled, 'entries/verify.js') }
  const build = await rolldown({ input, platform: 'node', external, plugins: [pureDoors, asPublished] })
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
