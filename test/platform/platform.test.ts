import { spawn, spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { platformFindings } from '../../src/node/checkup/platform-checkup.ts'
import { whyOnlyForTrials } from '../../src/platform/system.ts'
import { grantsToStrangers } from '../../src/platform/windows-acl.ts'

it('no file outside src/platform and src/sim mentions process.platform, process.getuid, process.geteuid, /dev/tty or symlinkSync', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
  const others = files.filter((it) => it.endsWith('.ts') && !/^(platform|sim)\//.test(it))
  const unportable = /process\.(platform|gete?uid)|\/dev\/tty|\bsymlinkSync\b/
  expect(others.length).toBeGreaterThan(500)
  expect(others.filter((it) => unportable.test(readFileSync(`src/${it}`, 'utf8')))).toEqual([])
})

const USER = 'S-1-5-21-1004336348-1177238915-682003330-1001'

it.each([
  ['names only the user', `D:PAI(A;;FA;;;${USER})`, false],
  ['is inherited in a profile', `D:AI(A;ID;FA;;;SY)(A;ID;FA;;;BA)(A;ID;FA;;;${USER})`, false],
  ['denies guests', `D:(D;;FA;;;BG)(A;;FA;;;${USER})`, false],
  ['is inherited from the root of a drive', 'D:AI(A;ID;FA;;;BA)(A;ID;0x1200a9;;;BU)(A;ID;0x1301bf;;;AU)', true],
  ['lets everyone read', `D:P(A;;FA;;;${USER})(A;;FR;;;WD)`, true],
  ['lets the users of the domain read', `D:(A;;FR;;;${USER.replace('1001', '513')})`, true],
  ['is missing', 'D:NO_ACCESS_CONTROL', true],
])('the permission check correctly classifies a Windows ACL that %s', (_, list, isShared) => {
  expect(grantsToStrangers(list)).toBe(isShared)
})

describe('doctor', () => {
  const warnings = (platform: NodeJS.Platform, node: string, day: string) =>
    platformFindings({ whyUnfit: whyOnlyForTrials(platform), node, nowMs: Date.parse(day) }).map((it) => it.text)

  it('gives no warning on Linux with a maintained Node version', () => {
    expect(warnings('linux', '26.14.0', '2027-01-01')).toEqual([])
    expect(warnings('linux', '26.14.0', '2029-04-01')).toEqual([])
  })

  it('explains why macOS and Windows are only for trials', () => {
    expect(warnings('darwin', '26.14.0', '2027-01-01')).toEqual([expect.stringContaining('F_FULLFSYNC')])
    expect(warnings('win32', '26.14.0', '2027-01-01')).toEqual([expect.stringContaining('cannot sync a folder')])
  })

  it('warns about a Node version that has reached its end of life', () => {
    expect(warnings('linux', '26.14.0', '2029-05-02')).toEqual([
      'Node 26 reached its end of life on 2029-04-30, and gets no security fixes',
    ])
  })
})

const hasScript = spawnSync('script', ['--version']).status === 0
if (!hasScript) process.stderr.write('no `script` of util-linux: the tests with a terminal are skipped\n')

it.skipIf(!hasScript).each([
  ['is not shown, and can be corrected', 'grüne Wiesx\u007fe\r', 'grüne Wiese'],
  ['is empty after Ctrl-C', 'abc\u0003', ''],
])('a typed passphrase %s', async (_, typed, expected) => {
  const module = new URL('../../dist/src/platform/processes.js', import.meta.url)
  const program = `import('${module}').then((it) => console.log(Buffer.from(it.readHiddenLine('Say: ')).toString('hex')))`
  const terminal = spawn('script', ['--quiet', '--command', `'${process.execPath}' -e "${program}"`, '/dev/null'])
  await new Promise((resolve) => terminal.stdout.once('readable', resolve))
  terminal.stdin.write(typed)
  expect(await text(terminal.stdout)).toBe(`Say: \r\n${Buffer.from(expected).toString('hex')}\r\n`)
})
