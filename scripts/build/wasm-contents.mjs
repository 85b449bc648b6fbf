// The C libraries that are compiled into the WebAssembly engines. npm knows nothing of them.

/**
 * @typedef {object} Library
 * @property {string} name
 * @property {string} [version]
 * @property {string} purl
 * @property {string} license
 * @property {string} source the address of its repository
 * @property {string} description
 */

/** Both engines are built with Emscripten. Neither package records its version. @type {readonly Library[]} */
const EMSCRIPTEN = [
  {
    name: 'emscripten',
    purl: 'pkg:github/emscripten-core/emscripten',
    license: 'MIT OR NCSA',
    source: 'https://github.com/emscripten-core/emscripten',
    description: "The compiler's runtime, in a version that the engine's package does not record",
  },
  {
    name: 'musl',
    purl: 'pkg:generic/musl',
    license: 'MIT',
    source: 'https://git.musl-libc.org/cgit/musl',
    description: "Emscripten's C library, in a version that the engine's package does not record",
  },
]

/** By the name and then the version of the npm package. @type {Record<string, Record<string, Library>>} */
const ENGINES = {
  '@jitl/quickjs-wasmfile-release-sync': {
    // The package's README names the version and the commit.
    '0.32.0': {
      name: 'quickjs',
      version: '2025-09-13+f1139494',
      purl: 'pkg:github/bellard/quickjs@f1139494d18a2053630c5ed3384a42bb70db3c53',
      license: 'MIT',
      source: 'https://github.com/bellard/quickjs',
      description: 'The JavaScript engine of the sandbox',
    },
  },
  'libxml2-wasm': {
    // The history of the package's repository names this version for 0.7.0 and 0.7.1. The binary names none.
    '0.7.2': {
      name: 'libxml2',
      version: '2.15.1',
      purl: 'pkg:generic/libxml2@2.15.1',
      license: 'MIT',
      source: 'https://github.com/jameslan/libxml2',
      description: 'The XML parser, from a fork. The version is that of libxml2-wasm 0.7.1, because 0.7.2 records none',
    },
  },
}

/**
 * @param {{ name: string, version: string }} npmPackage
 * @returns {readonly Library[]}
 * @throws if an engine was upgraded without this list
 */
export function compiledInto({ name, version }) {
  if (!Object.hasOwn(ENGINES, name)) return []
  const library = ENGINES[name][version]
  if (library === undefined)
    throw new Error(`add the contents of ${name} ${version} to scripts/build/wasm-contents.mjs`)
  return [library, ...EMSCRIPTEN]
}
