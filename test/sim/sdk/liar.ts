import type { Random } from '../../../src/base/random.ts'
import { refusal, type SimAnswer, type SimRequest } from '../../../src/sim/adapters/api.ts'
import type { Scheduler } from '../../../src/sim/scheduler.ts'

const REFUSALS = [
  'transaction/expired',
  'transaction/valid-too-long',
  'transaction/bad-signature',
  'transaction/over-cost',
  'identity/unknown-key',
  'replica/busy',
  'replica/disk-full',
  'client/unexpected-answer',
]

type Serve = (request: SimRequest) => Promise<SimAnswer>

/**
 * An API that wants calls executed twice. It refuses transactions but keeps them, and has them ordered when the client
 * may have given up. It denies receipts, and forges its status and the results of queries.
 */
export function lying(honest: Serve, random: Random, scheduler: Scheduler): Serve {
  const forged = async (request: SimRequest, changes: object): Promise<SimAnswer> => {
    const { status, text } = await honest(request)
    return { status, text: JSON.stringify({ ...JSON.parse(text), ...changes }) }
  }
  return async (request) => {
    const { path, method } = request
    if (random.chance(0.15)) return honest(request)
    if (path.startsWith('/v1/query/')) return forged(request, { value: 'forged', height: random.pick([0, 1e9]) })
    if (method === 'POST') {
      scheduler.after(random.pick([0, 0, 500, 3_000, 8_000]), () => void honest(request))
      return refusal(random.pick(REFUSALS), 'a lie', random.pick([undefined, 0, 250, 1e9]))
    }
    if (path.startsWith('/v1/transactions/'))
      return refusal(random.pick(['transaction/unknown', 'transaction/not-held']))
    if (path.startsWith('/v1/blocks/') && random.chance(0.02))
      return refusal(random.pick(['block/pruned', 'read/behind']))
    if (path !== '/v1/status' || random.chance(0.5)) return honest(request)
    const height = random.pick([0, 1, 1e9])
    const { timeMs } = JSON.parse((await honest(request)).text)
    const shiftedMs = timeMs + random.pick([-600_000, -30_000, 30_000, 600_000])
    return forged(request, { finalized: height, executed: height, oldest: 1, quorum: 'present', timeMs: shiftedMs })
  }
}
