import { expect, it } from 'vitest'
import { Payloads } from '../../../src/base/payloads.ts'
import { Random } from '../../../src/base/random.ts'
import { decodeFrame } from '../../../src/protocol/codec/frame.ts'
import { EPOCH_MS } from '../../../src/sim/process.ts'
import { TransactionMaker } from '../../../src/sim/transactions.ts'
import { createWorld } from '../../../src/sim/wide-area/experiment.ts'
import { settingsOf } from '../../../src/sim/wide-area/settings.ts'

/** Four replicas. By default, their lines carry about four entries per second. */
async function slowNetwork(uplinkMbit = 0.5) {
  const world = createWorld(settingsOf({ uplinkMbit }))
  const { scheduler } = world
  const maker = new TransactionMaker(world.crypto, world.genesis, new Random(1))
  for (const machine of world.machines) world.start(machine)
  scheduler.after(1, () => undefined)
  await scheduler.runUntil(2_000)
  const { replica } = world.machine(0).running
  const payloads = new Payloads(1)
  function submit(count, validMs, submitter = {}) {
    const outcomes = []
    for (let i = 0; i < count; i++) {
      const args = { category: 'test', subject: 's', payload: payloads.text('random', 4_000) }
      const call = { organization: 0, who: 'vouched', contract: 'logbook', method: 'append', args }
      const { bytes, client } = maker.encode(call, EPOCH_MS + scheduler.nowMs + validMs)
      world.submit(world.machine(0), bytes, { client, ...submitter }, ({ kind, code }) => outcomes.push(code ?? kind))
    }
    return outcomes
  }
  return { world, replica, submit, run: (ms) => scheduler.runUntil(scheduler.nowMs + ms) }
}

it.each([
  ['queue', { address: '192.0.2.1' }],
  ['do not queue', {}],
])(
  "L9: a burst above the link's capacity causes neither expired transactions nor a leader change, for callers that %s",
  async (_, submitter) => {
    const { replica, submit, run } = await slowNetwork()
    const outcomes = submit(200, 8_000, submitter)
    await run(9_000)
    expect([outcomes.length, [...new Set(outcomes)].sort()]).toEqual([200, ['final', 'replica/busy']])
    expect(replica.status()).toMatchObject({ regency: 1, waiting: 0, uplink: { limited: false, queuedBytes: 0 } })
  },
)

it('L9: a replica with a saturated uplink queues fewer than 50 transactions, and refuses a burst as busy', async () => {
  const { replica, submit, run } = await slowNetwork()
  submit(25, 45_000)
  await run(4_000)
  const outcomes = submit(200, 45_000)
  await run(1)
  expect(replica.status().uplink.limited).toBe(true)
  expect(replica.status().waiting).toBeLessThan(50)
  expect(new Set(outcomes)).toEqual(new Set(['replica/busy']))
})

it("L6: a voter can still fetch a withheld batch after the other voters have written the batch's block", async () => {
  const { world, submit, run } = await slowNetwork(100)
  for (const peer of [0, 1, 2]) world.network.quality(3, peer).delayMs = 400
  world.network.withhold = (_, to, frame) => to === 3 && decodeFrame(world.crypto.suite.sha256, frame).kind === 'batch'
  submit(1, 45_000)
  await run(700)
  expect(world.machines.map(({ running }) => running.replica.finalHeight)).toEqual([1, 1, 1, 1])
})
