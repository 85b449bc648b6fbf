import { execFile, spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'

const hasStrace = spawnSync('strace', ['--version']).status === 0
const CHAOS = new URL('../../../dist/bench/chaos/main.js', import.meta.url)

function storage(...args: string[]): Promise<{ readonly result: unknown; readonly log: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [fileURLToPath(CHAOS), 'storage', '--json', ...args], (error, stdout, log) =>
      resolve({ result: { ...JSON.parse(stdout || '{}'), status: error?.code ?? 0 }, log }),
    )
  })
}

describe.skipIf(!hasStrace).concurrent('real storage faults', () => {
  it('do not break any guarantee during a key rotation', async () => {
    const points = [
      'wal.new rename.* 1 kill',
      'keys.json.new write main 1 ENOSPC',
      'ledger/\\d+.log fdatasync pool 1 EIO',
    ]
    const { result, log } = await storage('--episode', 'key-rotation', '--match', points.join('|'))
    const reactions = { killed: 1, 'resumed after replica/disk-full': 1, 'halted with ledger/write-failed': 1 }
    expect(result, log).toMatchObject({ status: 0, reactions })
  })

  it('lose no block if a table, a log or the file CURRENT cannot be read', async () => {
    const points = [
      'contents/000007.ldb openat pool 1 outage',
      'contents/000008.log openat pool 1 read-EIO',
      'contents/CURRENT access pool 1 read-EIO',
    ]
    const { result, log } = await storage('--episode', 'reading', '--match', points.join('|'))
    expect(result, log).toMatchObject({
      status: 0,
      reactions: { 'replaced a table': 1, started: 1, 'refused with ledger/unavailable': 1 },
    })
  })

  it('expose a planted bug in which the write-ahead log acknowledges a record before writing it', async () => {
    const point = 'contents/\\d+.log write pool 1 EIO'
    const { result, log } = await storage('--planted', '--episode', 'first-start', '--match', point)
    expect(result, log).toMatchObject({ status: 1, violations: [expect.stringContaining('lost promise')] })
  })
})
