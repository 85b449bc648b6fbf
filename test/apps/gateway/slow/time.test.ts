import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { eventually } from '../../../support/eventually.ts'
import { at, type Caller, MODES, outcomes, reading, World, wrongClock } from '../support.ts'

const world = new World()
const DAY_MS = 86_400_000
const YEARS_MS = 730 * DAY_MS

const deleted = (gateway: Caller): Promise<number[]> =>
  Promise.all(['record', 'entry'].map((kind) => gateway.metric(`deleted_total{kind="${kind}"}`)))

describe.each(MODES)('--keep in %s mode', (mode) => {
  it('measures age in block time rather than by the local clock, and treats 0 as forever', async () => {
    const meter = await world.enrol()
    const setClock = wrongClock()
    const options = { mode, data: world.newFolder() }
    const record = reading(meter, 1)
    const passes = async (gateway: Caller): Promise<void> => {
      for (let i = 0; i < 2; i++) await world.block().then(() => gateway.pass(record))
      expect(await deleted(gateway)).toEqual([0, 0])
    }
    setClock(-YEARS_MS)
    const gateway = await world.start({ ...options, keepMs: 400 * DAY_MS })
    await gateway.deliver(`${record}\nOCMF|broken`)
    await gateway.drained()
    expect(await gateway.warning('clock')).toMatch(/is 6307\d{4} s behind/)
    for (const offsetMs of [YEARS_MS, 0]) {
      setClock(offsetMs)
      await passes(gateway)
    }
    expect((await gateway.health()).warnings).toEqual({})
    await gateway.stop()
    const forEver = await world.start({ ...options, keepMs: 0 })
    await passes(forEver)
    expect([
      (await world.verify(await forEver.proof(at(meter.instrument, 1)))).valid,
      (await forEver.aside()).length,
    ]).toEqual([true, 1])
  })

  it('deletes exactly the records that have expired, and logs this', async () => {
    const meter = await world.enrol()
    const options = { mode, data: world.newFolder() }
    const first = await world.start(options)
    const times: number[] = []
    for (const counter of [1, 2]) {
      await first.pass(`OCMF|broken ${counter}`)
      await first.deliver(reading(meter, counter))
      await first.drained()
      await first.pass(reading(meter, counter))
      const { records } = await first.json<{ records: { anchored: { time: string } }[] }>(at(meter.instrument, counter))
      times.push(Date.parse(records[0]?.anchored.time ?? ''))
    }
    await first.stop()
    const [oldMs = 0, newestMs = 0] = times
    const gateway = await world.start({ ...options, keepMs: newestMs - oldMs })
    await eventually(async () => !(await deleted(gateway)).includes(0), 'the trim')
    await gateway.pass(reading(meter, 2))
    expect([await deleted(gateway), await gateway.aside()]).toMatchObject([[1, 1], [{ number: 2 }]])
    expect(await gateway.json(at(meter.instrument, 1))).toEqual({ records: [] })
    const which =
      mode === 'batch' ? { root: expect.any(String) } : { ids: expect.stringContaining(`${meter.instrument}~1~`) }
    await gateway.json('/v1/aside/2', 'DELETE')
    expect(gateway.log.filter(({ message }) => message.startsWith('deleted'))).toMatchObject([
      { records: 1, anchored: new Date(oldMs).toISOString(), ...which },
      { entry: 1, code: 'gateway/unreadable', source: 'http 127.0.0.1', by: '--keep' },
      { entry: 2, by: 'request' },
    ])
  })
})

describe('a clock that jumps', () => {
  it('does not shorten the time for which a record waits for missing earlier records', async () => {
    const meter = await world.enrol()
    const setClock = wrongClock()
    const gateway = await world.start({ mode: 'single', waitMs: DAY_MS })
    await gateway.deliver(reading(meter, 2))
    for (const offsetMs of [0, YEARS_MS, -YEARS_MS]) {
      setClock(offsetMs)
      await gateway.pass(reading(meter, 2))
      expect((await gateway.health()).backlog).toBe(1)
    }
  })

  it('does not make the gateway treat a valid key as expired', async () => {
    const { instrument, key } = await world.enrol(undefined, { validUntilMs: Date.now() + DAY_MS })
    wrongClock()(YEARS_MS)
    const gateway = await world.start()
    const timeless = { instrument, format: 'fabpki', message: '2', counter: 1, signature: key.sign('2') }
    expect(outcomes(await gateway.deliver(JSON.stringify(timeless)))).toEqual(['accepted'])
  })

  it('does not stop the gateway from watching a file whose writer has paused', async () => {
    const meter = await world.enrol()
    const setClock = wrongClock()
    const path = world.newFolder()
    mkdirSync(path)
    for (const name of ['a', 'b']) writeFileSync(join(path, name), `${reading(meter, 1)}\n`)
    const gateway = await world.start({ folder: { path, settledMs: 20 } })
    const taken = (): string[] => readdirSync(join(path, 'taken'))
    await eventually(() => taken().length === 2, 'the move')
    setClock(YEARS_MS)
    // The sweep that finds the change of one file has also looked at the other one.
    appendFileSync(join(path, 'taken', taken()[0] ?? ''), reading(meter, 2))
    await gateway.proof(at(meter.instrument, 2))
    expect(readdirSync(join(path, 'done'))).toEqual([])
  })
})
