import { cpSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Level } from 'level'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
// The compiled program. `npm test` compiles before it tests.
import { filesIn } from '../../../src/apps/operations/backup/files.ts'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { inProcess, lastJson, spawned, temporaryFolder } from '../support.ts'

/** Returns a text that changes whenever a process opens a ledger, because LevelDB then starts new files. */
const stateOfFiles = (folder: string): string =>
  filesIn(folder)
    .map((path) => {
      const { size, mtimeMs } = statSync(join(folder, path))
      return `${path} ${size} ${mtimeMs}`
    })
    .join('\n')

const at = temporaryFolder()
const up = at('up')
const genesis = at('up', 'genesis.json')
const ENTRY = JSON.stringify({ category: 'note', subject: 'first', payload: 'hello' })

let cluster: LocalCluster

beforeAll(async () => {
  cluster = await LocalCluster.prepare({ folder: up, replicas: 1 })
  await cluster.start()
  const who = ['--up', up, '--key', cluster.adminKeyFile('nmi')]
  const args = ['tx', 'submit', 'logbook', 'append', ENTRY, ...who]
  expect((await inProcess(...args, '--out', at('receipt.json'))).exit).toBe(0)
  expect((await inProcess(...args)).exit).toBe(0)
  await inProcess('init', '--dev', '--replicas', '1', '--out', at('other'))
})
afterAll(() => cluster?.stop('SIGKILL'))

beforeEach(() => {
  vi.stubEnv('ETALON_URL', '')
  vi.stubEnv('ETALON_GENESIS', '')
})

describe('etalon verify', () => {
  it('accepts a valid receipt, and reports its status and its signer', async () => {
    const valid = await inProcess('verify', at('receipt.json'), '--genesis', genesis, '--json')
    expect(valid.exit).toBe(0)
    expect(lastJson(valid)).toMatchObject({ valid: true, status: 'done', signers: [{ replica: 0 }] })
    expect((await inProcess('verify', at('receipt.json'), '--genesis', genesis)).stdout).toMatch(/^valid\ntransaction /)
  })

  it('rejects a receipt file if the last letter or digit of any one line is changed', async () => {
    const lines = readFileSync(at('receipt.json'), 'utf8').trimEnd().split('\n')
    let tried = 0
    for (const [i, line] of lines.entries()) {
      const last = line.search(/[0-9A-Za-z][^0-9A-Za-z]*$/)
      if (last < 0) continue
      const changed = `${line.slice(0, last)}${line[last] === '1' ? '2' : '1'}${line.slice(last + 1)}`
      writeFileSync(at('tampered.json'), `${lines.with(i, changed).join('\n')}\n`)
      const invalid = await inProcess('verify', at('tampered.json'), '--genesis', genesis)
      expect([invalid.exit, invalid.stderr], changed).toEqual([
        1,
        expect.stringMatching(
          line.startsWith('  "format"') ? /^error release\/newer/ : /^error receipt\/(not-|other-)/,
        ),
      ])
      tried += 1
    }
    expect(tried).toBeGreaterThan(20)
  })

  it.each([
    [
      'a receipt of another network',
      () => at('receipt.json'),
      () => at('other', 'genesis.json'),
      1,
      'receipt/other-network',
    ],
    ['a file that is not a receipt', () => genesis, () => genesis, 1, 'receipt/not-a-receipt'],
    ['a file that is not JSON', () => at('up', 'nmi', 'client.token'), () => genesis, 1, 'receipt/not-a-receipt'],
    ['an invalid genesis', () => at('receipt.json'), () => at('receipt.json'), 1, 'genesis/invalid'],
    ['a missing file', () => at('nowhere.json'), () => genesis, 2, 'cli/unreadable'],
    ['a folder', () => up, () => genesis, 2, 'cli/unreadable'],
  ])('refuses %s', async (_, receipt, founding, exit, code) => {
    const refused = await inProcess('verify', receipt(), '--genesis', founding(), '--json')
    expect(refused.exit).toBe(exit)
    expect(lastJson(refused)).toMatchObject({ error: { code } })
  })
})

describe('etalon start', () => {
  it('rejects an invalid hash in --abandon-header', async () => {
    const refused = await inProcess('start', at('up', 'nmi', 'config.json'), '--abandon-header', 'abc', '--json')
    expect([refused.exit, lastJson(refused)]).toMatchObject([2, { error: { code: 'cli/usage' } }])
  })

  it("refuses to start if the replica's key has already voted but its write-ahead log is missing", async () => {
    cpSync(at('up', 'nmi'), at('up', 'amnesia'), { recursive: true })
    rmSync(at('up', 'amnesia', 'data'), { recursive: true })
    const wiped = await spawned(['start', at('up', 'amnesia', 'config.json')])
    expect([wiped.exit, wiped.stderr]).toEqual([1, expect.stringContaining('error node/votes-lost')])
  })

  it('makes the data folder and its files accessible only to their owner', () => {
    const data = at('up', 'nmi', 'data')
    const paths = ['.', 'ledger', ...filesIn(data)]
    expect(paths).toContain('wal')
    expect(paths.filter((path) => (statSync(join(data, path)).mode & 0o077) !== 0)).toEqual([])
  })

  it('reports that another process has locked the data folder', async () => {
    const locked = await spawned(['start', at('up', 'nmi', 'config.json')])
    expect([locked.exit, locked.stderr]).toEqual([1, expect.stringContaining('error ledger/locked')])
  })
})

describe('etalon ledger verify', () => {
  const config = () => at('up', 'nmi', 'config.json')

  it('does not open the ledger of a running replica', async () => {
    const locked = await inProcess('ledger', 'verify', '--config', config())
    expect([locked.exit, locked.stderr]).toEqual([1, expect.stringContaining('error ledger/locked')])
  })

  it('succeeds after the replica has stopped, with and without --replay', async () => {
    await cluster.stop()
    const holds = await inProcess('ledger', 'verify', '--config', config())
    expect(holds.exit).toBe(0)
    expect(holds.stdout).toMatch(/^the ledger is valid\n/)
    const args = ['--data', at('up', 'nmi', 'data'), '--genesis', genesis, '--replay', '--json']
    const replayed = await inProcess('ledger', 'verify', ...args)
    expect(replayed.exit).toBe(0)
    expect(replayed.stderr).toMatch(/^checking /)
    const { blocks, certified, transactions } = lastJson(replayed)
    expect(lastJson(replayed)).toMatchObject({ holds: true, replayed: true, problems: [] })
    expect(blocks).toBe(certified)
    expect(transactions).toBe(2)
  })

  it('reports blocks that are missing from the end of the ledger, and leaves the files unchanged', async () => {
    cpSync(at('up', 'nmi', 'data'), at('shortened'), { recursive: true })
    const [log = expect.fail()] = filesIn(at('shortened', 'ledger')).filter((name) => name.endsWith('.log'))
    truncateSync(at('shortened', 'ledger', log), statSync(at('shortened', 'ledger', log)).size - 1)
    const before = stateOfFiles(at('shortened'))
    const args = ['--data', at('shortened'), '--genesis', genesis]
    const short = await inProcess('ledger', 'verify', ...args)
    expect(short.exit).toBe(1)
    expect(short.stdout).toMatch(/^the ledger is invalid\n/)
    expect(short.stdout).toMatch(
      /ledger\/lost-blocks at height 2: the ledger ends at height 1, but its write-ahead log reached height 2: at least 1 block is missing/,
    )
    expect(short.stdout).toContain('although the last stop was clean')
    const exported = (...more: string[]) => inProcess('export', ...args, '--out', at(`short-${more.join('')}`), ...more)
    expect((await exported()).stderr).toContain('ledger/corrupt')
    expect([(await exported('--to', '1')).exit, (await exported('--to', '2')).exit === 0]).toEqual([0, false])
    expect(stateOfFiles(at('shortened'))).toBe(before)
    expect((await inProcess('ledger', 'verify', ...args)).exit).toBe(1)
  })

  it('reports a damaged write-ahead log, and accepts a ledger without one', async () => {
    cpSync(at('up', 'nmi', 'data'), at('logless'), { recursive: true })
    const verify = () => inProcess('ledger', 'verify', '--data', at('logless'), '--genesis', genesis)
    writeFileSync(at('logless', 'wal'), 'nothing')
    expect(await verify()).toMatchObject({ exit: 1, stdout: expect.stringContaining('wal/corrupt') })
    rmSync(at('logless', 'wal'))
    expect(await verify()).toMatchObject({ exit: 0, stdout: expect.stringMatching(/^ +log +none/m) })
  })

  it('reports a single flipped bit as corruption', async () => {
    cpSync(at('up', 'nmi', 'data'), at('damaged'), { recursive: true })
    await flipBit(at('damaged', 'ledger'))
    const damaged = await inProcess('ledger', 'verify', '--data', at('damaged'), '--genesis', genesis)
    expect(damaged.exit).toBe(1)
    expect(damaged.stdout).toMatch(/^the ledger is invalid\n/)
    expect(damaged.stdout).toMatch(/^ {4}ledger\/corrupt/m)
    const json = await inProcess('ledger', 'verify', '--data', at('damaged'), '--genesis', genesis, '--json')
    expect(lastJson(json)).toMatchObject({ holds: false, problems: expect.arrayContaining([expect.anything()]) })
  })

  it('rejects the genesis of another network, and a folder without a ledger', async () => {
    const data = ['--data', at('up', 'nmi', 'data')]
    const other = await inProcess('ledger', 'verify', ...data, '--genesis', at('other', 'genesis.json'))
    expect([other.exit, other.stderr]).toEqual([1, expect.stringContaining('error ledger/other-network')])
    const nothing = await inProcess('ledger', 'verify', '--data', at('up'), '--genesis', genesis)
    expect([nothing.exit, nothing.stderr]).toEqual([2, expect.stringContaining('error cli/no-ledger')])
    expect(() => statSync(at('up', 'ledger'))).toThrow('ENOENT')
    expect((await inProcess('ledger', 'verify')).exit).toBe(2)
    // Without --up, the folder of `npm start` in the working folder would count.
    expect((await inProcess('ledger', 'verify', ...data, '--up', at('nothing'))).exit).toBe(2)
  })
})

/** Changes one bit of the last row. */
async function flipBit(path: string): Promise<void> {
  const database = new Level<Buffer, Buffer>(path, { keyEncoding: 'buffer', valueEncoding: 'buffer' })
  const [row] = await database.iterator({ reverse: true, limit: 1 }).all()
  if (row === undefined) throw new Error('the ledger is empty')
  const [key, value] = row
  await database.put(key, Buffer.from(value.map((byte, i) => (i === value.length - 1 ? byte ^ 1 : byte))))
  await database.close()
}
