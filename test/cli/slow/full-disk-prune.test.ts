import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { withLedger } from '../../../src/apps/operations/stopped-ledger.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { soleNode } from '../../support/real-network.ts'
import { inProcess, lastJson } from '../support.ts'

/** Pruning on a real full file system. The tests need the right to mount one. */

const MIB = 1024 * 1024
const PARAMETERS = { window: 1, dedupWindowMs: 600_000 }
const files = await soleNode({ parameters: PARAMETERS })
const config = files.path('config.json')
const disk = join(files.network.folder, 'disk')
mkdirSync(disk)
const mount = () => spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=40m', 'tmpfs', disk]).status === 0
const canMount = mount() && spawnSync('umount', [disk]).status === 0
if (!canMount) console.warn('mounting a small disk needs root, so pruning on a full disk is not tested')
const freeBytes = () => statfsSync(disk).bavail * statfsSync(disk).bsize
let reserveBytes: number

beforeAll(async () => {
  if (!canMount) return
  files.configure({ diskFreeBytesMin: MIB })
  await files.start()
  const entry = () => files.append(randomBytes(3_000).toString('base64'))
  for (let blocks = 0; blocks < 20; blocks++) await Promise.all(Array.from({ length: 50 }, entry))
  await files.stop()
  // The blocks so far leave the deduplication window.
  const { now } = Date
  vi.spyOn(Date, 'now').mockImplementation(() => now() + 2 * PARAMETERS.dedupWindowMs)
  await files.start()
  for (let blocks = 0; blocks < 5; blocks++) await files.append('recent')
  await files.stop()
  reserveBytes = statSync(files.path('data', 'wal.reserve')).size
})
afterAll(() => {
  vi.restoreAllMocks()
  return files.network.close()
})

it.skipIf(!canMount).each([
  ['the reserve', 0],
  ['old blocks, if opening the ledger takes more than the reserve', 1],
])('ledger prune makes room on a full disk with %s, and the replica then votes', async (_, reserves) => {
  mount()
  // The marker counts the starts, and must match the next test's copy of the data.
  const marker = readFileSync(files.path('keys.json.used'))
  onTestFinished(async () => {
    await files.stop()
    writeFileSync(files.path('keys.json.used'), marker)
    execFileSync('umount', [disk])
  })
  const data = join(disk, 'data')
  cpSync(files.path('data'), data, { recursive: true })
  files.configure({ data })
  // The next open writes the main database's log into a table.
  await withLedger(readConfig(config), async (ledger) => {
    const notes = ledger.peerNotes() ?? Buffer.from('{"claims":{}}')
    await ledger.savePeerNotes(randomBytes(reserves * (reserveBytes + MIB / 2)))
    await ledger.savePeerNotes(notes)
  })
  writeFileSync(join(disk, 'filler'), Buffer.alloc(freeBytes()))
  expect(freeBytes()).toBe(0)
  // Without a usable temporary folder, only the reserve can help.
  if (reserves === 0) vi.stubEnv('TMPDIR', join(disk, 'missing'))

  const pruned = await inProcess('ledger', 'prune', '--config', config, '--keep', '3', '--json')
  vi.unstubAllEnvs()
  expect(pruned.exit, pruned.stdout).toBe(0)
  expect(statSync(join(data, 'wal.reserve')).size).toBe(reserveBytes)
  expect(freeBytes()).toBeGreaterThan(2 * MIB)
  expect(lastJson(await inProcess('ledger', 'verify', '--config', config, '--json'))).toMatchObject({ holds: true })
  await files.start()
  expect((await files.append('after')).height).toBeGreaterThan(lastJson(pruned).newest)
})
