import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { delimiter, dirname, join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { temporaryFolder } from '../cli/support.ts'
import { installAsDependency, repositoryAt, run } from '../releases/installs.ts'
import { auditedHash } from '../support/audit-recipe.ts'
import { readBom } from '../support/bill-of-materials.ts'

/** Builds one commit in several ways. `OTHER_NODES` lists more Node executables, separated by commas. */

const OTHER_NODES = process.env.OTHER_NODES?.split(',') ?? []
if (OTHER_NODES.length === 0) console.warn('OTHER_NODES is not set: all builds use this Node')

const at = temporaryFolder()
const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8')
const identityIn = (root: string) => JSON.parse(read(root, 'dist/build.json'))
const SETUP = "import('./scripts/setup.mjs').then((steps) => steps[process.argv[1]]({ checkTypes: false }))"
const AUTHOR = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false']

const CLONES = [
  { folder: 'a', env: ['TZ=Pacific/Kiritimati', 'LC_ALL=tr_TR.UTF-8', 'NODE_ENV=development'] },
  { folder: 'deeper/b ü', env: ['TZ=America/St_Johns', 'LC_ALL=C', 'NODE_ENV=test'] },
].map((clone, i) => ({ ...clone, node: OTHER_NODES[i] ?? process.execPath }))
type Clone = (typeof CLONES)[number]
const first = CLONES[0] as Clone

const inClone = ({ folder, env, node }: Clone, ...args: readonly string[]): Promise<string> =>
  run(at(folder), 'env', ...env, `PATH=${dirname(node)}${delimiter}${process.env.PATH}`, node, ...args)
const build = (clone: Clone, step = 'setup') => inClone(clone, '--eval', SETUP, step)
const headOf = async (folder: string): Promise<string> => (await run(at(folder), 'git', 'rev-parse', 'HEAD')).trim()

let installed: string

async function buildClone(clone: Clone): Promise<void> {
  await run(at(), 'git', 'clone', '--quiet', 'repository', clone.folder)
  await build(clone)
  for (const name of ['client', 'verify']) await inClone(clone, 'scripts/build/pack.mjs', name)
}

beforeAll(async () => {
  await repositoryAt(at('repository'))
  const installing = installAsDependency(at('app'), `git+file://${at('repository')}`)
  const results = await Promise.allSettled([installing, ...CLONES.map(buildClone)])
  for (const result of results) if (result.status === 'rejected') throw result.reason
  installed = (await installing).home
}, 3_600_000)

describe('builds of one commit', () => {
  it.each(['SHA256SUMS', 'build.json', 'sbom.cdx.json'])('have the same %s', (name) => {
    for (const { folder } of CLONES) expect(read(at(folder), 'dist', name)).toBe(read(installed, 'dist', name))
    for (const part of ['client', 'verify']) {
      const [a, b] = CLONES.map(({ folder }) => read(at(folder), `dist/${part}-package`, name))
      expect(a).toBe(b)
    }
  })

  it('report that commit, and the hash that an auditor computes', async () => {
    const { build } = JSON.parse(await run(at('app'), at('app/node_modules/.bin/etalon'), '--version', '--json'))
    expect(build).toEqual({ hash: auditedHash(installed), commit: await headOf('repository') })
  })
})

it("the bills of materials pass CycloneDX's strict validation, and their package URLs and licences parse", async () => {
  const tools = ['@cyclonedx/cyclonedx-library@10.5.1', 'packageurl-js@2', 'spdx-expression-parse@5']
  const peers = ['ajv@8', 'ajv-formats@3', 'ajv-formats-draft2019@1']
  mkdirSync(at('tools'))
  await run(at('tools'), 'npm', 'install', '--prefix', '.', '--legacy-peer-deps', '--no-audit', ...tools, ...peers)
  const tool = createRequire(at('tools/index.js'))
  const validator = new (tool('@cyclonedx/cyclonedx-library').Validation.JsonStrictValidator)('1.6')
  for (const part of ['.', 'client-package', 'verify-package']) {
    const path = at(first.folder, 'dist', part, 'sbom.cdx.json')
    expect(await validator.validate(read(path))).toBeNull()
    expect(await validator.validate(read(path).replace('"MIT"', '"Mine"'))).not.toBeNull()
    for (const { purl, licenses = [] } of readBom(path).components) {
      if (purl !== undefined) expect(tool('packageurl-js').PackageURL.fromString(purl).toString()).toBe(purl)
      for (const { expression } of licenses) if (expression) tool('spdx-expression-parse')(expression)
    }
  }
})

it('a checkout never keeps a commit that its program was not built from', async () => {
  const root = at(first.folder)
  const original = identityIn(root)
  const rebuilt = (step?: string) => build(first, step).then(() => identityIn(root))

  await run(root, 'git', ...AUTHOR, 'commit', '--quiet', '--allow-empty', '--message', 'empty')
  const current = { ...original, commit: await headOf(first.folder) }
  expect(await rebuilt()).toEqual(current)

  expect(await rebuilt('setupSources')).toEqual(current)

  // A file that was edited in dist/ must not become a part of the build.
  const chunk = join(root, 'dist/bundle/cli/main.js')
  const code = read(chunk)
  appendFileSync(chunk, '\n')
  expect(await rebuilt()).toEqual(current)
  writeFileSync(chunk, code)

  const source = join(root, 'src/base/release.ts')
  const text = read(source)
  appendFileSync(source, '((')
  await expect(build(first)).rejects.toThrow('release.ts')
  expect(existsSync(join(root, 'dist/build.json'))).toBe(false)

  writeFileSync(source, `${text}globalThis.edited = true\n`)
  const edited = await rebuilt()
  expect([edited.commit, edited.hash === original.hash]).toEqual([undefined, false])

  // Sources that differ from the last build are no build.
  writeFileSync(source, text)
  await build(first, 'setupSources')
  expect(existsSync(join(root, 'dist/build.json'))).toBe(false)
  expect(await rebuilt()).toEqual(current)
}, 1_800_000)
