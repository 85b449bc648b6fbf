// Writes a software bill of materials in the CycloneDX format. It has no time or serial number, so builds agree on it.
import { readFileSync } from 'node:fs'
import { compiledInto } from './wasm-contents.mjs'

/** @typedef {import('./bundled-packages.mjs').Package} Package */
/** @typedef {{ 'bom-ref': string } & Record<string, unknown>} Component */
/**
 * @typedef {object} Part a file or folder of the package
 * @property {string} path
 * @property {string} description
 * @property {readonly Package[]} packages whose code it contains
 * @property {string} [sha256] if it is a single file
 */

/** The hash of each package's tarball in the registry, as the lock file has it, by name and version. */
const INTEGRITY = new Map(
  Object.entries(JSON.parse(readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8')).packages).map(
    ([path, { name = path.split('node_modules/').at(-1), version, integrity }]) => [`${name}@${version}`, integrity],
  ),
)

/** @type {(it: Package) => string} */
const purlOf = ({ name, version }) => `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`

/** @type {(spdx: string) => object[]} */
const licenseField = (spdx) => [spdx.includes(' ') ? { expression: spdx } : { license: { id: spdx } }]

/** @type {(it: Package) => Component} */
function npmComponent(it) {
  const [, group, name] = /^(?:(@[^/]+)\/)?(.*)$/.exec(it.name)
  const purl = purlOf(it)
  // A version that was installed by hand is not in the lock file.
  const digest = /\bsha512-(\S+)/.exec(INTEGRITY.get(`${it.name}@${it.version}`) ?? '')?.[1]
  const hashes = digest && [{ alg: 'SHA-512', content: Buffer.from(digest, 'base64').toString('hex') }]
  const licenses = licenseField(it.license)
  return { type: 'library', 'bom-ref': purl, group, name, version: it.version, purl, licenses, hashes }
}

/** @type {(it: import('./wasm-contents.mjs').Library) => Component} */
const compiledComponent = ({ license, source, ...fields }) => ({
  type: 'library',
  'bom-ref': fields.purl,
  ...fields,
  licenses: licenseField(license),
  externalReferences: [{ type: 'vcs', url: source }],
})

/** @type {(part: Part) => Component} */
const partComponent = ({ path, description, sha256 }) => ({
  type: sha256 === undefined ? 'library' : 'file',
  'bom-ref': path,
  name: path,
  description,
  hashes: sha256 && [{ alg: 'SHA-256', content: sha256 }],
})

/** @type {(refs: readonly string[]) => string[]} */
const sortedOnce = (refs) => [...new Set(refs)].sort()

/**
 * @param {Package & { description: string }} manifest of the package that is described
 * @param {readonly Part[]} parts
 * @param {string} [buildHash]
 * @returns {string} JSON
 */
export function sbomText(manifest, parts, buildHash) {
  const packages = parts.flatMap((part) => part.packages)
  const all = [...packages.map(npmComponent), ...packages.flatMap(compiledInto).map(compiledComponent)]
  const libraries = new Map(all.map((component) => [component['bom-ref'], component]))
  const contents = new Map([
    [purlOf(manifest), parts.map(({ path }) => path)],
    ...parts.map((part) => [part.path, part.packages.map(purlOf)]),
    ...packages.map((it) => [purlOf(it), compiledInto(it).map(({ purl }) => purl)]),
  ])
  const component = {
    ...npmComponent(manifest),
    type: 'application',
    description: manifest.description,
    properties: buildHash && [{ name: 'etalon:build-hash', value: buildHash }],
  }
  const bom = {
    $schema: 'http://cyclonedx.org/schema/bom-1.6.schema.json',
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { lifecycles: [{ phase: 'build' }], component },
    components: [...parts.map(partComponent), ...sortedOnce([...libraries.keys()]).map((ref) => libraries.get(ref))],
    // An empty list would claim that a package depends on nothing, which the bundler does not tell.
    dependencies: sortedOnce([...contents.keys()])
      .map((ref) => ({ ref, dependsOn: sortedOnce(contents.get(ref)) }))
      .filter(({ dependsOn }) => dependsOn.length > 0),
  }
  return `${JSON.stringify(bom, undefined, 2)}\n`
}
