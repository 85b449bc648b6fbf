// Bundles the CLI and the library with their dependencies. Node loads a few large files several times faster than 2,000
// small ones, and npm need not install what the bundles contain. Other bundlers, also for browsers, start from them too.

import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { esmExternalRequirePlugin } from 'rolldown/plugins'
import { portablePath } from '../../dist/src/platform/files.js'
import { asPublished } from './as-published.mjs'
import { recordPackages } from './bundled-packages.mjs'
import { licensesOf } from './licenses.mjs'
import { pureDoors } from './pure-doors.mjs'
import { leaveOutUnreached } from './unreached.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
/** Packages that load native code or workers by their path, and `leven`, which is in the tarball (see prepare.mjs). */
const EXTERNAL = ['level', 'leven', /^libxml2-wasm/, /^rolldown/, 'sodium-native']
/** pino is one of them too. Fastify's `require` of it becomes an import, which the bundler of a host program can follow. */
const pinoOutside = () => esmExternalRequirePlugin({ external: ['pino'] })
/** The host program decides what these resolve to: its platform's WebSocket, and its own copy of the tracing API. */
const CHOSEN_BY_THE_HOST = ['#web-socket', '@opentelemetry/api']

/**
 * The library's `require`, for the Node modules that its CommonJS dependencies load. The bundler's own imports
 * `node:module` into every chunk, which no browser has, and needs `import.meta.url`, which a host's CommonJS bundle
 * lacks. It throws for anything else, so that `ws` does without its optional add-ons.
 */
const REQUIRE_BUILT_IN = `function require(name) {
	const found = process.getBuiltinModule(name);
	if (found === undefined) throw new Error("Cannot find module " + name);
	return found;
}`

const COMPILED = join(root, 'dist/src/')
const SEALED = join(COMPILED, 'sealed/')
const SIGNATURE_WORKER = { 'signature-worker': 'dist/src/node/workers/signature-worker.js' }

/**
 * Leaves the measuring algorithms outside, so that the files which an auditor examines are those that run.
 * @param {string} folder of the bundle
 * @returns {import('rolldown').Plugin}
 */
const sealedOutside = (folder) => ({
  name: 'sealed-outside',
  resolveId(path, importer = root) {
    const file = resolve(dirname(importer), path)
    return file.startsWith(SEALED) ? { id: portablePath(folder, file), external: true } : undefined
  },
})

/** Applies to etalon's own imports only. prom-client needs the tracing API even if the host has not installed it. */
const hostChoosesOutside = {
  name: 'host-chooses-outside',
  /** @type {(name: string, importer?: string) => { id: string, external: true } | undefined} */
  resolveId: (name, importer = root) =>
    CHOSEN_BY_THE_HOST.includes(name) && importer.startsWith(COMPILED) ? { id: name, external: true } : undefined,
}

/**
 * Writes dist/bundle/NAME. Its entry points share their chunks, so each class exists once.
 * @param {string} name
 * @param {Record<string, string>} input the compiled module of each entry point
 * @param {{ plugins?: readonly import('rolldown').Plugin[] } & import('rolldown').OutputOptions} options
 * @returns {Promise<string>} the licenses of the bundled packages
 */
async function writeBundle(name, input, { plugins = [], ...options } = {}) {
  // As deep as the folders of dist/src, so that URLs relative to a module remain valid.
  const folder = join(root, 'dist/bundle', name)
  const bundle = await rolldown({
    cwd: root,
    input,
    platform: 'node',
    external: EXTERNAL,
    plugins: [pureDoors, pinoOutside(), sealedOutside(folder), ...plugins, asPublished],
    makeAbsoluteExternalsRelative: false,
    // hdr-histogram-js looks for zlib with `eval`, and uses pako if that fails. The timings would appear in the output
    // of `npm start` on a slow machine.
    checks: { eval: false, bundlerTimings: false },
  })
  rmSync(folder, { recursive: true, force: true })
  const comments = { jsdoc: false, legal: true }
  // V8 keeps a module's source in memory, and uses two bytes for every character if a single one is beyond Latin-1.
  const written = { dir: folder, chunkFileNames: '[name].js', comments, charset: 'ascii' }
  const { output } = await bundle.write({ ...written, ...options })
  recordPackages(name, output)
  return licensesOf(output)
}

/** @returns {Record<string, string>} the compiled module behind each entry point in `exports` */
function libraryEntries() {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const inputOf = (entry) => [basename(entry.default, '.js'), entry.types.replace(/\.d\.ts$/, '.js')]
  return Object.fromEntries(Object.values(exports).map(inputOf))
}

const libraryLicenses = await writeBundle(
  'library',
  { ...libraryEntries(), 'client-node': 'dist/src/entries/client-node.js', ...SIGNATURE_WORKER },
  // Programs can read the names of exported classes and functions.
  { plugins: [hostChoosesOutside], keepNames: true, polyfillRequire: false, intro: REQUIRE_BUILT_IN },
)
writeFileSync(join(root, 'dist/bundle/library/licenses.txt'), libraryLicenses)

const cliLicenses = await writeBundle('cli', {
  main: 'dist/src/cli/main.js',
  attacker: 'dist/src/apps/benchmark/attacker/main.js',
  'judge-worker': 'dist/src/apps/gateway/sorting/judge-worker.js',
  ...SIGNATURE_WORKER,
  'program-host': 'dist/src/apps/measuring/attestation/program-host.js',
})
leaveOutUnreached(root)
// npx sets this mode only when it first links the program.
chmodSync(join(root, 'dist/bundle/cli/main.js'), 0o755)
// The set-up takes this file as proof that both bundles are complete.
writeFileSync(join(root, 'dist/bundle/cli/licenses.txt'), cliLicenses)
