import { spawnSync } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { describe, expect, it } from 'vitest'
import { RELEASES } from '../../scripts/release/releases.mjs'
import { pathsIn, sha256Of } from './support.ts'

/**
 * These files stand for the data of users. If a build cannot read them, fix the build. To compute a hash, run this in the
 * folder of the release: `find . -type f | cut -c3- | LC_ALL=C sort | xargs sha256sum | sha256sum`
 */
const PINNED: Readonly<Record<string, string>> = {
  '138621a': '720b23402073abcc44110a2747d48b30c1f2b08457389ab94a57b152c331e80a',
  '1e5742b': '9a8fc6b5c42c7f88b573859f6c5badf21927eacf58fefd89018e3fd999ab8465',
  '33160e8': '65d3f7588be3788f016d592c5211eee634f9ccf850b23dd275a089cbc5a7adae',
  f2da1a4: '37d47ecdf959a35ef70557449dc605c5f276503ecadd8daf8fb5157c1f1c59f3',
  '26fc2e1': '4d769f234fd6e73f86bb82aa1737588a4aa99f00291c4a043ff6be43ab439c45',
  '7129efe': '47d7d1e54061d77894820639b0df26b8d90459929a57e9da4d9be8a79732bdbc',
  '5a07349': 'e429a1535598311aa1f042bebd60e1943ffb153b7ef1f964db4895c899e700ba',
  '7b6623d': '9c247f8187576bee64bbbc9c7f2d54ffd44156d8eb77e5e8f0941b2ad2443e11',
  '86d0d8d': '736c783410e8993b14754bd5c75c35e112c48fd6ab30156a5992d065e93a824f',
  f575f63: '0fa1b18743e00d6af3b3466af426a5d389153acc2ba1d7a621bcf06c8e75a332',
  '63e3b76': '6e52f87c725160790f7af2ad847ab7cf8f0c61a9a5a05a46fc57a7725d44e5d5',
  upgrades: 'd91bc8171a10c9a07481ea459c3810f50daca4555bf3c01591e6bed009d523d1',
}

describe.each([...RELEASES, 'upgrades'])('the fixture of %s', (release) => {
  it('is exactly what the release wrote', () => {
    const folder = join('test/fixtures', release)
    const files = pathsIn(folder).filter((path) => statSync(path).isFile())
    const lines = files.map((path) => `${sha256Of(readFileSync(path))}  ${relative(folder, path)}\n`)
    expect(sha256Of(lines.join(''))).toBe(PINNED[release])
  })
})

describe.each(RELEASES)('the fixture of %s', (release) => {
  it('cannot be overwritten by the recording script', () => {
    const { status, stderr } = spawnSync(process.execPath, ['scripts/release/record-fixtures.mjs', release], {
      encoding: 'utf8',
    })
    expect([status, stderr]).toEqual([1, expect.stringContaining('are never recorded again')])
  })
})
