import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { KEYS } from '../../../../src/apps/gateway/store/keys.ts'
import { openStore } from '../../../../src/apps/gateway/store/open-store.ts'
import { CLEAN_STOP_FILE } from '../../../../src/ledger/level/clean-stop.ts'
import { damagedLogsOf } from '../../../../src/ledger/level/damaged-logs.ts'
import { encodeLog, readLog, rowsOf } from '../../../../src/ledger/level/log-records.ts'
import { TORN_FILE } from '../../../../src/ledger/level/torn-bytes.ts'
import { inProcess } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { filesBelow, logOf } from '../../../support/level-files.ts'
import { at, during, HOUR_MS, hourly, outcomes, START_MS, World } from '../support.ts'

/** A gateway's store has the guards of ADR 24, and a salvage keeps every intact record. */

const world = new World()
const etalon = async (...args) => JSON.parse((await inProcess('gateway', ...args, '--json')).stdout)
const DAMAGED = { code: 'gateway/damaged', remedy: expect.stringContaining('docs/how-to/recover.md') }
const keptIn = (data) => damagedLogsOf(join(data, 'store'))

/** Returns a gateway that has anchored the records 1 to 6 of a new meter, from three deliveries. */
async function filled(mode = 'batch') {
  const [meter, data] = [await world.enrol(), world.newFolder()]
  const gateway = await world.startArchive({ data, mode })
  for (const first of [1, 3, 5]) {
    await gateway.deliver(hourly(meter, first, first + 1))
    await gateway.drained()
  }
  return { meter, data, gateway }
}

/** Flips a bit in the first write of the log that has a row with this prefix. */
function damage(data, prefix) {
  const log = logOf(join(data, 'store'))
  const bytes = readFileSync(log)
  const writes = readLog(bytes).before
  const index = writes.findIndex((it) => [...rowsOf(it)].some(({ key }) => key.toString().startsWith(prefix)))
  expect(index).toBeGreaterThan(-1)
  bytes[encodeLog(writes.slice(0, index + 1)).length - 1] ^= 1
  writeFileSync(log, bytes)
}

async function countersAt(gateway, meter) {
  await gateway.healthy()
  await gateway.drained()
  return (await gateway.json(during(meter, 'records', 0, 99))).records.map(({ counter }) => counter)
}

it('a log that cannot be read for a while fails each command, and loses nothing', async () => {
  const { meter, data, gateway } = await filled()
  await gateway.stop()
  const log = logOf(join(data, 'store'))
  // Root can read any file, but not a folder.
  renameSync(log, `${data}.log`)
  mkdirSync(log)
  await expect(world.start({ data })).rejects.toMatchObject({ code: 'gateway/store-failed' })
  for (const command of ['backup', 'export'])
    expect(await etalon(command, '--data', data, '--out', world.newFolder())).toHaveProperty('error')
  rmdirSync(log)
  renameSync(`${data}.log`, log)
  expect(await countersAt(await world.start({ data }), meter)).toEqual([1, 2, 3, 4, 5, 6])
})

it('a refused second open changes nothing, not even the format in gateway.json', async () => {
  const data = world.newFolder()
  const { store } = await openStore(data, 'aa')
  const marker = join(data, 'gateway.json')
  writeFileSync(marker, readFileSync(marker, 'utf8').replace('gateway-2', 'gateway-1'))
  const before = filesBelow(data)
  await expect(openStore(data, 'aa', { salvage: true })).rejects.toThrow('another process is using')
  expect(filesBelow(data)).toEqual(before)
  await store.close()
})

it('a damaged last write after a clean stop is refused, also by a backup, and a salvage reports it', async () => {
  const { data, gateway } = await filled()
  await gateway.stop()
  const log = logOf(join(data, 'store'))
  truncateSync(log, statSync(log).size - 5)
  await expect(world.start({ data })).rejects.toMatchObject(DAMAGED)
  expect(await etalon('backup', '--data', data, '--out', world.newFolder())).toMatchObject({ error: DAMAGED })
  const again = await world.start({ data, salvage: true })
  expect(await again.warning('damaged-log')).toContain(keptIn(data)[0])
})

it('a torn end needs no operator, is logged, and is kept until an erasure', async () => {
  const { meter, data, gateway } = await filled()
  await gateway.stop()
  const log = logOf(join(data, 'store'))
  truncateSync(log, statSync(log).size - 5)
  // A crash leaves no mark.
  rmSync(join(data, 'store', CLEAN_STOP_FILE))
  const again = await world.start({ data })
  expect(await countersAt(again, meter)).toEqual([1, 2, 3, 4, 5, 6])
  expect(again.log).toContainEqual(expect.objectContaining({ message: expect.stringContaining('torn write') }))
  expect((await again.health()).warnings).toEqual({})
  const torn = join(data, 'store', TORN_FILE)
  expect(statSync(torn).size).toBeGreaterThan(0)
  await again.json(during(meter, 'records', 5, 6), 'DELETE')
  expect(existsSync(torn)).toBe(false)
})

describe('a hole in the log', () => {
  it('is refused by each command with a remedy, and changes nothing', async () => {
    const { data, gateway } = await filled()
    await gateway.stop()
    damage(data, 'page/')
    const before = filesBelow(data)
    await expect(world.start({ data })).rejects.toMatchObject(DAMAGED)
    // A move opens the folder before it connects.
    const targets = [
      ['backup', '--out', world.newFolder()],
      ['export', '--out', world.newFolder()],
      ['move', '--to', `postgres://a@${new URL(world.urls[0]).host}/b`],
    ]
    for (const args of targets) expect(await etalon(...args, '--data', data)).toMatchObject({ error: DAMAGED })
    expect(filesBelow(data)).toEqual(before)
    expect(readFileSync('docs/how-to/recover.md', 'utf8')).toMatch(
      /## A damaged gateway log\n[^#]+\netalon gateway --data .* --salvage\n/,
    )
  })

  it.each([
    ['batch', 'inbox/'],
    ['batch', 'page/'],
    ['single', 'inbox/'],
    ['single', 'turn/'],
    ['single', 'done/'],
  ])('of a %s gateway, at its first %s, is salvaged with every record', async (mode, prefix) => {
    const { meter, data, gateway } = await filled(mode)
    await gateway.stop()
    damage(data, prefix)
    const again = await world.start({ data, mode, salvage: true })
    expect(await countersAt(again, meter)).toEqual([1, 2, 3, 4, 5, 6])
    expect([await again.aside(), (await again.json('/v1/findings')).findings]).toEqual([[], []])
    for (const counter of [1, 6])
      expect(await world.verify(await again.proof(at(meter.instrument, counter)))).toMatchObject({ valid: true })
    await again.close()
    await world.expectSeries(again, meter, 6)
    expect(await again.warning('damaged-log')).toContain(keptIn(data)[0])
  })

  it('is salvaged by the next start after a crash, with the holds and erasures behind it', async () => {
    const { meter, data, gateway } = await filled()
    await gateway.json(during(meter, 'holds', 5, 6), 'PUT')
    await gateway.deliver(`junk of "${meter.serial}"`)
    await gateway.stop()
    // A complete erasure flushes the log, so only an interrupted one can lie behind a hole.
    const [log, bytes] = [logOf(join(data, 'store')), readFileSync(logOf(join(data, 'store')))]
    const copy = world.newFolder()
    cpSync(data, copy, { recursive: true })
    const { store } = await openStore(copy)
    const periods = [
      { fromMs: START_MS + 2 * HOUR_MS, toMs: START_MS + 3 * HOUR_MS },
      { fromMs: Date.now() - HOUR_MS, toMs: Date.now() },
    ]
    await store.update((change) => change.put(KEYS.erasures(meter.instrument), periods))
    await store.close()
    writeFileSync(log, encodeLog([bytes, readFileSync(logOf(join(copy, 'store')))].flatMap((it) => readLog(it).before)))
    damage(data, 'page/')

    await (await openStore(data, undefined, { salvage: true })).store.close()
    expect(await etalon('backup', '--data', data, '--out', world.newFolder())).toMatchObject({ error: DAMAGED })
    const again = await world.start({ data })
    expect(await countersAt(again, meter)).toEqual([1, 3, 4, 5, 6])
    expect(await again.aside()).toEqual([])
    expect(await again.json(during(meter, 'records', 5, 6), 'DELETE')).toMatchObject({ code: 'gateway/held' })
    await eventually(() => statSync(keptIn(data)[0]).size === 0, 'the emptied log')
    expect(existsSync(join(data, 'store', 'SALVAGING'))).toBe(false)
  })

  it('suspends --keep until the kept log is deleted', async () => {
    const { meter, data, gateway } = await filled()
    await gateway.stop()
    damage(data, 'page/')
    const again = await world.start({ data, salvage: true, keepMs: 1 })
    await countersAt(again, meter)
    await world.block()
    await again.pass('junk')
    expect(await countersAt(again, meter)).toEqual([1, 2, 3, 4, 5, 6])
    rmSync(keptIn(data)[0])
    await eventually(async () => (await countersAt(again, meter)).length === 0, 'the deletion')
    await eventually(async () => !('damaged-log' in (await again.health()).warnings), 'the end of the warning')
  })

  it('reports a closing that was made behind it, and continues one that had begun before it', async () => {
    // Closing singles deletes no pages, and so does not flush the log.
    const { meter, data, gateway } = await filled('single')
    await gateway.close()
    await gateway.stop()
    const copy = world.newFolder()
    cpSync(data, copy, { recursive: true })
    damage(copy, 'done/')
    const behind = await world.start({ data: copy, salvage: true })
    expect(behind.log).toContainEqual(expect.objectContaining({ lostClosings: 1 }))
    await eventually(async () => (await behind.health()).problems.archive?.includes('behind'), 'the report')
    damage(data, 'run/')
    const again = await world.start({ data, salvage: true })
    expect(outcomes(await again.deliver(hourly(meter, 7)))).toEqual(['accepted'])
    expect(await again.close()).toMatchObject({ closing: 2, records: 1 })
    await world.expectSeries(again, meter, 7)
  })
})
