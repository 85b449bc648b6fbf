import { expect, it, onTestFinished } from 'vitest'
import { JudgePool } from '../../../src/apps/gateway/sorting/judge-pool.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { at, hourly, newMeter, outcomes, World } from './support.ts'

const world = new World()

it('a delivery has the same outcomes with and without worker threads', async () => {
  const meter = await world.enrol()
  const forged = hourly({ ...meter, key: testKey('p256', 1) }, 9)
  const body = [
    hourly(meter, 1, 2),
    hourly(meter, 2),
    hourly(meter, 5),
    forged,
    hourly(newMeter(), 1),
    'OCMF|broken',
  ].join('\n')
  const [inline, threaded] = [await world.start(), await world.start({ workers: 2 })]
  const answer = await threaded.deliver(body)
  expect(outcomes(answer).join(' ')).toBe(
    'accepted accepted duplicate accepted records/bad-signature gateway/unknown-instrument gateway/unreadable',
  )
  expect(await inline.deliver(body)).toEqual(answer)
  expect(await world.verify(await threaded.proof(at(meter.instrument, 5)))).toMatchObject({ valid: true })
})

it('a record-checking job fails if its worker thread dies or cannot read the instrument directory, and the next job still succeeds', async () => {
  let reads = 0
  const judges = new JudgePool(1, async (keys) =>
    reads++ === 0 ? Promise.reject(new Error('away')) : keys.map(() => undefined),
  )
  onTestFinished(() => judges.close())
  const judge = (row: string) => judges.judge({ rows: [row], mode: 'batch', organization: 'utility', nowMs: 0 })
  const row = JSON.stringify([{ source: 'test', receivedMs: 0, text: hourly(newMeter(), 1) }])
  await expect(judge('damaged')).rejects.toThrow('JSON')
  await expect(judge(row)).rejects.toThrow('away')
  expect(await judge(row)).toMatchObject([[{ records: [{ reason: { code: 'gateway/unknown-instrument' } }] }]])
})
