import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { verifyEvidence } from '../../src/entries/verify.ts'
import { BenchError } from '../report/bench-error.ts'
import { enrol, rounded } from './archive.ts'
import { Anchorings, audit, followPlaces } from './audit.ts'
import type { Database } from './database.ts'
import { Households, type Reading } from './meters.ts'
import { type GatewayProcess, until } from './processes.ts'
import { Senders } from './senders.ts'
import { type Say, Site, type SiteOptions } from './site.ts'

const GATEWAYS = 3
const FAULTS = [
  'pause leader',
  'crash database',
  'restart follower',
  'kill leader',
  'pause follower',
  'restart leader',
  'kill follower',
] as const
/** Even the shortest run has so many of them. */
const FAULTS_MIN = 3
/** A killed gateway starts again after the takeover, a restarted one at once, and a lost one never. */
type Fault = (typeof FAULTS)[number] | 'lose leader'
/** Longest time from the request of a closing to the fault, ms. */
const FAULT_DELAY_MS = 3_000
/** Time after which a closing is requested from another gateway, ms. */
const CLOSING_MS = 60_000
/** The meters have readings for a run that takes so much longer than planned. */
const SPARE_MINUTES = 10

export interface FailoverOptions extends SiteOptions {
  readonly meters: number
  readonly minutes: number
  /** Readings per second. */
  readonly rate: number
}

/** Loads gateways that share PostgreSQL through faults. @throws BenchError unless the audit finds everything once */
export function tryFailover(options: FailoverOptions, say: Say) {
  return Site.run({ wait: '1s', ...options, postgres: true }, say, async (site) => {
    const { meters, minutes, rate } = options
    const rounds = 2 + Math.ceil(((minutes + SPARE_MINUTES) * 60 * rate) / meters)
    const households = new Households(meters, rounds)
    await site.database?.addServer()
    await enrol(site.cluster, households, say)
    const broker = await site.startBroker()
    const ledger = await Anchorings.fromNow(site.client())
    await Promise.all(Array.from({ length: GATEWAYS }, () => site.addGateway().startHealthy()))

    const ending = new AbortController()
    const senders = new Senders(site.gateways, ending.signal)
    const { sent } = senders
    const faults = new Faults(site, senders, ledger, say)
    const startMs = performance.now()
    // An energy needs two readings.
    const isOver = (): boolean => (faults.areOver && sent.length >= 2 * meters) || sent.length + rate > rounds * meters
    const places = followPlaces(site.gateways, sent, () => faults.areOver || ending.signal.aborted)
    const tasks = [faults.run(minutes, ending.signal), senders.run(broker.url, households, rate, isOver)]
    await Promise.all(tasks).catch(async (error: unknown) => {
      ending.abort()
      // The fault in progress may still start a process.
      await Promise.allSettled(tasks)
      throw error
    })
    const runSeconds = rounded((performance.now() - startMs) / 1_000)
    await ledger.reach(sent.length)
    await senders.post('/v1/closings', CLOSING_MS)

    say(`checking ${sent.length} readings and ${meters} series`)
    const [one, other] = site.gateways.filter((it) => it.isRunning) as [GatewayProcess, GatewayProcess]
    await one.drained()
    const result = {
      ...{ meters, readings: sent.length, runSeconds, ...senders.counts, faults: faults.seen },
      ...(await audit(ledger, one, sent, await places)),
      seriesRight: await rightSeries(site, other, households, sent, say),
      setAside: (await one.health()).aside,
      lossWarnings: site.gateways.flatMap((it) => site.logOf(it).match(/lost-commits|missing-records/g) ?? []).length,
    }
    const isOnce = result.anchoredOnce === sent.length && result.anchoredInAll === sent.length
    const isProven = result.proofsValid === result.proofsChecked && result.seriesRight === meters
    if (isOnce && isProven && result.setAside + result.lossWarnings === 0) return result
    throw new BenchError(`the audit failed: ${JSON.stringify(result)}`)
  })
}

/** Causes one fault at a time, each shortly after the request of a closing. */
class Faults {
  /** How often each one happened, and the longest time until the gateways worked again. */
  readonly seen: Partial<Record<Fault, { readonly count: number; readonly secondsMax: number }>> = {}
  areOver = false
  readonly #site: Site
  readonly #senders: Senders
  readonly #ledger: Anchorings
  readonly #say: Say

  constructor(site: Site, senders: Senders, ledger: Anchorings, say: Say) {
    this.#site = site
    this.#senders = senders
    this.#ledger = ledger
    this.#say = say
  }

  async run(minutes: number, signal: AbortSignal): Promise<void> {
    const endMs = performance.now() + minutes * 60_000
    await this.#ledger.reach(1)
    for (let turn = 0; !this.areOver && !signal.aborted; turn++) {
      const isLast = turn >= FAULTS_MIN && performance.now() >= endMs
      const closing = this.#senders.post('/v1/closings', CLOSING_MS)
      closing.catch(() => undefined)
      await sleep(randomInt(FAULT_DELAY_MS))
      await this.#cause(isLast ? 'lose leader' : (FAULTS[turn % FAULTS.length] as Fault))
      await closing
      this.areOver = isLast
    }
  }

  async #cause(fault: Fault): Promise<void> {
    const { gateways, database } = this.#site
    const [action, role] = fault.split(' ')
    const leader = await leaderOf(gateways)
    const followers = gateways.filter((it) => it !== leader)
    const victim = role === 'leader' ? leader : (followers[randomInt(followers.length)] as GatewayProcess)
    this.#say(`${new Date().toISOString()} ${fault} ${role === 'database' ? '' : gateways.indexOf(victim)}`)
    const startMs = performance.now()
    if (action === 'crash') await (database as Database).failOver()
    else if (action === 'pause') victim.signal('SIGSTOP')
    else await victim.stop('SIGKILL')
    if (action === 'restart') await victim.start()
    else if (action !== 'crash') await leaderOf(gateways.filter((it) => it !== victim))
    await this.#ledger.reach(this.#senders.sent.length)
    const { count = 0, secondsMax = 0 } = this.seen[fault] ?? {}
    const seconds = rounded((performance.now() - startMs) / 1_000)
    this.seen[fault] = { count: count + 1, secondsMax: Math.max(secondsMax, seconds) }
    if (action === 'pause') victim.signal('SIGCONT')
    if (action === 'kill') await victim.start()
    if (action !== 'lose') await leaderOf(gateways)
  }
}

/** Waits until these gateways are healthy, are the only members, and have one leader. */
async function leaderOf(gateways: readonly GatewayProcess[]): Promise<GatewayProcess> {
  let leaders: readonly GatewayProcess[] = []
  await until(`${gateways.length} healthy gateways have one leader`, async () => {
    if (!gateways.every((it) => it.isRunning)) throw new BenchError('a gateway has ended by itself')
    const all = await Promise.all(gateways.map((it) => it.health()))
    leaders = gateways.filter((_, i) => all[i]?.leader)
    return leaders.length === 1 && all.every(({ healthy, members }) => healthy && members === gateways.length)
  })
  return leaders[0] as GatewayProcess
}

const wattHoursOf = (kWh: unknown): number => Math.round(Number(kWh) * 1_000)
const registerOf = ({ message }: Reading): number => wattHoursOf(/"RV":([0-9.]+)/.exec(message)?.[1])

/** Counts the meters whose series the offline verifier finds complete, with all readings and their energy. */
async function rightSeries(
  { cluster: { genesis } }: Site,
  gateway: GatewayProcess,
  households: Households,
  sent: readonly Reading[],
  say: Say,
): Promise<number> {
  const newest = new Map(sent.map((it) => [it.instrument, it]))
  let right = 0
  for (const first of sent.filter(({ counter }) => counter === 1)) {
    const last = newest.get(first.instrument) as Reading
    const period = `from=${households.timeOf(1)}&to=${households.timeOf(last.counter)}`
    const answer = await gateway.fetch(`/v1/instruments/${first.instrument}/series?${period}`)
    if (!answer.ok) throw new BenchError(`there is no series of ${first.instrument}: ${await answer.text()}`)
    const verdict = await verifyEvidence(await answer.text(), { genesis })
    const isComplete =
      verdict.kind === 'series' && verdict.valid && verdict.complete && verdict.records === last.counter
    if (isComplete && wattHoursOf(verdict.energy?.kWh) === registerOf(last) - registerOf(first)) right += 1
    else say(`the series of ${first.instrument} is wrong: ${JSON.stringify(verdict).slice(0, 2_000)}`)
  }
  return right
}
