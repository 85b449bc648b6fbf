// Writes the list of program files with their hashes, and the bill of materials.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  buildHashOf,
  filesIn,
  PROGRAM_FOLDERS,
  SUMS_FILE,
  sumsOf,
  sumsText,
} from '../../dist/src/platform/program-files.js'
import { installedPackage, recordedPackages } from './bundled-packages.mjs'
import { sbomText } from './sbom.mjs'
import { shippedModules } from './unreached.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

// package.json counts, because its `exports` and `imports` decide which files are loaded.
const sums = sumsOf(root, ['package.json', ...filesIn(root, PROGRAM_FOLDERS), ...shippedModules(root)])
writeFileSync(join(root, SUMS_FILE), sumsText(sums))

/** @type {(path: string, description: string, packages: import('./sbom.mjs').Package[]) => import('./sbom.mjs').Part} */
const part = (path, description, packages) => ({ path, description, packages, sha256: sums.get(path) })

const parts = [
  part('dist/bundle/cli', 'The command line', recordedPackages('cli')),
  part('dist/bundle/library', 'The library', recordedPackages('library')),
  part('dist/dashboard/assets', 'The dashboard', recordedPackages('dashboard')),
  part('dist/dashboard/verify.html', 'The verification page', recordedPackages('verify-page')),
  part('dist/kernel/sha256.wasm', "etalon's own SHA-256 kernel", []),
  part('dist/sandbox/engine-1.wasm', 'The sandbox engine, rewritten to count fuel', [
    installedPackage('@jitl/quickjs-wasmfile-release-sync'),
  ]),
  ...manifest.bundleDependencies.map((name) =>
    part(`node_modules/${name}`, 'A bundled dependency', [installedPackage(name)]),
  ),
  part('node_modules/libxml2-wasm', 'The XML engine. It is not in the package: npm installs this exact version', [
    installedPackage('libxml2-wasm'),
  ]),
]
writeFileSync(join(root, 'dist/sbom.cdx.json'), sbomText(manifest, parts, buildHashOf(sums)))
