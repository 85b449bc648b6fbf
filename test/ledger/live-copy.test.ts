import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { Level } from 'level'
import { describe, expect, it } from 'vitest'
import { copyLiveLedger } from '../../src/ledger/index.ts'
import { readManifest } from '../../src/ledger/level/level-manifest.ts'
import { temporaryFolder } from '../cli/support.ts'
import { eventually } from '../support/eventually.ts'

const at = temporaryFolder()
const KEYS = 200

/** Writes as a ledger does, with small buffers, so that tables come and go all the time. It also restarts. */
const WRITER = `
import { randomBytes } from 'node:crypto'
import { Level } from 'level'
const open = async (path) => { const level = new Level(path, { writeBufferSize: 65536 }); await level.open(); return level }
const [main, contents] = [await open(process.argv[1]), await open(process.argv[1] + '/contents')]
process.stdin.on('end', () => process.exit()).resume()
for (let tip = 1; ; tip++) {
  await contents.put(String(tip).padStart(9), randomBytes(100).toString('hex'))
  await main.batch().put('tip', String(tip)).put('key' + (tip % ${KEYS}), tip + ' ' + randomBytes(1000).toString('hex')).write()
  if (tip === ${KEYS}) console.log('ready')
  if (tip % 400 === 0) for (const level of [contents, main]) await level.close().then(() => level.open())
}`

/** Checks that a copy has everything up to its tip, and returns the tip. */
async function tipOf(copy: string): Promise<number> {
  const [main, contents] = [new Level(copy), new Level(join(copy, 'contents'))]
  try {
    const tip = Number(await main.get('tip'))
    const written = (await main.values({ lt: 'tip' }).all()).map((value) => Number.parseInt(value, 10))
    expect(written.sort((a, b) => b - a)).toEqual(Array.from({ length: KEYS }, (_, i) => tip - i))
    expect((await contents.keys({ lte: String(tip).padStart(9) }).all()).length).toBe(tip)
    return tip
  } finally {
    await Promise.all([main.close(), contents.close()])
  }
}

describe('copyLiveLedger', () => {
  it('takes a consistent copy of two databases while another process writes, compacts and reopens them', async () => {
    const writer = spawn(process.execPath, ['--input-type=module', '-e', WRITER, at('ledger')])
    const closed = once(writer, 'close')
    try {
      await once(writer.stdout, 'data')
      for (let copies = 0, tip = 0; copies < 4 || tip < 1_000; copies++) {
        copyLiveLedger(at('ledger'), at(`copy-${copies}`))
        tip = await tipOf(at(`copy-${copies}`))
        expect(writer.exitCode).toBeNull()
      }
    } finally {
      writer.kill('SIGKILL')
      await closed
    }
  })

  it('finds the same table files as LevelDB in a MANIFEST file that spans several log blocks', async () => {
    const level = new Level(at('long'), { writeBufferSize: 65_536 })
    for (let i = 0; i < 24; i++) await level.put(`${i % 7}`.padEnd(9_000, `${i}`), 'x'.repeat(70_000))
    const listed = () => (level as unknown as { getProperty(name: string): string }).getProperty('leveldb.sstables')
    const sizes = () => [...listed().matchAll(/^ (\d+):(\d+)\[/gm)].map(([, number, size]) => `${number} ${size}`)
    const read = () =>
      [...readManifest(at('long')).tables].map(([name, size]) => `${Number.parseInt(name, 10)} ${size}`)
    await eventually(() => read().sort().join() === sizes().sort().join(), 'equal tables')
    expect(readManifest(at('long')).bytes.length).toBeGreaterThan(100_000)
    expect(read()).not.toEqual([])
    await level.close()
  })

  it('refuses a ledger with a truncated or missing table', () => {
    const [name = ''] = readManifest(at('ledger')).tables.keys()
    expect(readdirSync(at('ledger'))).toContain(name)
    truncateSync(at('ledger', name), 1)
    expect(() => copyLiveLedger(at('ledger'), at('short'))).toThrow(`${name} has only 1 of its`)
    rmSync(at('ledger', name))
    expect(() => copyLiveLedger(at('ledger'), at('missing'))).toThrow(`${name} is missing`)
  })
})
