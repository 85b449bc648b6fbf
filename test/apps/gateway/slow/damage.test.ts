import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { extended } from '../../../../src/apps/gateway/archive/close.ts'
import { KEYS, RANGES, within } from '../../../../src/apps/gateway/store/keys.ts'
import { openStore } from '../../../../src/apps/gateway/store/open-store.ts'
import { PostgresEngine } from '../../../../src/apps/gateway/store/postgres/engine.ts'
import { RowArchive } from '../../../../src/apps/gateway/store/row-archive.ts'
import { decodeRun, encodeRun } from '../../../../src/apps/gateway/store/runs.ts'
import { Store } from '../../../../src/apps/gateway/store/store.ts'
import { toHex } from '../../../../src/base/bytes.ts'
import { inProcess } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { at, during, hourly, outcomes, World } from '../support.ts'

/** A gateway serves, closes, exports and backs up no altered record as intact, and a new copy repairs it. */

const world = new World()
const schemaOf = (data) => `folder_${basename(data)}`
const dataArgs = (data) =>
  world.inFolders ? ['--data', data] : ['--data', world.postgres.url(), '--schema', schemaOf(data)]
const etalon = async (...args) => JSON.parse((await inProcess('gateway', ...args, '--json')).stdout)

/** Returns a gateway with the records 1 to 6 of a new meter. */
async function filled({ mode = 'batch', isClosed = false } = {}) {
  const [meter, data] = [await world.enrol(), world.newFolder()]
  const gateway = await world.startArchive({ data, mode })
  const texts = hourly(meter, 1, 6).split('\n')
  const ids = (await gateway.deliver(texts.join('\n'))).map(({ id }) => id)
  await (isClosed ? gateway.close() : gateway.drained())
  return { meter, data, gateway, texts, ids, mode }
}

/** Changes the first row of a range, as text, and starts the gateway again. */
async function altered({ gateway, data, mode, meter }, range, edit) {
  await gateway.stop()
  const network = toHex(world.client().light.networkId)
  const store = world.inFolders
    ? (await openStore(data)).store
    : new Store(await PostgresEngine.open({ url: world.postgres.url(), schema: schemaOf(data) }, { network }))
  const [key] = (await store.keys(range, 1).next()).value
  await store.update(
    ({ stored, written }) => {
      const row = stored(key)
      if (typeof row === 'string') written.set(key, edit(row))
      else if (edit === undefined) written.set(key, row.subarray(0, 40))
      else written.set(key, encodeRun(JSON.parse(edit(JSON.stringify(decodeRun(meter.instrument, row))))))
    },
    [key],
  )
  await store.close()
  return await world.start({ data, mode })
}

/** Flips the lowest bit of the character that follows a text. */
const flipAfter =
  (text, from = '') =>
  (row) => {
    const index = row.indexOf(text, row.indexOf(from)) + text.length
    expect(index).toBeGreaterThan(text.length)
    return row.slice(0, index) + String.fromCharCode(row.charCodeAt(index) ^ 1) + row.slice(index + 1)
  }
const value = flipAfter('RV\\":', '~3~')
const DAMAGED = { code: 'gateway/damaged' }

async function expectReported(gateway) {
  expect((await gateway.health()).problems.store).toContain('damaged')
  expect([await gateway.metric('damaged_rows'), await gateway.metric('failing{part="store"}')]).toEqual([1, 1])
  expect(gateway.log).toContainEqual(expect.objectContaining({ message: 'the store is damaged' }))
}

async function expectRepaired(gateway, { meter, texts, ids }) {
  expect(outcomes(await gateway.deliver(texts[2]))).toEqual(['duplicate'])
  expect((await gateway.health()).problems.store).toBeUndefined()
  expect(await gateway.json(`/v1/records/${ids[2]}`)).toMatchObject({ counter: 3, record: { message: texts[2] } })
  expect(await world.verify(await gateway.proof(at(meter.instrument, 3)))).toMatchObject({ valid: true })
  await gateway.close()
  await world.expectSeries(gateway, meter, 6)
}

describe('an altered record', () => {
  const single = ({ meter }) => RANGES.records(`${meter.instrument}~3~`)
  const [pages, runs] = [() => RANGES.pages, () => RANGES.runs(1)]
  it.each([
    ['value in a page', {}, pages, value],
    ['time in a page', {}, pages, flipAfter('"timeMs":173', '~3~')],
    ['syntax in a page', {}, pages, flipAfter('"stream', '~3~')],
    ['value in its own row', { mode: 'single' }, single, value],
    ['value in a run', { isClosed: true }, runs, value],
    ['counter in a run', { isClosed: true }, runs, flipAfter('"counter":', '~3~')],
    ['value in a run of singles', { mode: 'single', isClosed: true }, runs, value],
  ])('with a wrong %s is refused by every route until it is sent again', async (_, options, range, edit) => {
    const site = await filled(options)
    const { meter, ids } = site
    const gateway = await altered(site, range(site), edit)
    const own = [`/v1/records/${ids[2]}`, `/v1/records/${ids[2]}/proof`, at(meter.instrument, 3)]
    // A single's own row is served, not its copy in a run.
    for (const path of options.mode === 'single' && options.isClosed ? [] : own)
      expect(await gateway.json(path), path).toMatchObject(DAMAGED)
    expect(await gateway.json(during(meter, 'records', 1, 7))).toMatchObject(DAMAGED)
    if (options.isClosed) expect(await gateway.json(during(meter, 'series', 1, 6))).toMatchObject(DAMAGED)
    else expect(await gateway.json('/v1/closings', 'POST')).toMatchObject(DAMAGED)
    await expectReported(gateway)
    await expectRepaired(gateway, site)
  })

  it('stops a closing, but neither its neighbours nor its own erasure', async () => {
    const site = await filled()
    const gateway = await altered(site, RANGES.pages, value)
    expect(await gateway.json('/v1/closings', 'POST')).toMatchObject(DAMAGED)
    await expectReported(gateway)
    expect(await gateway.json(`/v1/records/${site.ids[3]}`)).toMatchObject({ counter: 4 })
    expect(await gateway.json(during(site.meter, 'records', 3, 4), 'DELETE')).toMatchObject({ records: 1 })
    await gateway.healthy()
    expect(await gateway.close()).toMatchObject({ records: 5 })
  })

  it('in a run can be erased without harm to the series of the others', async () => {
    const site = await filled({ isClosed: true })
    const gateway = await altered(site, RANGES.runs(1), value)
    expect(await gateway.json(during(site.meter, 'records', 3, 4), 'DELETE')).toMatchObject({ records: 1 })
    expect(await world.series(gateway, during(site.meter, 'series', 5, 6))).toMatchObject({ valid: true })
  })

  it('fails a backup and an export, which tell the running gateway', async () => {
    const site = await filled({ isClosed: true })
    const gateway = await altered(site, RANGES.runs(1), value)
    const [backup, out] = [world.newFolder(), world.newFolder()]
    expect(await etalon('backup', ...dataArgs(site.data), '--out', backup)).toMatchObject({ error: DAMAGED })
    expect(existsSync(join(backup, 'manifest.json'))).toBe(true)
    await eventually(async () => 'store' in (await gateway.health()).problems, 'the report')
    expect(await etalon('export', ...dataArgs(site.data), '--out', out)).toMatchObject({ error: DAMAGED })
    await expectRepaired(gateway, site)
  })

  it('in a run that cannot be decoded is not dropped as a duplicate', async () => {
    const site = await filled({ isClosed: true })
    const gateway = await altered(site, RANGES.runs(1), undefined)
    expect(outcomes(await gateway.deliver(`${site.texts[2]}\n${hourly(site.meter, 7)}`))).toEqual([
      DAMAGED.code,
      'accepted',
    ])
    await expectReported(gateway)
  })

  it('of an earlier release is found by its leaf hash', async () => {
    const site = await filled()
    site.gateway = await altered(site, within('leaves/'), (row) => row.replace(/,"checksums":"[^"]+"/, ''))
    const gateway = await altered(site, RANGES.pages, value)
    expect(await gateway.json(`/v1/records/${site.ids[2]}`)).toMatchObject(DAMAGED)
    await expectRepaired(gateway, site)
  })

  // PostgreSQL has no table files to alter.
  if (!world.inFolders) return

  it('in a run keeps its true hash when --keep reduces the run for a hold', async () => {
    const site = await filled({ isClosed: true })
    const { instrument } = site.meter
    async function linkAfter(task?: (archive: RowArchive) => Promise<unknown>) {
      const { store } = await openStore(site.data)
      const archive = new RowArchive(store, site.data)
      try {
        await task?.(archive)
        const [summary] = await archive.summaries(instrument)
        return toHex(extended(undefined, (await archive.run(instrument, summary)).entries))
      } finally {
        await store.close()
      }
    }
    await site.gateway.stop()
    const link = await linkAfter()
    await (await altered(site, RANGES.runs(1), value)).stop()
    expect(await linkAfter((archive) => archive.expire(1, new Set(), new Set([instrument])))).toBe(link)
  })

  it('in a table is reported at the start, and no more after its repair', async () => {
    const site = await filled()
    await site.gateway.stop()
    const { store } = await openStore(site.data)
    await store.engine.compact([{ gt: '', lt: KEYS.session }])
    await store.close()
    const folder = join(site.data, 'store')
    const tables = () => readdirSync(folder).filter((name) => name.endsWith('.ldb'))
    const [table] = tables()
    const bytes = readFileSync(join(folder, table))
    // Compression leaves most of a signature as it is.
    const marks = site.texts[2].slice(-100, -2).match(/\w{8}/g)
    bytes[marks.map((mark) => bytes.lastIndexOf(mark)).findLast((index) => index !== -1) + 4] ^= 1
    writeFileSync(join(folder, table), bytes)
    const gateway = await world.start({ data: site.data })
    await eventually(async () => 'store' in (await gateway.health()).problems, 'the report')
    await gateway.deliver(site.texts[2])
    await eventually(() => !tables().includes(table), 'the rewritten table')
    expect(await gateway.health()).toMatchObject({ healthy: true, warnings: {} })
    expect(await etalon('backup', '--data', site.data, '--out', world.newFolder())).toMatchObject({ closing: 0 })
  })
})

it('an altered receipt is refused, and fetched again', async () => {
  const site = await filled()
  const gateway = await altered(site, RANGES.batchesFrom(0), flipAfter('etalon-receipt-'))
  expect(await gateway.json(`/v1/records/${site.ids[2]}/proof`)).toMatchObject(DAMAGED)
  expect(await world.verify(await gateway.proof(at(site.meter.instrument, 3)))).toMatchObject({ valid: true })
})
