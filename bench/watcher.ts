import type { RunningReplica } from '../src/apps/benchmark/network.ts'
import { processUsage } from '../src/apps/benchmark/process-usage.ts'
import { round } from '../src/apps/benchmark/results.ts'
import type { Variation } from '../src/apps/benchmark/running.ts'
import { VerifyProbe } from '../src/apps/benchmark/verify-probe.ts'
import { floodCost } from './flood-cost.ts'
import { isFlood } from './flood-names.ts'
import { cpuOf, NOTHING, Tally, type Totals } from './totals.ts'

const MINUTE_MS = 60_000

interface WatchedRun {
  readonly auth: string
  readonly workload: string
  readonly clients: number
  readonly seconds: number
  readonly attack?: string
}

export interface Watched extends Record<'before' | 'after', Totals> {
  readonly memory: { rssMiBMax: number } & Record<'rssMiBEachMinute' | 'privateMiBEachMinute', number[]>
  /** Figures that only some runs have. */
  readonly details: Record<string, unknown>
}

/** Returns hooks that read the counters and the usage of the correct replicas into `watched`. */
export function watcher(
  { attack, seconds, clients, auth, workload }: WatchedRun,
  say: (text: string) => void,
): { hooks: Variation; watched: Watched } {
  const memory: Watched['memory'] = { rssMiBMax: 0, rssMiBEachMinute: [], privateMiBEachMinute: [] }
  const watched: Watched = { before: NOTHING, after: NOTHING, memory, details: {} }
  const tally = new Tally()
  let started: readonly RunningReplica[] = []
  let minutes: NodeJS.Timeout | undefined
  const hooks: Variation = {
    async prepare({ name, count }, run) {
      if (name === undefined) return await run()
      say(`preparing: ${name} of ${count} meters`)
      const [began, probe] = [cpuOf(started), new VerifyProbe()]
      await run().finally(() => probe.stop())
      const cpuMicrosPerTxReplica = round((cpuOf(started) - began) / count / started.length)
      watched.details[name] = { cpuMicrosPerTxReplica, verifyMicros: round(probe.microsPerVerify) }
    },
    async watch(moment, living) {
      const largest = (name: 'rssMiB' | 'privateMiB' | 'rssPeakMiB'): number =>
        round(Math.max(...living().map(({ pid }) => processUsage(pid)[name])))
      if (moment === 'started') {
        started = living()
        if (isFlood(attack))
          watched.details.flood = await floodCost(
            started.map(({ pid }) => pid),
            seconds,
          )
        say(`${clients} clients, ${auth}, workload ${workload}, for ${seconds} s`)
      } else if (moment === 'begin') {
        minutes = setInterval(() => {
          memory.rssMiBEachMinute.push(largest('rssMiB'))
          memory.privateMiBEachMinute.push(largest('privateMiB'))
        }, MINUTE_MS).unref()
        watched.before = await tally.read(living())
      } else if (moment === 'kill') {
        say('kill -9 of the leader')
        await tally.read(living())
      } else if (moment === 'end') {
        clearInterval(minutes)
        watched.after = await tally.read(living())
        memory.rssMiBMax = largest('rssPeakMiB')
      } else if (attack !== undefined) {
        const { host, url } = living()[0] as RunningReplica
        watched.details.leaderAtHalfTime = (await host.call('status', url)).leader
      }
    },
  }
  return { hooks, watched }
}
