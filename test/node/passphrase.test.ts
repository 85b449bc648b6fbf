import { readFileSync, writeFileSync } from 'node:fs'
import { afterEach, expect, it, vi } from 'vitest'
import { encryptSecret, readNewPassphrase, readSecretFile } from '../../src/node/keys/index.ts'
import { inProcess, temporaryFolder } from '../cli/support.ts'

const at = temporaryFolder()
afterEach(() => void vi.unstubAllEnvs())

function file(name: string, text: string): string {
  writeFileSync(at(name), `${text}\n`, { mode: 0o600 })
  return at(name)
}

it('a new passphrase needs 12 characters, however many bytes they take', () => {
  const short = expect.objectContaining({ code: 'keys/short-passphrase' })
  for (const text of ['x'.repeat(11), '🔑'.repeat(11), 'e\u0301'.repeat(11)]) {
    expect(() => readNewPassphrase(file('new', text))).toThrow(short)
    vi.stubEnv('ETALON_PASSPHRASE_FILE', at('new'))
    expect(() => readNewPassphrase()).toThrow(short)
  }
  expect(readNewPassphrase(file('new', 'x'.repeat(12)))).toBe('x'.repeat(12))
})

it('a key file with a shorter passphrase still opens, and a refused change leaves it alone', async () => {
  const path = file('key', JSON.stringify(encryptSecret('{"a":1}', 'old')))
  const before = readFileSync(path, 'utf8')
  vi.stubEnv('ETALON_PASSPHRASE_FILE', file('old', 'old'))
  const { stderr } = await inProcess('keys', 'encrypt', path, '--new-passphrase-file', file('new', 'short'))
  expect(stderr).toContain('keys/short-passphrase')
  expect([readFileSync(path, 'utf8'), readSecretFile(path)]).toEqual([before, { a: 1 }])
})
