import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { cleanCommit, recordedCommit, recordIdentity } from '../scripts/build/build-identity.mjs'
import { otherBuild } from '../src/apps/operations/running-checkup.ts'
import { RELEASE } from '../src/base/release.ts'
import { buildLines } from '../src/cli/status/build-lines.ts'
import { buildFinding } from '../src/node/checkup/build-checkup.ts'
import { readBuildIdentity } from '../src/platform/build-identity.ts'
import { sumsOf, sumsText } from '../src/platform/program-files.ts'
import { stateOf } from './cli/states.ts'

const HASH = 'a'.repeat(64)
const COMMIT = 'c'.repeat(40)

let root: string
const at = (path: string): string => join(root, path)

function write(path: string, text = path): void {
  mkdirSync(dirname(at(path)), { recursive: true })
  writeFileSync(at(path), text)
}

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'etalon-build-')))
})

afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(root, { recursive: true })
})

describe('the commit of a build', () => {
  const AUTHOR = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false']
  const env = { PATH: process.env.PATH }
  const git = (...args: readonly string[]): string =>
    execFileSync('git', [...AUTHOR, ...args], { cwd: root, env, encoding: 'utf8' }).trim()

  beforeEach(() => {
    for (const path of ['src/a.ts', 'README.md', 'vendor/etalon/src/a.ts']) write(path)
    write('.gitignore', '*.log\n')
    git('init', '--quiet')
    git('add', '--all')
    git('commit', '--quiet', '--message', 'first')
  })

  it('is HEAD, also after a commit without changes, and beside files that are no sources', () => {
    git('commit', '--quiet', '--allow-empty', '--message', 'second')
    write('receipt.json')
    expect(cleanCommit(root)).toBe(git('rev-parse', 'HEAD'))
  })

  it.each<[string, () => unknown]>([
    ['a source was changed', () => write('src/a.ts', 'changed')],
    ['another tracked file was changed', () => write('README.md', 'changed')],
    ['a source was deleted', () => rmSync(at('src/a.ts'))],
    ['a change was staged', () => git('mv', 'src/a.ts', 'src/b.ts')],
    ['a source is untracked', () => write('scripts/new.mjs')],
    ['a source is ignored', () => write('dashboard/public/a.log')],
    ['git overlooks the changes of a source', () => git('update-index', '--assume-unchanged', 'src/a.ts')],
    ['there is no repository', () => rmSync(at('.git'), { recursive: true })],
    ['git is not installed', () => vi.stubEnv('PATH', root)],
  ])('is unknown if %s', (_, change) => {
    change()
    expect(cleanCommit(root)).toBeUndefined()
  })

  it('is not that of an enclosing repository, even in one of its hooks', () => {
    expect(cleanCommit(at('vendor/etalon'))).toBeUndefined()
    vi.stubEnv('GIT_DIR', at('.git'))
    write('copy/.gitignore', '*.log\n')
    for (const path of ['src/a.ts', 'README.md', 'vendor/etalon/src/a.ts']) write(`copy/${path}`, path)
    expect(cleanCommit(at('copy'))).toBeUndefined()
  })

  it('replaces the recorded one, and leaves the hash as it is', () => {
    write('SHA256SUMS')
    recordIdentity(root, { version: RELEASE, commit: COMMIT })
    const { hash } = readBuildIdentity(at('build.json')) ?? {}
    expect(recordedCommit(root)).toBe(COMMIT)
    recordIdentity(root, { version: RELEASE, commit: undefined })
    expect(readBuildIdentity(at('build.json'))).toStrictEqual({ hash })
  })
})

it.each([
  ['is missing', undefined],
  ['is not JSON', '{'],
  ['is null', 'null'],
  ["is a host program's", JSON.stringify({ hash: HASH, commit: COMMIT })],
  ["is another release's", JSON.stringify({ etalon: '0.0.1', hash: HASH })],
  ['has no valid hash', JSON.stringify({ etalon: RELEASE, hash: [HASH] })],
])('a build has no identity if its file %s', (_, text) => {
  if (text !== undefined) write('dist/build.json', text)
  expect(readBuildIdentity(at('dist/build.json'))).toBeUndefined()
  expect(buildFinding(root)).toMatchObject({
    isGood: true,
    isWarning: true,
    text: expect.stringContaining('not checked'),
  })
})

describe('etalon doctor', () => {
  const FILES = ['package.json', 'dist/src/a.js', 'dist/bundle/cli/a.js', 'dist/bundle/cli/B.js']
  const writeSums = () => write('dist/SHA256SUMS', sumsText(sumsOf(root, FILES)))
  let hash: string | undefined

  beforeEach(() => {
    for (const path of FILES) write(path)
    writeSums()
    recordIdentity(at('dist'), { version: RELEASE, commit: COMMIT })
    hash = readBuildIdentity(at('dist/build.json'))?.hash
  })

  it('confirms the hash, which covers neither the bill of materials nor the dependencies', () => {
    for (const path of ['dist/sbom.cdx.json', 'node_modules/level/index.js']) write(path)
    const text = `the program files match the hash ${hash}, commit cccccccccccc`
    expect(buildFinding(root)).toEqual({ what: 'build', isGood: true, text })
  })

  it.each<[string, () => unknown]>([
    ['dist/src/a.js was changed', () => appendFileSync(at('dist/src/a.js'), ' ')],
    ['dist/bundle/cli/a.js is missing', () => rmSync(at('dist/bundle/cli/a.js'))],
    ['dist/dashboard/assets/b.js was added', () => write('dist/dashboard/assets/b.js')],
    ['dist/kernel/4 was added, and 2 more', () => Array.from('0123456', (name) => write(`dist/kernel/${name}`))],
  ])('reports both hashes, and that %s', (ending, change) => {
    change()
    const { isGood, text } = buildFinding(root)
    expect(isGood).toBe(false)
    expect(text).toMatch(new RegExp(`^the program files have the hash \\w{64} instead of ${hash}: .*${ending}$`))
  })

  it('is not misled by a list that was updated along with a file', () => {
    write('package.json', 'changed')
    writeSums()
    expect(buildFinding(root)).toMatchObject({ isGood: false, text: expect.stringContaining('SHA256SUMS or') })
  })

  it('reports a list that cannot be read', () => {
    rmSync(at('dist/SHA256SUMS'))
    expect(buildFinding(root)).toMatchObject({ isGood: false, text: expect.stringContaining('cannot be read') })
  })

  it('warns if the replica runs another build of this release', () => {
    const findings = (changes: object) =>
      otherBuild(stateOf(0, { release: RELEASE, ...changes }).status, { hash: HASH })
    expect(findings({ build: { hash: HASH, commit: COMMIT } })).toEqual([])
    expect(findings({ release: '0.1.0' })).toEqual([])
    expect(findings({ build: { hash: 'b' } })).toMatchObject([
      { isWarning: true, text: 'the replica runs another build: b' },
    ])
    expect(findings({})).toMatchObject([{ isWarning: true, text: 'the replica does not report its build' }])
  })
})

it('etalon status names the replicas of each build, unless all report the same', () => {
  const lines = (...builds: readonly ({ hash: string; commit?: string } | undefined)[]) =>
    buildLines(builds.map((build, id) => stateOf(id, build && { build }).status))
  const a = { hash: 'a', commit: COMMIT }
  expect(lines(a, a)).toEqual(['build: a, commit cccccccccccc'])
  expect(lines(a, undefined, a, { hash: 'b' })).toEqual([
    'build of replicas 0, 2: a, commit cccccccccccc',
    'build of replica 3: b',
  ])
  expect(lines({ hash: 'a\nb' })[0]).not.toContain('\n')
})
