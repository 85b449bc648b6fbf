// Finds the npm packages in a bundle, from the bundler's list of its modules.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { assertCompared } from './as-published.mjs'

/** @typedef {{ name: string, version: string, license: string }} Package */
/** @typedef {readonly { moduleIds?: readonly string[] }[]} Output the files that a bundler wrote */

const root = fileURLToPath(new URL('../..', import.meta.url))
const RECORDS = join(root, 'dist/bundled')

/**
 * Returns the folder of the package that contains a module, or undefined for the modules of this project.
 * @type {(module: string) => string | undefined}
 */
const packageOf = (module) => /^(?:\/|\w:).*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(module.replaceAll('\\', '/'))?.[0]

/** @type {(output: Output) => string[]} */
const modulesOf = (output) => output.flatMap(({ moduleIds = [] }) => moduleIds)

/** @type {(output: Output) => string[]} */
export const packageFolders = (output) => [...new Set(modulesOf(output).flatMap((id) => packageOf(id) ?? []))].sort()

/** @type {(folder: string) => Package} */
function packageIn(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  return { name, version, license }
}

/** @type {(name: string) => Package} */
export const installedPackage = (name) => packageIn(join(root, 'node_modules', name))

/**
 * Returns the packages in a bundle. A bundler counts as one if it has added helper functions of its own.
 * @type {(output: Output) => Package[]}
 */
export function packagesOf(output) {
  assertCompared(modulesOf(output))
  const bundlers = ['rolldown', 'vite'].filter((name) => modulesOf(output).some((id) => id.startsWith(`\0${name}/`)))
  return [...packageFolders(output).map(packageIn), ...bundlers.map(installedPackage)]
}

/**
 * Keeps the packages of a bundle for the bill of materials, which a later step writes.
 * @type {(bundle: string, output: Output) => void}
 */
export function recordPackages(bundle, output) {
  mkdirSync(RECORDS, { recursive: true })
  writeFileSync(join(RECORDS, `${bundle}.json`), JSON.stringify(packagesOf(output)))
}

/** @type {(bundle: string) => Package[]} */
export const recordedPackages = (bundle) => JSON.parse(readFileSync(join(RECORDS, `${bundle}.json`), 'utf8'))
