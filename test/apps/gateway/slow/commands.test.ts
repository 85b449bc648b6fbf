import { appendFileSync, existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { inProcess } from '../../../cli/support.ts'
import { openExport, questions } from '../../export/support.ts'
import { at, during, HOUR_MS, hourly, START_MS, World } from '../support.ts'

const world = new World()
const data = world.newFolder()

async function etalon(...args: readonly string[]): Promise<Record<string, unknown>> {
  const { exit, stdout } = await inProcess(...args, '--json')
  return { exit, ...JSON.parse(stdout) }
}

describe('etalon gateway export', () => {
  it('adds records from fleet batches to the tables exported from the ledger, so that the example SQL queries include them', async () => {
    const [meter, revoked] = [await world.enrol(), await world.enrol()]
    const gateway = await world.start({ data })
    await gateway.deliver(`${hourly(meter, 1, 6)}\n${hourly(revoked, 1, 2)}`)
    await gateway.close()
    await gateway.deliver(`${hourly(meter, 9, 10)}\n${hourly(revoked, 3)}`)
    await gateway.drained()
    await world.call('suspend', { instrument: revoked.instrument, reason: 'test', sinceMs: START_MS + 2.5 * HOUR_MS })

    const out = world.newFolder()
    const network = ['--url', world.urls[0] ?? '', '--genesis', world.nodes.genesisPath]
    expect(await etalon('export', '--format', 'parquet', '--out', out, ...network)).toMatchObject({ exit: 0 })
    expect(await etalon('gateway', 'export', '--data', data, '--out', out)).toMatchObject({ exit: 0, rows: 11 })
    const database = await openExport(out)
    onTestFinished(() => database.close())
    const [, invalid = '', missing = ''] = questions()
    const note = 'anchored neither alone nor in a batch of this meter'
    expect(await database.query(missing)).toEqual([[meter.instrument, 'utility', 8, 2, note]])
    const [row, ...others] = await database.query(invalid)
    expect([row?.slice(0, 6), row?.[7], others]).toEqual([
      [revoked.instrument, 1, 3, '3', '\\kilo\\watt\\hour', true],
      'the key was suspended at the time of the record',
      [],
    ])
    const [[height, index] = []] = await database.query(
      `SELECT height, event_index FROM readings WHERE transaction_id = '${row?.[6]}'`,
    )
    expect(await gateway.json(`/v1/records/${row?.[6]}`)).toMatchObject({ counter: 3, anchored: { height, index } })

    await gateway.json(during(meter, 'records', 2, 4), 'DELETE')
    expect(await etalon('gateway', 'export', '--data', data, '--out', out)).toMatchObject({ rows: 9, files: 1 })
    expect((await database.query(missing)).map((it) => it.slice(0, 4))).toEqual([
      [meter.instrument, 'utility', 6, 2],
      [null, null, 2, null],
    ])
    expect(await etalon('export', '--format', 'parquet', '--out', out, ...network)).toMatchObject({ exit: 0 })
    expect((await gateway.health()).closing).toMatchObject({ closing: 1 })
  })
})

describe('etalon gateway backup and restore', () => {
  it('copy an archive while records are arriving, and produce a folder from which a gateway can resume', async () => {
    const meter = await world.enrol()
    const gateway = await world.start({ data })
    await gateway.deliver(hourly(meter, 1, 5))
    const { closing } = await gateway.close()
    const [backup, restored] = [world.newFolder(), world.newFolder()]
    const delivering = gateway.deliver(hourly(meter, 6, 300))
    expect(await etalon('gateway', 'backup', '--data', data, '--out', backup)).toMatchObject({ exit: 0, closing })
    await delivering
    await gateway.stop()
    expect(await etalon('gateway', 'restore', backup, '--data', data)).toMatchObject({ error: { code: 'cli/exists' } })
    expect(await etalon('gateway', 'restore', backup, '--data', restored)).toMatchObject({ exit: 0, closing })

    const again = await world.start({ data: restored })
    await again.deliver(hourly(meter, 1, 300))
    expect(await again.close()).toMatchObject({ archive: 1, closing: Number(closing) + 1 })
    expect(await world.series(again, during(meter, 'series', 1, 300))).toMatchObject({ complete: true, records: 300 })
    expect(await world.verify(await again.proof(at(meter.instrument, 2)))).toMatchObject({ valid: true })

    const table = readdirSync(join(backup, 'store')).find((name) => name.endsWith('.ldb')) ?? ''
    appendFileSync(join(backup, 'store', table), 'x')
    const target = world.newFolder()
    expect(await etalon('gateway', 'restore', backup, '--data', target)).toMatchObject({
      error: { code: 'backup/damaged' },
    })
    expect(await etalon('gateway', 'restore', data, '--data', target)).toMatchObject({
      error: { code: 'backup/damaged' },
    })
    expect(await etalon('gateway', 'backup', '--data', world.newFolder(), '--out', target)).toMatchObject({
      error: { message: expect.stringContaining('not a gateway data folder') },
    })
    expect(existsSync(target)).toBe(false)
  })
})
