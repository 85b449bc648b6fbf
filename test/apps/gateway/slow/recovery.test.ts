import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { GROUP_SIZE } from '../../../../src/apps/gateway/inbox.ts'
import { KEYS } from '../../../../src/apps/gateway/store/keys.ts'
import { Change } from '../../../../src/apps/gateway/store/store.ts'
import { eventually } from '../../../support/eventually.ts'
import { at, type Caller, type Meter, MODES, newMeter, outcomes, reading, World } from '../support.ts'

const world = new World()

const readings = (meter: Meter, ...counters: readonly number[]): string =>
  counters.map((counter) => reading(meter, counter)).join('\n')

async function anchor(gateway: Caller, meter: Meter, ...counters: readonly number[]): Promise<void> {
  await gateway.deliver(readings(meter, ...counters))
  await gateway.drained()
}

/** Expects proofs whose transactions the ledger has now. @returns their kinds */
async function provenKinds(gateway: Caller, { instrument }: Meter, ...counters: readonly number[]): Promise<string[]> {
  const kinds: string[] = []
  for (const counter of counters) {
    const { valid, kind } = await world.verify(await gateway.proof(at(instrument, counter)))
    const { records } = await gateway.json<{ records: { anchored: { transaction: string } }[] }>(
      at(instrument, counter),
    )
    const { status } = await world.client().receipt(records[0]?.anchored.transaction ?? '')
    expect([counter, valid, status]).toEqual([counter, true, 'done'])
    kinds.push(kind)
  }
  return kinds
}

describe.each(MODES)('after a recovery, a gateway in %s mode', (mode) => {
  const kind = mode === 'batch' ? 'fleet-record' : 'receipt'

  it('re-anchors only the records from lost blocks, even if the network is idle', async () => {
    const [meter, anchored] = [await world.enrol(), await world.counting()]
    const gateway = await world.start({ mode })
    await anchor(gateway, meter, 1)
    const recover = await world.backUp()
    const lost = await world.enrol()
    await anchor(gateway, meter, 2, 3)
    await anchor(gateway, lost, 1)
    await provenKinds(gateway, meter, 2)
    await recover()

    expect(await gateway.warning('left-behind')).toContain('left 3 records behind')
    expect(await gateway.metric('left_behind_total')).toBe(3)
    expect(await provenKinds(gateway, meter, 1, 2, 3)).toEqual([kind, kind, kind])
    expect([await anchored(), await gateway.aside()]).toMatchObject([3, [{ code: 'gateway/unknown-instrument' }]])
    // These blocks have heights that the gateway had read before.
    await world.enrol(lost)
    expect(await provenKinds(gateway, lost, 1)).toEqual([kind])
    expect(outcomes(await gateway.deliver(readings(meter, 2, 4)))).toEqual(['duplicate', 'accepted'])
  })

  it('withholds proofs until lost records are re-anchored, despite two recoveries and an interruption', async () => {
    const [meter, anchored] = [await world.enrol(), await world.counting()]
    const options = { mode, data: world.newFolder() }
    const before = await world.start(options)
    const recover = await world.backUp()
    for (const counter of [1, 2]) await anchor(before, meter, counter)
    await before.stop()
    await recover()
    // The second base lies above the lost blocks.
    for (let i = 0; i < 3; i++) await world.block()
    await (await world.backUp())()

    const { put } = Change.prototype
    const spy = vi.spyOn(Change.prototype, 'put').mockImplementation(function (this: Change, key, value) {
      if (key === KEYS.done(1)) throw new Error('interrupted')
      put.call(this, key, value)
    })
    onTestFinished(() => spy.mockRestore())
    const interrupted = await world.start({ ...options, mode: mode === 'batch' ? 'single' : 'batch' })
    expect(await interrupted.json(`${at(meter.instrument, 2)}/proof`)).toMatchObject({ code: 'gateway/not-anchored' })
    await eventually(async () => (await interrupted.health()).problems.network === 'interrupted', 'the interruption')
    expect(await interrupted.json(at(meter.instrument, 2))).toMatchObject({ records: [{ anchored: null }] })
    await interrupted.stop()
    spy.mockRestore()

    const after = await world.start({ ...options, mode: mode === 'batch' ? 'single' : 'batch' })
    expect(await provenKinds(after, meter, 1, 2)).toEqual([kind, kind])
    expect([await anchored(), await after.aside()]).toEqual([2, []])
  })

  it('serves proofs for a lost record and for a record that was in flight during the recovery', async () => {
    const [meter, anchored] = [await world.enrol(), await world.counting()]
    let beforeSending: (() => Promise<void>) | undefined
    const client = world.client(undefined, {
      async fetch(url, init) {
        const task = url.endsWith('/v1/transactions') ? beforeSending : undefined
        if (task !== undefined) beforeSending = undefined
        await task?.()
        return fetch(url, init)
      },
    })
    const gateway = await world.start({ mode }, client)
    const recover = await world.backUp()
    await anchor(gateway, meter, 1)
    beforeSending = async () => {
      await recover()
      await world.block()
    }
    await gateway.deliver(reading(meter, 2))
    await gateway.warning('left-behind')
    expect(await provenKinds(gateway, meter, 1, 2)).toEqual(['fleet-record', kind])
    expect([await anchored(), await gateway.aside()]).toEqual([2, []])
  })
})

describe('after a recovery, a gateway', () => {
  it('needs a restart before it serves proofs again if a second recovery discards the view that the first one created', async () => {
    const meter = await world.enrol()
    const options = { mode: 'single', data: world.newFolder() } as const
    const gateway = await world.start(options)
    const [recover, recoverAgain] = [await world.backUp(), await world.backUp()]
    await recover()
    await anchor(gateway, meter, 1)
    await recoverAgain()
    await eventually(async () => /recovery.*restart/.test((await gateway.health()).problems.network ?? ''), 'the cause')
    expect(await gateway.json(`${at(meter.instrument, 1)}/proof`)).toMatchObject({ code: 'gateway/busy' })
    await gateway.stop()
    expect(await provenKinds(await world.start(options), meter, 1)).toEqual(['receipt'])
  })

  it('still proves a record if re-anchoring yields the same batch root but splits the records into storage pages differently', async () => {
    const meter = await world.enrol()
    const count = GROUP_SIZE + 1
    const gateway = await world.start({ batchSize: count, waitMs: 3_600_000 })
    const recover = await world.backUp()
    await anchor(gateway, meter, ...Array.from({ length: count }, (_, i) => i + 1))
    await provenKinds(gateway, meter, count)
    await recover()
    await gateway.warning('left-behind')
    expect(await provenKinds(gateway, meter, count)).toEqual(['fleet-record'])
  })

  it('re-checks pending records, and warns about lost records that --keep has already deleted', async () => {
    const [meter, lost] = [await world.enrol(), newMeter()]
    const gateway = await world.start({ batchSize: 2, waitMs: 3_600_000, keepMs: 1 })
    const recover = await world.backUp()
    await anchor(gateway, meter, 1, 2)
    await world.enrol(lost)
    expect(outcomes(await gateway.deliver(reading(lost, 1)))).toEqual(['accepted'])
    await eventually(async () => (await gateway.metric('deleted_total{kind="record"}')) === 2, 'the trim')
    await recover()
    expect(await gateway.warning('left-behind')).toContain('deleted by --keep')
    await gateway.drained()
    expect(await gateway.aside()).toMatchObject([{ code: 'gateway/unknown-instrument' }])
  })
})
