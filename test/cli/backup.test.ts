import { existsSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { heightKey } from '../../src/ledger/keyspaces.ts'
import { readConfig } from '../../src/node/config/config.ts'
import type { NodeParts } from '../../src/node/create-node.ts'
import { areVotesLost } from '../../src/node/identity/starts.ts'
import { readReplicaKeys } from '../../src/node/keys/keystore.ts'
import { rawDatabase } from '../ledger/support.ts'
import { eventually } from '../support/eventually.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
let node: RealNode
let config: string
let running: NodeParts

const backup = (out: string) => inProcess('backup', '--config', config, '--out', at(out), '--json')
const restore = (from: string) => inProcess('restore', at(from), '--config', config, '--json')

beforeAll(async () => {
  node = await soleNode()
  config = node.path('config.json')
  running = await node.start()
  await node.append('one')
  await eventually(() => running.ledger.tip().header.height === 1, 'the written block')
})
afterAll(() => node.network.close())

describe('etalon backup', () => {
  it('copies a running replica without stopping it', async () => {
    expect(lastJson(await backup('early'))).toMatchObject({ replica: 0, height: 1 })
    expect(running.replica.status().health).toBe('running')
    await node.stop()
  })

  it('leaves no output folder behind if it fails because keys.json.used is missing', async () => {
    renameSync(node.path('keys.json.used'), at('aside'))
    expect(lastJson(await backup('failed'))).toMatchObject({ error: { code: 'keys/unreadable' } })
    expect(existsSync(at('failed'))).toBe(false)
    renameSync(at('aside'), node.path('keys.json.used'))
  })

  it('copies the key file, keys.json.used and the ledger, but not the write-ahead log', async () => {
    const done = await backup('copy')
    expect([done.exit, lastJson(done)]).toMatchObject([0, { replica: 0, height: 1 }])
    expect(readdirSync(at('copy')).sort()).toEqual(['keys.json', 'keys.json.used', 'ledger', 'manifest.json'])
    expect(statSync(at('copy', 'keys.json')).mode & 0o077).toBe(0)
    const again = await backup('copy')
    expect([again.exit, lastJson(again)]).toMatchObject([2, { error: { code: 'cli/exists' } }])
  })
})

it.each([
  ['its newest blocks', /\.log$/, 'not match the manifest'],
  ['its manifest', /^manifest/, 'manifest.json is missing'],
])(
  'a backup that lacks %s triggers an error or a warning in ledger verify, export and ledger import',
  async (what, lost, detail) => {
    const ofNode = await soleNode()
    onTestFinished(() => ofNode.network.close())
    // The second start moves the first block into a table, so the backup opens without its logs.
    for (const payload of ['one', 'two']) {
      await ofNode.start()
      await ofNode.append(payload)
      await ofNode.stop()
    }
    const [folder, own] = [ofNode.path('backup'), ['--config', ofNode.path('config.json')]]
    await inProcess('backup', ...own, '--out', folder)
    const source = ['--data', folder, '--genesis', ofNode.network.genesisPath, '--json']
    expect((await inProcess('ledger', 'verify', ...source)).exit).toBe(0)
    for (const name of readdirSync(folder, { recursive: true })) if (lost.test(name)) rmSync(`${folder}/${name}`)
    expect(lastJson(await inProcess('ledger', 'verify', ...source))).toMatchObject({
      holds: false,
      problems: [
        { code: 'backup/damaged', detail: expect.stringContaining(detail) },
        ...(what === 'its manifest'
          ? []
          : ['contents/', 'the file 0'].map((it) => ({ code: 'ledger/corrupt', detail: expect.stringContaining(it) }))),
      ],
    })
    const exported = await inProcess('export', ...source, '--out', ofNode.path('blocks'))
    rmSync(ofNode.path('data'), { recursive: true })
    const imported = await inProcess('ledger', 'import', `${folder}/ledger`, ...own)
    if (what === 'its manifest') {
      // Nothing proves that a block is missing, so these commands only warn.
      for (const { exit, stderr } of [exported, imported])
        expect([exit, stderr]).toEqual([0, expect.stringMatching(/^warning: .* is missing/m)])
      return
    }
    expect(lastJson(exported)).toMatchObject({ error: { code: 'backup/damaged' } })
    expect(imported.stderr).toMatch(/imported only blocks 1\n.*backup\/damaged/)
  },
)

describe('etalon restore', () => {
  it('refuses to overwrite the data of a replica', async () => {
    const refused = await restore('copy')
    expect([refused.exit, lastJson(refused)]).toMatchObject([2, { error: { code: 'cli/exists' } }])
    rmSync(node.path('data'), { recursive: true })
  })

  it('refuses a backup with an extra or a missing file', async () => {
    writeFileSync(at('copy', 'ledger', 'more'), '')
    expect(lastJson(await restore('copy'))).toMatchObject({ error: { code: 'backup/damaged' } })
    rmSync(at('copy', 'ledger', 'more'))
    renameSync(at('copy', 'keys.json.used'), at('used'))
    expect(lastJson(await restore('copy'))).toMatchObject({ error: { code: 'backup/damaged' } })
    renameSync(at('used'), at('copy', 'keys.json.used'))
    expect(existsSync(node.path('data'))).toBe(false)
  })

  it("restores a ledger, and records that the replica's votes are lost", async () => {
    rmSync(node.path('keys.json'))
    rmSync(node.path('keys.json.used'))
    const done = await restore('copy')
    expect([done.exit, lastJson(done)]).toMatchObject([0, { height: 1, keys: 'restored' }])
    expect(done.stderr).toContain('warning: start this copy only if the original replica is stopped')
    expect((await inProcess('ledger', 'verify', '--config', config)).exit).toBe(0)
    // The only replica of a network cannot learn when its lost votes no longer matter.
    expect(() => areVotesLost(readConfig(config), readReplicaKeys(node.path('keys.json')))).toThrow(
      'does not have its latest votes',
    )
  })

  it('keeps an existing key file and keys.json.used, and refuses a config from another network', async () => {
    rmSync(node.path('data'), { recursive: true })
    writeFileSync(node.path('keys.json.used'), '7\n', { mode: 0o600 })
    expect(lastJson(await restore('copy'))).toMatchObject({ keys: 'kept' })
    expect(statSync(node.path('keys.json.used')).size).toBe(2)
    await inProcess('init', '--dev', '--replicas', '1', '--out', at('other'))
    const other = await inProcess('restore', at('copy'), '--config', at('other', 'nmi', 'config.json'), '--json')
    expect(lastJson(other)).toMatchObject({ error: { code: 'backup/other-replica' } })
  })
})

it('a backup with damaged blocks is written, but the command fails', async () => {
  const ofNode = await soleNode()
  onTestFinished(() => ofNode.network.close())
  const { ledger } = await ofNode.start()
  for (const text of ['one', 'two', 'three']) await ofNode.append(text)
  await eventually(() => ledger.tip().header.height >= 3, 'the written blocks')
  await ofNode.stop()
  const contents = rawDatabase(ofNode.path('data/ledger/contents'))
  await contents.del(heightKey('content', 2))
  await contents.close()
  const [folder, own] = [ofNode.path('backup'), ['--config', ofNode.path('config.json'), '--json']]
  await inProcess('ledger', 'verify', ...own)
  const done = await inProcess('backup', ...own, '--out', folder)
  const error = { code: 'backup/damaged', message: expect.stringMatching(/^blocks 2 are damaged.* was written/) }
  expect([done.exit, lastJson(done)]).toMatchObject([1, { error }])
  expect(readdirSync(folder)).toContain('manifest.json')
})
