import { describe, expect, it } from 'vitest'
import { Refused } from '../../../src/apps/postgres/permanent-errors.js'
import { settingsOf } from '../../../src/apps/postgres/settings.js'

describe('a PostgreSQL URL', () => {
  it.each([
    [
      'u@[::1]:1,b/d',
      {
        hosts: [
          { address: '::1', port: 1 },
          { address: 'b', port: 5432 },
        ],
        session: 'read-write',
      },
    ],
    ['u@/', { hosts: [{ address: 'localhost' }, { address: '/var/run/postgresql' }], database: 'u', session: 'any' }],
    ['u@realm:p@s:s%zz 100%@h/d', { user: 'u@realm', parameters: { password: 'p@s:s%zz 100%' } }],
    ['h/d?user=u@realm&options=-c+a%3Db#note', { user: 'u@realm', parameters: { options: '-c a=b' } }],
    ['u@h/d?ssl=true', { sslMode: 'verify-full' }],
    ['u@h/d?ssl=0', { sslMode: 'disable' }],
    ['u@h/d?ssl=no-verify', { sslMode: 'no-verify' }],
    ['u@h/d?sslrootcert=ca.pem', { sslMode: 'require' }],
    ['u@h/d?schema=public&uselibpqcompat=true', { ignored: ['schema'] }],
    ['u@h/d?password=se&cret=1', { ignored: ['an unknown parameter'] }],
  ])('is parsed into connection settings: %s', (rest, expected) => {
    expect(settingsOf(`postgres://${rest}`, {})).toMatchObject(expected)
  })

  it.each([
    'u:secret#@h/d',
    'u:1/secret@h/d',
    'u:1/secret@h',
    'u:1?secret@h/d',
    'u:1?a=secret@h/d',
    'u:a@secret/b@h/d',
    'u:secret@h:65536/d',
    'u:secret@h/d?sslmode=secret',
    'u:secret@h/d?port=1,2',
    'u:secret@h/d?connect_timeout=soon',
  ])('is rejected without revealing its password: %s', (rest) => {
    const read = () => settingsOf(`postgres://${rest}`, {})
    expect(read).toThrow(Refused)
    expect(read).not.toThrow('secret')
  })
})
