import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Connector } from '../../../src/apps/postgres/connector.ts'
import { Refused } from '../../../src/apps/postgres/permanent-errors.ts'
import { settingsOf } from '../../../src/apps/postgres/settings.ts'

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
    ['u@h/d?schema=public&uselibpqcompat=true', { ignored: ['schema'] }],
    ['u@h/d?password=se&cret=1', { ignored: ['an unknown parameter'] }],
  ])('is parsed into connection settings: %s', (rest, expected) => {
    expect(settingsOf(`postgres://${rest}`, {})).toMatchObject(expected)
  })

  it.each([
    ['h,localhost,127.0.0.2,[::1],127.0.0.1.example/d', {}, 'verify-full prefer prefer prefer verify-full'],
    ['/d?host=/run,10.0.0.1', {}, 'prefer verify-full'],
    ['/d', {}, 'prefer prefer'],
    ['/d', { PGHOST: 'h', PGSSLMODE: '' }, 'verify-full'],
    ['h/d?hostaddr=127.0.0.1', {}, 'verify-full'],
    ['localhost/d', { PGHOSTADDR: '10.0.0.1' }, 'verify-full'],
    ['h,localhost/d?sslrootcert=ca.pem', {}, 'verify-full require'],
    ['h,localhost/d?sslcert=own.pem', {}, 'verify-full require'],
    ['h/d', { PGSSLMODE: 'disable' }, 'disable'],
    ['h/d?sslmode=prefer', { PGSSLMODE: 'disable' }, 'prefer'],
    ['h/d?ssl=true', {}, 'verify-full'],
    ['h/d?ssl=0', {}, 'disable'],
    ['h/d?ssl=no-verify', {}, 'no-verify'],
  ])('gives each host its sslmode: %s with %j', (rest, env, modes) => {
    const { hosts } = settingsOf(`postgres://u@${rest}`, env)
    expect(hosts.map(({ sslMode }) => sslMode).join(' ')).toBe(modes)
  })

  it('never sends the password to a remote host without TLS, and names the remedy', async () => {
    let received = ''
    const server = createServer((socket) => {
      socket
        .on('error', () => undefined)
        .on('data', (data) => {
          received += data
          socket.write('N')
        })
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const url = `postgres://u:secret@db.example:${(server.address() as AddressInfo).port}/d?hostaddr=127.0.0.1`
    await expect(new Connector(settingsOf(url, {}), 'test').connect()).rejects.toThrow(/sslrootcert.*sslmode=disable/)
    // That is the request for TLS.
    expect(received).toHaveLength(8)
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
