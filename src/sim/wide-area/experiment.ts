import { Payloads } from '../../base/payloads.ts'
import { Random } from '../../base/random.ts'
import { DEFAULT_TIMINGS } from '../../consensus/index.ts'
import type { Height, ReplicaId } from '../../protocol/types/index.ts'
import { WAL_BYTES_MAX } from '../../replica/ordering/effect-runner.ts'
import { BYTES_PER_MS_PER_MBIT } from '../adapters/bandwidth.ts'
import { Coalition } from '../adversary/coalition.ts'
import { corrupt } from '../adversary/corrupt.ts'
import { Agreement } from '../checks/checkers.ts'
import { isByzantine, type Machine } from '../machine.ts'
import { GOOD_LINK } from '../network.ts'
import { World } from '../world.ts'
import { type Figures, type Latency, latencyOf, limitOf, serviceOf, sum } from './figures.ts'
import { type Call, Load } from './load.ts'
import { faultyOf, lineOf, loadedOf, type Settings, settingsOf, settingsProblem } from './settings.ts'
import { placeSites } from './sites.ts'

/** Time for the replicas to start, connect and install their first leader, in ms. */
const SETTLE_MS = 7_000
/** Closed-loop clients start at random times within this period, in ms. */
const RAMP_MS = 200
/** Longest wait for the calls that are open when the measurement ends, in ms. They have expired by then. */
const DRAIN_MS_MAX = 50_000
const BULK_PAYLOAD_BYTES = 4_000
/** Transactions per second sent to each attacker, so that it has its own batches to withhold. */
const ATTACKER_RATE = 10

/** Running totals, which are read at both ends of the measurement. */
interface Totals {
  readonly atMs: number
  readonly height: Height
  readonly voteBytes: number
  readonly dataBytes: number
}

/**
 * Runs production replicas with production timings on limited links. CPU time is not simulated, so the figures show
 * what the protocol and the links allow. The same settings always give the same figures.
 */
export async function runExperiment(given: Partial<Settings>): Promise<Figures> {
  const settings = settingsOf(given)
  const problem = settingsProblem(settings)
  if (problem !== undefined) throw new RangeError(problem)
  const { rate, clients, content, payloadBytes, late, warmUpSeconds, seconds } = settings
  const world = createWorld(settings)
  const { scheduler } = world
  for (const machine of world.machines) if (!late.includes(machine.id)) world.start(machine)
  // Schedule a dummy event. With none pending, time would jump to `SETTLE_MS` before the replicas have booted.
  scheduler.after(1, () => undefined)
  await scheduler.runUntil(SETTLE_MS)

  const random = new Random(settings.seed + 1)
  const payloads = new Payloads(settings.seed + 2)
  const payload = (): string => payloads.text(content, payloadBytes)
  const load = new Load(world, random, payload)
  const loaded = loadedOf(settings)
  const loadMs = 1_000 * (warmUpSeconds + seconds)
  for (let i = 0; i < clients; i++) {
    scheduler.after(random.below(RAMP_MS), () => load.closedLoop(loaded[i % loaded.length] as ReplicaId))
  }
  load.openLoop(loaded, rate, loadMs)
  const attackers = settings.attack === undefined ? [] : faultyOf(settings)
  const attackLoads = attackers.map((id) => ({ id, own: new Load(world, random, payload) }))
  for (const { id, own } of attackLoads) own.openLoop([id], ATTACKER_RATE, loadMs)
  await scheduler.runUntil(SETTLE_MS + 1_000 * warmUpSeconds)

  const before = totalsOf(world)
  if (settings.dead > 0) for (const id of faultyOf(settings)) world.kill(world.machine(id))
  for (const id of late) world.start(world.machine(id))
  const upload = new Load(world, random, () => payloads.text('random', BULK_PAYLOAD_BYTES))
  for (const id of settings.bulkAt) for (let i = 0; i < settings.bulk; i++) upload.closedLoop(id)
  await scheduler.runUntil(SETTLE_MS + loadMs)
  const { tps, servedShare, ...others } = figuresOf(settings, world, before, load, upload)

  // The load continues during the drain, or the last calls would have the links to themselves.
  const measured = load.calls.filter(({ sentMs }) => sentMs >= before.atMs)
  load.sustain(loaded, rate)
  for (const { id, own } of attackLoads) own.sustain([id], ATTACKER_RATE)
  await drain(world, measured)
  const { p50Ms, p99Ms, samples, unanswered } = latencyOf(measured, scheduler.nowMs)
  // This is the order of the columns in results.csv.
  return { tps, servedShare, p50Ms, p99Ms, ...others, violation: violationOf(world), samples, unanswered }
}

/** Runs until the calls have ended. Stopping earlier would cut off exactly the longest waits. */
function drain({ scheduler }: World, calls: readonly Call[]): Promise<void> {
  let ended = 0
  return scheduler.runUntil(scheduler.nowMs + DRAIN_MS_MAX, () => {
    while (ended < calls.length && calls[ended]?.state !== 'open') ended += 1
    return ended === calls.length
  })
}

function violationOf({ violations: [first] }: World): string | undefined {
  return first && `${first.kind} at replica ${first.replica}: ${first.detail}`
}

export function createWorld(settings: Settings): World {
  const { replicas, seed, sites, cut, attack } = settings
  const world = new World({
    n: replicas,
    random: new Random(seed),
    link: GOOD_LINK,
    timings: DEFAULT_TIMINGS,
    logBytesMax: WAL_BYTES_MAX,
    skipsCostlyChecks: true,
  })
  const { network } = world
  placeSites(network, sites, new Random(seed))
  for (const { id } of world.machines) network.bandwidth.limit(id, lineOf(settings, id))
  network.cutUnless((a, b) => !cut.some((ends) => ends.includes(a) && ends.includes(b)))
  if (attack !== undefined && attack !== 'none') {
    const coalition = new Coalition()
    for (const id of faultyOf(settings)) corrupt(world, id, attack, seed, coalition)
  }
  const agreement = new Agreement()
  world.events = {
    ...world.events,
    written: (machine, { height, hash }) => {
      const problem = isByzantine(machine) ? undefined : agreement.check(height, hash)
      if (problem !== undefined) world.violate('agreement', machine.address, problem)
    },
  }
  return world
}

const heightOf = ({ running }: Machine): Height => running?.replica.status().finalized ?? 0

function totalsOf(world: World): Totals {
  const sent = world.machines.map(({ address }) => world.network.bandwidth.sentBy(address))
  return {
    atMs: world.scheduler.nowMs,
    height: Math.max(...world.correct().map(heightOf)),
    voteBytes: sum(sent.map(({ consensus }) => consensus)),
    dataBytes: sum(sent.map(({ batch, transfer }) => batch + transfer)),
  }
}

function figuresOf(
  settings: Settings,
  world: World,
  before: Totals,
  load: Load,
  upload: Load,
): Omit<Figures, keyof Latency | 'violation'> {
  const { seconds, bulk, bulkAt, late, attack } = settings
  const after = totalsOf(world)
  const live = settings.replicas - settings.dead
  const mbitOf = (bytesPerSecond: number): number => bytesPerSecond / (1_000 * BYTES_PER_MS_PER_MBIT)
  const service = serviceOf(load.calls, before.atMs, after.atMs)
  const uploaded = bulk > 0 ? serviceOf(upload.calls, before.atMs, after.atMs) : undefined
  const uploadMbit = mbitOf((uploaded?.tps ?? 0) * upload.transactionBytes * (live - 1))
  const neededMbit = mbitOf(service.tps * load.transactionBytes * (live - 1)) + uploadMbit
  const limitTps = limitOf(settings, load.transactionBytes)
  const regency = Math.max(1, ...world.correct().map(({ running }) => running?.replica.status().regency ?? 0))
  const actions = [...world.counts].filter(([name]) => name.startsWith('adversary.')).map(([, count]) => count)
  return {
    ...service,
    limitTps,
    shareOfLimit: service.tps / limitTps,
    transactionBytes: load.transactionBytes,
    leaderChanges: regency - 1,
    blocksPerSecond: (after.height - before.height) / seconds,
    dataPerNeeded: neededMbit > 0 ? mbitOf((after.dataBytes - before.dataBytes) / seconds) / neededMbit : undefined,
    voteMbit: mbitOf((after.voteBytes - before.voteBytes) / seconds) / live,
    uploadShareOfUplink: uploaded && uploadMbit / sum(bulkAt.map((id) => lineOf(settings, id).upMbit)),
    uploadRefused: uploaded?.refused,
    uploadExpired: uploaded?.expired,
    blocksBehind:
      late.length > 0 ? after.height - Math.min(...late.map((id) => heightOf(world.machine(id)))) : undefined,
    faultActions: attack === undefined ? undefined : sum(actions),
  }
}
