import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { LocalAuthority } from '../../../bench/timestamp/authority.ts'

if (!hasPostgres) console.warn('PostgreSQL is not installed, so the live objects of the feed are not counted')

async function expectNoGrowth(...command) {
  const args = ['test/support/count-live-objects.mjs', ...command]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  const { isSteady, counts } = JSON.parse(stdout.trim().split('\n').at(-1))
  expect(isSteady, `live objects: ${counts}`).toBe(true)
}

describe('time alone adds no live objects to', () => {
  it('voters and an observer', () => expectNoGrowth())

  it('a gateway', () =>
    expectNoGrowth(
      ...['gateway', '--data', 'FOLDER/gateway', '--folder', 'FOLDER/input', '--port', '0'],
      ...['--key', 'FOLDER/utility/admin.key.json'],
    ))

  it('the time-stamp service', async () => {
    const authority = await LocalAuthority.start()
    onTestFinished(() => authority.close())
    await expectNoGrowth('timestamp', '--data', 'FOLDER/stamps', '--tsa', authority.url, '--every', '1m')
  })

  it.skipIf(!hasPostgres)('a feed', async () => {
    const postgres = await Postgres.start()
    onTestFinished(() => postgres.remove())
    await expectNoGrowth('feed', postgres.url())
  })

  it('a follower of events', () => expectNoGrowth('events', '--follow'))
})
