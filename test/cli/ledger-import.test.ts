import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { heightKey, treeKey } from '../../src/ledger/keyspaces.ts'
import { rawDatabase } from '../ledger/support.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { inProcess, lastJson } from './support.ts'

let files: RealNode
let other: RealNode
let newest: number

const config = () => ['--config', files.path('config.json')]
const importFrom = (source: string, ...more: readonly string[]) =>
  inProcess('ledger', 'import', source, ...config(), ...more)

const contentsOf = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(folder, name)).isFile())
    .map((name) => [name, readFileSync(join(folder, name), 'latin1')])

beforeAll(async () => {
  files = await soleNode()
  other = await soleNode()
  const node = await files.start()
  await files.append('the first entry')
  await inProcess('backup', ...config(), '--out', files.path('older'))
  for (let i = 0; i < 3; i++) await files.append(`entry ${i}`)
  newest = node.replica.status().finalized
  await files.stop()
  cpSync(files.path('data'), files.path('copy'), { recursive: true })
})
afterAll(() => Promise.all([files?.network.close(), other?.network.close()]))

it('a ledger import fills a new ledger from a backup and a data folder, without changing the source or copying keys or the write-ahead log', async () => {
  rmSync(files.path('data'), { recursive: true })
  const before = contentsOf(files.path('copy'))
  const first = lastJson(await importFrom(files.path('older'), '--json')) as { newest: number }
  const second = await importFrom(files.path('copy'), '--json')
  const added = [{ from: first.newest + 1, to: newest }]
  expect([second.exit, lastJson(second)]).toEqual([
    0,
    { imported: newest - first.newest, added, oldest: 1, newest, gaps: [], repaired: [], damaged: [] },
  ])
  expect((await importFrom(files.path('copy/ledger'))).stdout).toContain(
    'the source has no blocks that this ledger lacks',
  )
  expect(contentsOf(files.path('copy'))).toEqual(before)
  expect(['wal', 'starts', 'keys.json'].filter((name) => existsSync(files.path(`data/${name}`)))).toEqual([])
  const verified = await inProcess('ledger', 'verify', ...config(), '--replay', '--json')
  expect(lastJson(verified)).toMatchObject({ holds: true, replayed: true, blocks: newest })
})

it('a ledger import recovers the intact blocks from a damaged ledger, and reports the damaged block', async () => {
  cpSync(files.path('copy'), files.path('damaged'), { recursive: true })
  const [main, contents] = [
    rawDatabase(files.path('damaged/ledger')),
    rawDatabase(files.path('damaged/ledger/contents')),
  ]
  await Promise.all([main.del(treeKey('')), contents.del(heightKey('content', newest))])
  await Promise.all([main.close(), contents.close()])
  rmSync(files.path('data'), { recursive: true })
  const { exit, stderr } = await importFrom(files.path('damaged'))
  expect([exit, stderr]).toEqual([1, expect.stringContaining(`imported only blocks 1 to ${newest - 1}`)])
  expect(stderr).toContain(`backup/damaged: block ${newest} of the source`)
})

it('a ledger import reports why a source is unusable', async () => {
  const errorOf = async (source: string) => lastJson(await importFrom(source, '--json'))
  mkdirSync(files.path('empty'))
  expect(await errorOf(files.path('empty'))).toMatchObject({ error: { code: 'cli/no-ledger' } })
  expect(await errorOf(files.path('data'))).toMatchObject({ error: { code: 'cli/usage' } })
  await other.start()
  await other.stop()
  expect(await errorOf(other.path('data'))).toMatchObject({ error: { code: 'ledger/other-network' } })
  writeFileSync(files.path('copy/ledger/CURRENT'), 'MANIFEST-999999\n')
  const damaged = await importFrom(files.path('copy'))
  expect([damaged.exit, damaged.stderr]).toEqual([1, expect.stringContaining('Your own ledger was not changed')])
})
