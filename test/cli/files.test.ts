import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { truncateSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { readStoredConfig } from '../../src/node/config/config.ts'
import { readSecretText } from '../../src/node/keys/keystore.ts'
import { readBinaryFile } from '../../src/platform/whole-file.ts'
import { testKey } from '../contracts/pki-support.ts'
import { BUILT, inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const GENESIS = ['--genesis', 'test/fixtures/1e5742b/network/genesis.json']
const KEY = ['--public-key', at('key')]
writeFileSync(at('key'), testKey('p256', 933).key)

describe('a file on the command line', () => {
  it.each([0, 1, 65_535, 65_536, 1_200_000])(
    'is read in full if it exactly fills a limit of %i bytes, and rejected if it is one byte longer',
    (size) => {
      const bytes = randomBytes(size)
      writeFileSync(at('sized'), bytes)
      expect(readBinaryFile(at('sized'), size).equals(bytes)).toBe(true)
      writeFileSync(at('sized'), 'x', { flag: 'a' })
      expect(() => readBinaryFile(at('sized'), size)).toThrow(
        `it has ${size + 1} bytes, more than the limit of ${size}`,
      )
    },
  )

  it('may be a pipe that is longer than one chunk', () => {
    writeFileSync(at('source'), `<values>${' '.repeat(200_000)}</values>`)
    const line = 'cat "$0" | "$1" "$2" meter verify /dev/stdin'
    const { stdout } = spawnSync('sh', ['-c', line, at('source'), process.execPath, BUILT], { encoding: 'utf8' })
    expect(stdout).toBe('the container has no records\n')
  })

  it('is refused if it is standard input and exceeds the size limit', () => {
    const line = '"$0" "$1" query logbook subjects - < /dev/zero'
    const { stderr } = spawnSync('sh', ['-c', line, process.execPath, BUILT], { encoding: 'utf8' })
    expect(stderr).toContain('cannot read standard input: it is longer than the limit')
  })

  it.each([readSecretText, readStoredConfig])('is rejected if it is an oversized secret or config (%#)', (read) => {
    writeFileSync(at('secret'), '', { mode: 0o600 })
    truncateSync(at('secret'), 2 ** 30)
    expect(() => read(at('secret'))).toThrow('it has 1073741824 bytes')
    expect(() => read(at('absent'))).toThrow('the file does not exist')
  })

  it('is refused if it never ends', async () => {
    const { exit, stderr } = await inProcess('meter', 'verify', '/dev/zero')
    expect([exit, stderr]).toEqual([2, expect.stringContaining('it is longer than the limit of 16777216 bytes')])
  })

  it.each([
    ['meter verify', []],
    ['verify', GENESIS],
    ['meter check-record', GENESIS],
    ['log verify-export', GENESIS],
    ['genesis', []],
  ])('is rejected as too large by etalon %s if its size is 1 GiB', async (command, options) => {
    writeFileSync(at('large'), '')
    truncateSync(at('large'), 2 ** 30)
    const outcome = await inProcess(...command.split(' '), at('large'), ...options, '--json')
    const error = { code: 'cli/unreadable', message: expect.stringContaining('it has 1073741824 bytes') }
    expect([outcome.exit, lastJson(outcome)]).toMatchObject([2, { error }])
  })
})

describe('etalon meter verify', () => {
  it.each([
    ['absent.xml', []],
    ['absent.xml', KEY],
    ['./absent record', KEY],
    ['absent.ocmf', [...KEY, '--format', 'ocmf']],
  ])('reports that the file %s does not exist (%#)', async (name, options) => {
    const { exit, stderr } = await inProcess('meter', 'verify', name, ...options)
    expect([exit, stderr]).toEqual([2, expect.stringContaining(`cannot read ${name}: the file does not exist`)])
  })

  it.each([[[]], [KEY]])(
    'says that no such file exists if the argument is neither a record nor an existing file (%#)',
    async (options) => {
      expect((await inProcess('meter', 'verify', 'absent', ...options)).stderr).toContain(
        'no file with this name exists',
      )
    },
  )

  it('does not follow an @path reference inside a file', async () => {
    writeFileSync(at('pointer'), `@${at('absent')}`)
    expect((await inProcess('meter', 'verify', at('pointer'), ...KEY)).stdout).toMatch(/^signature malformed/)
  })

  it('reports a file in an unknown format', async () => {
    writeFileSync(at('letter'), 'Dear customer')
    expect((await inProcess('meter', 'verify', at('letter'))).stderr).toContain(
      'letter is not in a known signed record format',
    )
  })

  it('reports a container without records', async () => {
    writeFileSync(at('empty.xml'), '<values></values>')
    const outcome = await inProcess('meter', 'verify', at('empty.xml'))
    expect(outcome).toMatchObject({ exit: 1, stdout: 'the container has no records\n' })
  })
})
