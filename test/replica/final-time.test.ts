import { afterEach, expect, it, vi } from 'vitest'
import { MINUTE_MS } from '../../src/base/units.ts'
import { InProcessNetwork } from '../support/in-process.ts'

const network = new InProcessNetwork(1)
afterEach(() => network.close())

it('L7: after the clock went back, expiry is judged by the last final block, even before it is written', async () => {
  await network.start(0)
  const { ledger, replica } = network.get(0)
  const { promise: mayWrite, resolve } = Promise.withResolvers()
  const append = ledger.append.bind(ledger)
  vi.spyOn(ledger, 'append').mockImplementation((run) => mayWrite.then(() => append(run)))
  const { now } = Date
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 4 * MINUTE_MS)
  const entry = { category: 'test', subject: 's', payload: '' }
  const outcome = await network.submit(0, await network.encode(network.identity(0), 'logbook', 'append', entry))
  clock.mockRestore()
  const [timeMs, written] = [replica.timeMs, ledger.tip().header.height]
  resolve()
  expect([timeMs, written]).toEqual([outcome.block.sealed.header.timeMs, 0])
})
