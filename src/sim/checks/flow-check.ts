import { Payloads } from '../../base/payloads.ts'
import { BYTES_PER_MS_PER_MBIT } from '../adapters/bandwidth.ts'
import type { Workload } from '../clients/workload.ts'
import type { Loaded } from '../faults/fault.ts'
import type { Machine } from '../machine.ts'
import type { World } from '../world.ts'
import { newestOf } from './newest.ts'

const PAYLOAD_BYTES = 4_000
/** Time for the replicas to forget the round's faults, in ms. Their round-trip samples last 30 s. */
const SETTLE_MS = 40_000
/**
 * Share of the restarted voter's downlink that the payloads fill. Votes and statuses take another third, because each
 * transaction gets its own block on these short links.
 */
const LOAD_SHARE = 0.5
/** Long enough that the batches pushed during the download would overflow the pool, and so be sent twice. */
const STOPPED_MS = 20_000
/** Time allowed for the restarted voter to catch up and vote, in ms. */
const REJOIN_MS_MAX = 120_000
/** Time that the uplink needs to carry an upload, in ms. */
const UPLOAD_MS = 8_000
/** The send window may hold what the uplink carries in this time, in ms. */
const WINDOW_MS_MAX = 1_000
const SAMPLE_MS = 200

/** Puts a load on limited links, and checks the flow control (rule L9). The caller heals the network afterwards. */
export async function checkFlow(world: World, workload: Workload, loaded: Loaded): Promise<void> {
  const payloads = new Payloads(loaded.target)
  const submit = ({ address, organization }: Machine): void => {
    const args = { category: 'sim', subject: 'load', payload: payloads.text('random', PAYLOAD_BYTES) }
    workload.submit({ organization, who: 'vouched', contract: 'logbook', method: 'append', args }, [address])
  }
  await world.scheduler.runUntil(world.scheduler.nowMs + SETTLE_MS, world.failed)
  if (world.failed()) return
  world.note(loaded.target, 'fault', `${loaded.kind} at ${loaded.mbit} Mbit/s`)
  await (loaded.kind === 'restart' ? checkRestart : checkUpload)(world, submit, loaded)
  if (!world.failed()) world.count(`flow-checked.${loaded.kind}`)
}

/** Restarts a voter behind a limited downlink under a steady load. It must catch up, and vote while the load lasts. */
async function checkRestart(world: World, submit: (machine: Machine) => void, { target, mbit }: Loaded): Promise<void> {
  const { scheduler, failed } = world
  const voter = world.machine(target)
  const others = world.correct().filter((machine) => machine !== voter)
  const pauseMs = Math.ceil(PAYLOAD_BYTES / (LOAD_SHARE * mbit * BYTES_PER_MS_PER_MBIT))
  const newestHeight = (): number => newestOf(world)?.replica.finalHeight ?? 0
  const loadFor = async (ms: number, isDone: () => boolean): Promise<void> => {
    const untilMs = scheduler.nowMs + ms
    for (let i = 0; scheduler.nowMs < untilMs && !isDone(); i++) {
      submit(others[i % others.length] as Machine)
      await scheduler.runUntil(scheduler.nowMs + pauseMs, failed)
    }
  }
  world.network.bandwidth.limit(target, { downMbit: mbit })
  world.kill(voter)
  await loadFor(STOPPED_MS, failed)
  world.start(voter)
  let hasVoted = false
  world.tap.listen((from, { message }) => {
    if (from === target && message.kind === 'write') hasVoted ||= message.height >= newestHeight()
  })
  await loadFor(REJOIN_MS_MAX, () => failed() || hasVoted)
  if (failed() || hasVoted) return
  const behind = newestHeight() - (voter.running?.replica.finalHeight ?? 0)
  world.violate(
    'stuck',
    target,
    `it does not vote ${REJOIN_MS_MAX} ms after its restart, and is ${behind} blocks behind`,
  )
}

/** Fills a voter's uplink. Whatever a Byzantine peer reports, the send window must stay in proportion to the link. */
async function checkUpload(world: World, submit: (machine: Machine) => void, { target, mbit }: Loaded): Promise<void> {
  const { scheduler, failed } = world
  const voter = world.machine(target)
  const bytesPerMs = mbit * BYTES_PER_MS_PER_MBIT
  const windowBytes = (): number => voter.running?.replica.status().uplink?.windowBytes ?? 0
  const bytesMax = Math.max(windowBytes(), WINDOW_MS_MAX * bytesPerMs)
  world.network.bandwidth.limit(target, { upMbit: mbit })
  const copyBytes = PAYLOAD_BYTES * (world.genesis.replicas.length - 1)
  for (let bytes = 0; bytes < UPLOAD_MS * bytesPerMs; bytes += copyBytes) submit(voter)
  const untilMs = scheduler.nowMs + UPLOAD_MS
  while (scheduler.nowMs < untilMs && !failed()) {
    await scheduler.runUntil(scheduler.nowMs + SAMPLE_MS, failed)
    if (windowBytes() > bytesMax)
      world.violate('bound', target, `its send window is ${windowBytes()} bytes on an uplink of ${mbit} Mbit/s`)
  }
}
