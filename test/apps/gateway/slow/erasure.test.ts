import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { Level } from 'level'
import { describe, expect, it } from 'vitest'
import { isBinary } from '../../../../src/apps/gateway/store/keys.ts'
import { TABLES } from '../../../../src/apps/gateway/store/postgres/schema.ts'
import { ocmfOf, testKey } from '../../../contracts/pki-support.ts'
import { eventually } from '../../../support/eventually.ts'
import { at, type Caller, codesOf, during, HOUR_MS, hourly, newMeter, reading, World } from '../support.ts'

const world = new World()
const data = world.newFolder()
const start = (options: object = {}): Promise<Caller> => world.start({ data, ...options })

/** Compression leaves most pieces of random bytes as they are. */
const piecesOf = (bytes: Buffer): readonly Buffer[] =>
  Array.from({ length: Math.floor(bytes.length / 16) }, (_, i) => bytes.subarray(16 * i, 16 * i + 16))

const signaturesOf = (records: string): readonly Buffer[] =>
  records.split('\n').flatMap((it) => piecesOf(Buffer.from(it.slice(-130, -2))))

/** Returns the rows of the archive. A gateway with a folder must be stopped. */
async function rows(): Promise<readonly [string, Buffer][]> {
  if (world.postgres === undefined) {
    const level = new Level<string, Buffer>(join(data, 'store'), { valueEncoding: 'buffer' })
    return await level
      .iterator()
      .all()
      .finally(() => level.close())
  }
  const selects = TABLES.map(
    (it) => `SELECT key, coalesce(value::text, '') FROM folder_${basename(data)}.etalon_gateway_${it}`,
  )
  const found = (await world.postgres.query(selects.join(' UNION ALL '))) as [string, string][]
  return found.map(([key, value]) => [key, isBinary(key) ? Buffer.from(value.slice(2), 'hex') : Buffer.from(value)])
}

/** Returns the files of the data folder that have one of the pieces. PostgreSQL promises that only of its rows. */
async function filesWith(pieces: readonly Buffer[]): Promise<readonly string[]> {
  if (!world.inFolders)
    return (await rows()).flatMap(([key, bytes]) => (pieces.some((it) => bytes.includes(it)) ? key : []))
  return readdirSync(data, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile())
    .filter((it) => {
      const bytes = readFileSync(join(it.parentPath, it.name))
      return pieces.some((piece) => bytes.includes(piece))
    })
    .map(({ name }) => name)
}

describe('an erasure', () => {
  it('removes records at every processing stage from all files, and leaves the other records provable', async () => {
    const [meter, neighbour] = [await world.enrol(), await world.enrol()]
    const [kept, closed, anchored, waiting] = [
      hourly(meter, 1, 9),
      hourly(meter, 10, 29),
      hourly(meter, 30, 34),
      hourly(meter, 35, 39),
    ]
    const forged = hourly({ ...meter, key: testKey('p256', 1) }, 12)
    let gateway = await start()
    await gateway.deliver(`${kept}\n${closed}\n${hourly(neighbour, 10, 20)}`)
    await gateway.close()
    await gateway.deliver(`${anchored}\n${forged}\n${hourly(neighbour, 21)}`)
    await gateway.drained()
    await gateway.stop()
    // A closed run is compressed, so the test looks for its bytes.
    const runs = (await rows()).filter(([key]) => key.startsWith('run/') && key.includes(` ${meter.instrument} `))
    const pieces = [
      ...runs.flatMap(([, bytes]) => piecesOf(bytes.subarray(-1_000))),
      ...[closed, anchored, waiting, forged].flatMap(signaturesOf),
    ]
    expect(runs).toHaveLength(1)

    gateway = await start({ waitMs: 3_600_000 })
    await gateway.deliver(`${waiting}\n${hourly(meter, 40, 45)}`)
    expect(await filesWith(pieces)).not.toEqual([])
    expect(await gateway.json(during(meter, 'records', 10, 40), 'DELETE')).toMatchObject({
      records: 30,
      aside: 1,
      onLedger: 0,
      unread: 0,
    })
    expect(await filesWith(pieces)).toEqual([])
    expect(await gateway.json(at(meter.instrument, 15))).toEqual({ records: [] })

    const again = await gateway.deliver(`${hourly(meter, 10)}\n${anchored}`)
    expect(again).toEqual(Array(6).fill({ outcome: 'duplicate', erased: true, id: expect.any(String) }))
    await eventually(async () => (await filesWith(pieces)).length === 0, 'the second delivery has left the files')
    expect(await gateway.json(during(meter, 'records', 10, 40))).toEqual({ records: [], next: null })

    await gateway.close()
    for (const [it, counter] of [
      [meter, 9],
      [meter, 40],
      [neighbour, 15],
      [neighbour, 21],
    ] as const) {
      expect(await world.verify(await gateway.proof(at(it.instrument, counter)))).toMatchObject({ valid: true })
    }
    for (const path of [
      during(meter, 'series', 1, 9),
      during(meter, 'series', 40, 45),
      during(neighbour, 'series', 10, 21),
    ]) {
      expect((await world.series(gateway, path)).complete).toBe(true)
    }
    const across = await world.series(gateway, during(meter, 'series', 5, 41))
    expect([across.valid, codesOf(across), across.energy?.kWh]).toEqual([true, ['counter-gap', 'record-hidden'], null])
    // The reading before an erased period is not handed to the customer after it.
    expect(await world.series(gateway, during(meter, 'series', 29.5, 45))).toMatchObject({ records: 6 })
    expect(await gateway.json('/v1/erasures')).toMatchObject({
      erasures: [{ instrument: meter.instrument, from: '2025-01-01T10:00:00.000Z' }],
    })
    expect(await gateway.metric('deleted_total{kind="erased"}')).toBe(30)
  })

  it('reports how many of the erased records remain on the ledger', async () => {
    const meter = await world.enrol()
    const payload = JSON.parse(hourly(meter, 1).split('|')[1] ?? '')
    const record = ocmfOf(meter.key, 'ECDSA-secp256r1-SHA256', {
      ...payload,
      IS: true,
      IT: 'EMAID',
      ID: 'DE-ABC-C12345678-9',
    })
    let gateway = await start({ mode: 'single', publishPersonalData: true })
    await gateway.deliver(record)
    await gateway.close()
    await gateway.stop()
    gateway = await start({ mode: 'single', waitMs: 3_600_000 })
    const waiting = hourly(meter, 2)
    await gateway.deliver(waiting)
    expect(await gateway.json(during(meter, 'records', 0, 3), 'DELETE')).toMatchObject({ records: 2, onLedger: 1 })
    expect(await filesWith([record, waiting].flatMap(signaturesOf))).toEqual([])
    expect(await gateway.health()).toMatchObject({ backlog: 0 })
  })

  it('ends at the current time if its period extends into the future, and uses the arrival time for records without a signed timestamp', async () => {
    const meter = await world.enrol()
    const gateway = await start()
    const untimed = ocmfOf(meter.key, 'ECDSA-secp256r1-SHA256', { MS: meter.serial, PG: 'F1', RD: [] })
    const uncounted = ocmfOf(meter.key, 'ECDSA-secp256r1-SHA256', { MS: meter.serial, RD: [] })
    const [, { id }] = (await gateway.deliver(`${untimed}\n${uncounted}`)) as [unknown, { id: string }]
    await gateway.close()
    expect(await world.verify(await gateway.proof(`/v1/records/${id}`))).toMatchObject({ valid: true })
    expect(await gateway.deliver(uncounted)).toEqual([{ outcome: 'duplicate', id }])
    const beforeMs = Date.now()
    const erased = await gateway.json(
      `/v1/instruments/${meter.instrument}/records?from=0&to=2100-01-01T00:00:00Z`,
      'DELETE',
    )
    expect(erased).toMatchObject({ records: 2 })
    expect(Date.parse(String(erased.to))).toBeGreaterThanOrEqual(beforeMs)
    expect(Date.parse(String(erased.to))).toBeLessThanOrEqual(Date.now())
    expect(await gateway.deliver(`${untimed}\n${uncounted}`)).toMatchObject([{ erased: true }, { erased: true }])
  })
})

describe('a record with an implausible timestamp', () => {
  const WILD_MS = Date.UTC(2099, 0, 1)

  it("is left out of a later period's series, and is erased according to its arrival time", async () => {
    const meter = await world.enrol()
    const gateway = await start()
    const wild = reading(meter, 2, WILD_MS)
    await gateway.deliver([hourly(meter, 1), wild, hourly(meter, 3, 6)].join('\n'))
    await gateway.close()
    const later = await world.series(gateway, during(meter, 'series', 4, 9))
    expect([codesOf(later), later.records]).toEqual([['end-unproven'], 3])
    expect(await gateway.json(during(meter, 'records', 1, 4), 'DELETE')).toMatchObject({ records: 2, outside: 1 })
    const today = `/v1/instruments/${meter.instrument}/records?from=${Date.now() - HOUR_MS}&to=${Date.now() + 1_000}`
    expect(await gateway.json(today, 'DELETE')).toMatchObject({ records: 1, outside: 0 })
    expect(await gateway.json(at(meter.instrument, 2))).toMatchObject({ records: [] })
    expect(await gateway.deliver(wild)).toMatchObject([{ erased: true }])
  })
})

describe('a hold', () => {
  it('also protects the last reading before its period and the first one after it from erasure, both before and after a closing', async () => {
    const meter = await world.enrol()
    const gateway = await start()
    await gateway.deliver(hourly(meter, 1, 9))
    const hold = during(meter, 'holds', 3.5, 5.5)
    expect(await gateway.json(hold, 'PUT')).toMatchObject({ deletedUntil: null })
    const erase = (from: number, to: number) => gateway.json(during(meter, 'records', from, to), 'DELETE')
    for (let pass = 0; pass < 2; pass++) {
      expect([await erase(1, 3.25), await erase(5.75, 8)]).toMatchObject([{ status: 409 }, { status: 409 }])
      await gateway.close()
    }
    expect([await erase(1, 3), await erase(6.5, 10)]).toMatchObject([{ records: 2 }, { records: 3 }])
    expect((await world.series(gateway, during(meter, 'series', 3.5, 5.5))).complete).toBe(true)
    await gateway.json(hold, 'DELETE')
  })

  it('protects a period from erasure and from --keep until it is released', async () => {
    const [meter, neighbour] = [await world.enrol(), await world.enrol()]
    let gateway = await start()
    for (const first of [1, 11, 21, 31]) {
      await gateway.deliver(`${hourly(meter, first, first + 9)}\n${hourly(neighbour, first, first + 9)}`)
      await gateway.close()
    }
    const closedMs = Date.parse(String((await gateway.close()).time))
    const mistyped = { ...meter, instrument: 'metre' }
    expect(await gateway.json(during(mistyped, 'holds', 1, 2), 'PUT')).toMatchObject({ status: 404 })
    expect(await gateway.json(during(mistyped, 'records', 1, 2), 'DELETE')).toMatchObject({ status: 404 })
    const hold = during(meter, 'holds', 12, 20.5)
    expect(await gateway.json(hold, 'PUT')).toMatchObject({ instrument: meter.instrument })
    expect(await gateway.json(during(meter, 'records', 20, 22), 'DELETE')).toMatchObject({
      status: 409,
      code: 'gateway/held',
    })
    await gateway.stop()

    gateway = await start({ keepMs: 1 })
    const count = async ({ instrument }: { instrument: string }) =>
      (await gateway.json<{ records: [] }>(`/v1/instruments/${instrument}/records`)).records.length
    await world.block()
    await eventually(async () => (await count(neighbour)) === 0, 'the neighbour is deleted')
    expect(await count(meter)).toBe(30)
    expect(await world.series(gateway, during(meter, 'series', 12, 20.5))).toMatchObject({
      complete: true,
      energy: { kWh: '8' },
    })
    expect(await world.verify(await gateway.proof(at(meter.instrument, 15)))).toMatchObject({ valid: true })
    expect(await gateway.deliver(hourly(neighbour, 5))).toMatchObject([{ code: 'gateway/too-old' }])

    expect(await gateway.json(hold, 'DELETE')).toMatchObject({ instrument: meter.instrument })
    expect(await gateway.json(hold, 'DELETE')).toMatchObject({ status: 404 })
    await eventually(async () => (await count(meter)) === 0, 'the meter is deleted')
    expect(await gateway.json(hold, 'PUT')).toMatchObject({ deletedUntil: expect.any(String) })
    await gateway.json(hold, 'DELETE')
    await gateway.stop()

    gateway = await start()
    // A series must begin with a closing that is more than an hour older than its records.
    const baseMs = closedMs + HOUR_MS - 40
    await gateway.deliver([41, 42].map((counter) => reading(meter, counter, baseMs + counter)).join('\n'))
    await gateway.close()
    expect(
      await world.series(gateway, `/v1/instruments/${meter.instrument}/series?from=${baseMs + 41}&to=${baseMs + 42}`),
    ).toMatchObject({ complete: true })
  })
})

it("erasing a meter's records spares another meter's quarantined records despite a serial number mix-up", async () => {
  const [meter, unregistered] = [newMeter(), newMeter()]
  await world.enrol({ ...meter, serial: unregistered.serial })
  const gateway = await world.start()
  await gateway.pass(hourly(await world.enrol(), 1))
  await world.call('correctSerial', { instrument: meter.instrument, serial: meter.serial, reason: 'mistyped' })
  expect(await gateway.deliver(hourly(meter, 1))).toMatchObject([{ outcome: 'accepted' }])
  expect(await gateway.deliver(hourly(unregistered, 1))).toMatchObject([{ code: 'gateway/unknown-instrument' }])
  const spared = await gateway.aside()
  await gateway.deliver(hourly({ ...meter, key: testKey('p256', 1) }, 2))
  expect([spared.length, (await gateway.aside()).length]).toEqual([1, 2])

  await gateway.json(during(meter, 'records', 0, 3), 'DELETE')
  expect(await gateway.aside()).toEqual(spared)
})
