import { mkdirSync, writeFileSync } from 'node:fs'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { tlsWarningOf } from '../../../src/apps/postgres/credentials.ts'
import { settingsOf } from '../../../src/apps/postgres/settings.ts'
import { inProcess, temporaryFolder } from '../../cli/support.ts'

const CERTIFICATE = "does not check the server's certificate; write sslmode=verify-full"
const NAME = "does not check the name in the server's certificate; write sslmode=verify-full"
const PLAIN = 'and may use plain text; write sslmode=verify-full'

describe('the weak TLS warning', () => {
  const at = temporaryFolder()
  const warningOf = (rest: string, env: NodeJS.ProcessEnv = {}): string | undefined =>
    tlsWarningOf(settingsOf(`postgres://u@${rest}`, env))
  beforeEach(() => void vi.stubEnv('HOME', at()))
  afterEach(() => vi.unstubAllEnvs())

  it.each([
    ['h/d?sslmode=prefer', PLAIN],
    ['h/d?sslmode=allow', PLAIN],
    ['/d?host=/run,h&sslmode=prefer', PLAIN],
    ['h/d?sslmode=require', CERTIFICATE],
    ['h/d?sslmode=no-verify&sslrootcert=system', CERTIFICATE],
    ['h/d?sslmode=prefer&sslrootcert=ca.pem', NAME],
    ['h/d?sslmode=verify-ca&sslrootcert=ca.pem', NAME],
  ])('states which certificate check is missing for the URL %s', (rest, expected) => {
    expect(warningOf(rest)).toContain(expected)
  })

  it.each([
    'h/d?sslmode=verify-full&sslrootcert=ca.pem',
    'h/d',
    'localhost/d',
    'h/d?sslrootcert=ca.pem',
    'h/d?ssl=true',
    'h/d?sslmode=verify-ca',
    'h/d?sslmode=require&sslrootcert=system',
    'h/d?sslmode=disable',
    '/d?host=/run&sslmode=require',
  ])('is not printed with %s', (rest) => {
    expect(warningOf(rest)).toBeUndefined()
  })

  it('takes environment variables and the root certificate in the home folder into account', () => {
    expect(warningOf('h/d', { PGSSLMODE: 'verify-full' })).toBeUndefined()
    expect(warningOf('h/d', { PGSSLMODE: 'require', PGSSLROOTCERT: 'ca.pem' })).toContain(NAME)
    mkdirSync(at('home/.postgresql'), { recursive: true })
    writeFileSync(at('home/.postgresql/root.crt'), 'root')
    vi.stubEnv('HOME', at('home'))
    expect(warningOf('h/d?sslmode=verify-ca')).toContain(NAME)
  })

  // The wrong option ends each command before it connects.
  it.each(['feed URL --from x', 'gateway --data URL --workers x'])('is printed once by etalon %s', async (line) => {
    const args = line.replace('URL', 'postgres://u:secret@127.0.0.1/d?sslmode=require').split(' ')
    const { stderr } = await inProcess(...args)
    expect(stderr.split('\n').filter((it) => it.startsWith('warning'))).toEqual([expect.stringContaining(CERTIFICATE)])
    expect(stderr).not.toContain('secret')
  })
})
