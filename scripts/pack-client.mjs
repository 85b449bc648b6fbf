// Writes the client as an npm package of its own, without the dependencies of a replica: to dist/client-package, or to the
// folder that the first argument names.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import ts from 'typescript'
import { licensesOf } from './licenses.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const compiled = join(root, 'dist/src')
const out = resolve(process.argv[2] ?? join(root, 'dist/client-package'))
const CATALOGUE = join(compiled, 'base/error-catalogue.js')
const WIRE = join(compiled, 'codec/generated/wire.js')

const { version, license, engines, dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

/** Bundles an entry point with everything but the WebSocket. The result runs in Node and in browsers. */
async function bundle(entry, file, { minify = false, ...options } = {}) {
  const input = join(compiled, 'client', entry)
  // protobufjs requires `long`, but codec/protobuf.ts turns it off.
  const build = await rolldown({ input, platform: 'browser', resolve: { alias: { long: false } }, ...options })
  const comments = { jsdoc: false, legal: true }
  const { output } = await build.write({ file: join(out, file), codeSplitting: false, minify, comments })
  return output
}

/** Reduces the catalogue to the errors that a bundle raises. A replica sends its errors with their remedies. */
async function onlyErrorsOf(output) {
  const { ERRORS } = await import(CATALOGUE)
  const modules = output.flatMap((chunk) => Object.entries(chunk.modules))
  const sources = modules.filter(([id]) => id !== CATALOGUE).map(([, { code }]) => code ?? '')
  const raised = Object.entries(ERRORS).filter(([code]) => sources.some((source) => source.includes(`"${code}"`)))
  const errors = Object.fromEntries(raised.map(([code, { remedy }]) => [code, { remedy }]))
  const load = (id) => (id === CATALOGUE ? `export const ERRORS = ${JSON.stringify(errors)}` : undefined)
  return { name: 'only-errors-of-client', load }
}

/** Removes the messages of the protocol between replicas: all that neither a bundle nor one of its messages names. */
function onlyMessagesOf(output) {
  const modules = output.flatMap((chunk) => Object.entries(chunk.modules))
  const generated = readFileSync(WIRE, 'utf8')
  const definition = /^ {4}etalon\.(\w+) = \(function\(\) \{$.*?^ {4}\}\)\(\);$/gms
  const messages = new Map([...generated.matchAll(definition)].map(([code, name]) => [name, code]))
  const namesIn = (code) => [...code.matchAll(/\b(?:wire|etalon)\.([A-Z]\w*)/g)].map(([, name]) => name)
  const used = new Set(modules.flatMap(([id, { code }]) => (id === WIRE ? [] : namesIn(code ?? ''))))
  for (const name of used) for (const part of namesIn(messages.get(name) ?? '')) used.add(part)
  const code = generated.replace(definition, (whole, name) => (used.has(name) ? whole : ''))
  return { name: 'only-messages-of-client', load: (id) => (id === WIRE ? code : undefined) }
}

/** etalon.proto defines no services. */
const withoutRpc = {
  name: 'without-rpc',
  load: (id) => (id.endsWith('/protobufjs/src/rpc.js') ? 'module.exports = {}' : undefined),
}

/** Copies the declarations that the entry points need. */
function copyTypes(...entries) {
  const paths = entries.map((entry) => join(compiled, 'client', entry))
  const program = ts.createProgram(paths, { module: ts.ModuleKind.NodeNext, noLib: true, types: [] })
  for (const { fileName } of program.getSourceFiles())
    cpSync(fileName, join(out, 'types', relative(compiled, fileName)))
}

const manifest = {
  name: 'etalon-client',
  version,
  description: 'Client of etalon networks: submits transactions, and verifies receipts and state',
  license,
  type: 'module',
  engines,
  sideEffects: false,
  exports: {
    '.': { types: './types/client/index.d.ts', default: './index.js' },
    './browser': { types: './types/client/browser/index.d.ts', default: './browser.js' },
  },
  imports: { '#web-socket': { browser: './web-socket.js', default: 'ws' } },
  dependencies: { ws: dependencies.ws },
  bundleDependencies: ['ws'],
}

rmSync(out, { recursive: true, force: true })
const whole = await bundle('index.js', 'index.js', { external: ['#web-socket'] })
const draft = await bundle('browser/index.js', 'browser.js')
const plugins = [withoutRpc, await onlyErrorsOf(draft), onlyMessagesOf(draft)]
await bundle('browser/index.js', 'browser.js', { minify: true, plugins })
copyTypes('index.d.ts', 'browser/index.d.ts')
cpSync(join(compiled, 'client/browser/web-socket.js'), join(out, 'web-socket.js'))
cpSync(join(root, 'node_modules/ws'), join(out, 'node_modules/ws'), { recursive: true })
cpSync(join(root, 'LICENSE'), join(out, 'LICENSE'))
cpSync(join(root, 'src/client/README.md'), join(out, 'README.md'))
writeFileSync(join(out, 'licenses.txt'), licensesOf(whole))
writeFileSync(join(out, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`)
