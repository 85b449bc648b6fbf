import { readdirSync, readFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { build } from 'rolldown'
import { describe, expect, it } from 'vitest'

/** A package that contracts use is part of their behaviour. An installation must get the version that was replayed. */

interface Manifest {
  readonly version: string
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
}

const manifestOf = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))

/** Dependencies of pinned packages that cannot affect a result, with the reason. */
const HARMLESS: Readonly<Record<string, string>> = {
  'protobufjs > long': 'src/protocol/codec/protobuf.ts turns it off',
  'sodium-native > bare-assert': 'checks the types of arguments',
  'sodium-native > require-addon': 'finds the binary, which sodium-native contains',
  'sodium-native > which-runtime': 'names the platform',
}

/** Returns the packages that files import or require, directly or through other files of the project. */
async function packagesOf(input: string[]): Promise<string[]> {
  const found = new Set<string>()
  const isPackage = (path: string): boolean => {
    if (path.startsWith('.') || isAbsolute(path) || input.includes(path)) return false
    if (!path.startsWith('node:')) found.add(/^(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? path)
    return true
  }
  const transform = (code: string): void => {
    for (const [, path = ''] of code.matchAll(/createRequire\([^)]*\)\('([^']+)'\)/g)) isPackage(path)
  }
  const plugins = [{ name: 'required', transform }]
  await build({ input, platform: 'node', external: isPackage, plugins, write: false, logLevel: 'silent' })
  return [...found].sort()
}

describe('consensus-critical packages', async () => {
  const sources = ['src/contracts', 'src/base/crypto', 'src/protocol/codec'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((file) => /(?<!\.d)\.ts$/.test(file))
      .map((file) => join(folder, file)),
  )
  const packages = await packagesOf(sources)
  // The bundles contain most of them, and an installation from git builds the bundles.
  const pinned = { ...manifestOf('.').dependencies, ...manifestOf('.').devDependencies }

  it('are detected even if they are imported indirectly or loaded with `require`', () => {
    expect(packages).toEqual(expect.arrayContaining(['@scure/base', 'protobufjs', 'sodium-native', 'typebox']))
  })

  it.each(packages)(
    'are pinned to the installed version, along with any dependency that can affect results: %s',
    (name) => {
      const { version, dependencies = {} } = manifestOf(join('node_modules', name))
      expect(pinned[name]).toBe(version)
      // A pin of ours does not bind another package, so that package must name the same exact version.
      const loose = Object.entries(dependencies).filter(([it, range]) => !packages.includes(it) || range !== pinned[it])
      expect(loose.map(([it]) => `${name} > ${it}`).filter((edge) => !(edge in HARMLESS))).toEqual([])
    },
  )
})
