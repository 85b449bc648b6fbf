import { cpSync, statSync } from 'node:fs'
import { afterAll, expect, it, vi } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

const at = temporaryFolder()
const file = (name: string) => at('up', 'nmi', name)
let cluster: RealNetwork
let url: string

afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

async function start(): Promise<void> {
  url = (await cluster.node(0).start()).url
  vi.stubEnv('ETALON_URL', url)
  expect((await inProcess('status', '--wait', '2m')).exit).toBe(0)
}

const org = async (...args: readonly string[]) =>
  (await inProcess('org', ...args, '--key', file('admin.key.json'))).exit
const status = async () => (await fetch(`${url}/v1/status`)).json()
const backupNotices = () => cluster.node(0).log.split('needs a new backup').length - 1

async function nextKeyFinding() {
  const { findings } = lastJson(await inProcess('doctor', file('config.json'), '--json'))
  return findings.find(({ what }) => what === 'next key')
}

it('V3: doctor and the log follow a key file that loses its announced key, and the replica votes in the next view', async () => {
  cluster = await RealNetwork.found(1, { folder: at('up') })
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  await start()
  cpSync(file('keys.json'), at('backup.json'))
  expect([await nextKeyFinding(), backupNotices()]).toEqual([undefined, 0])

  expect(await org('propose', 'bounds', '--cost-max', '3000')).toBe(0)
  await eventually(async () => (await status()).nextKey !== undefined, 'the announcement')
  const { nextKey: lost } = await status()
  expect(await nextKeyFinding()).toMatchObject({ isGood: true, text: expect.stringContaining('back it up') })
  expect(backupNotices()).toBe(1)
  const metrics = await (await fetch(`${url}/metrics`)).text()
  const changedS = Number(/^etalon_key_file_changed_timestamp_seconds\S* (\d+)$/m.exec(metrics)?.[1])
  expect(changedS).toBeGreaterThanOrEqual(Math.floor(statSync(file('keys.json')).mtimeMs / 1_000))

  cpSync(at('backup.json'), file('keys.json'))
  const text = expect.stringContaining(`lacks the key ${lost}`)
  expect(await nextKeyFinding()).toMatchObject({ isGood: false, text })
  await cluster.stop(0)
  expect(await nextKeyFinding()).toMatchObject({ isGood: true, isWarning: true, text })

  await start()
  await eventually(async () => ![undefined, lost].includes((await status()).nextKey), 'another announcement')
  expect([(await nextKeyFinding()).isGood, backupNotices()]).toEqual([true, 2])
  expect(await org('vote', '0', '--approve')).toBe(0)
  await eventually(async () => (await status()).view === 1, 'the next view')
  expect((await inProcess('log', 'append', 'note', 'a', 'b', '--key', file('admin.key.json'))).exit).toBe(0)
})
