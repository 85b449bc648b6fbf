import '../src/base/polyfill.js'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { FleetOrder } from '../src/apps/benchmark/fleet.js'
import { Load, type Step, USUAL_CLIENTS, type Workload } from '../src/apps/benchmark/load.js'
import type { LoadResult } from '../src/apps/benchmark/measurement.js'
import { VerifyProbe } from '../src/apps/benchmark/verify-probe.js'
import { fleetWorkload, randomText, type Senders, textWorkload } from '../src/apps/benchmark/workloads.js'
import { nativeSuite } from '../src/base/crypto/native.js'
import { EtalonClient, parseGenesis } from '../src/client/index.js'
import { refuelWorkload } from './refuels.js'

/** The process that runs the load generator for `bench cluster` and `bench fleet`. */

export interface LoadOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly organization: string; readonly url: string; readonly token: string }[]
  readonly auth: Senders['auth']
  /**
   * `append`: clients append logbook entries. `order`: they call a contract that does nothing. `refuel`: every client is a
   * vehicle that commits, waits for the declaration, and reveals. `fleet`: clients anchor the readings of all meters in turn.
   */
  readonly workload: 'append' | 'order' | 'refuel' | 'fleet'
  readonly fleet?: FleetOrder | undefined
  /** Transactions per second of an open loop, instead of the clients. */
  readonly rate?: number | undefined
  readonly clients: number
  readonly payloadBytes: number
  /** Send random text, which LevelDB cannot compress, instead of one repeated letter. */
  readonly randomPayload: boolean
  readonly measureMs: number
  /** Measure from the first transaction on, instead of waiting for the message `measure`. */
  readonly atOnce: boolean
}

export type ProbedResult = LoadResult & { readonly verifyMicros: number }

/** What this process sends to its parent. */
export type LoadMessage =
  | { readonly kind: 'progress'; readonly finalized: number }
  | { readonly kind: 'preparing'; readonly name: string; readonly count: number }
  | { readonly kind: 'prepared'; readonly name: string; readonly count: number; readonly verifyMicros: number }
  | { readonly kind: 'begin' | 'half' | 'end' }
  | { readonly kind: 'result'; readonly result: ProbedResult }

/** Time for the transactions of the additional clients to end, ms. */
const SETTLE_MS = 1_000
/** Interval of the messages `progress` before the measurement, ms. */
const PROGRESS_MS = 1_000

const tell = (message: LoadMessage, done = (): void => {}): void => void process.send?.(message, done)

function workloadOf(order: LoadOrder, networkId: Uint8Array): Workload {
  const senders = { networkId, organizations: order.replicas.map(({ organization }) => organization), auth: order.auth }
  if (order.fleet !== undefined) return fleetWorkload(senders, order.fleet)
  if (order.workload === 'refuel') return refuelWorkload(senders, order.clients)
  const same = 'm'.repeat(order.payloadBytes)
  const payload = (): string => (order.randomPayload ? randomText(order.payloadBytes) : same)
  return textWorkload(senders, order.workload === 'order' ? 'order' : 'log', payload)
}

async function prepare(load: Load, step: Step): Promise<void> {
  const { name, count } = step
  if (name !== undefined) tell({ kind: 'preparing', name, count })
  const probe = new VerifyProbe()
  await load.prepare(step)
  probe.stop()
  if (name !== undefined) tell({ kind: 'prepared', name, count, verifyMicros: probe.microsPerVerify })
}

/** Reports progress until the parent asks for the measurement. */
async function warmUp(load: Load, { clients, workload, rate }: LoadOrder): Promise<void> {
  const warm = workload === 'refuel' ? clients : Math.max(clients, USUAL_CLIENTS)
  if (rate === undefined) load.setClients(warm)
  else load.setRate(rate)
  const timer = setInterval(() => tell({ kind: 'progress', finalized: load.answered }), PROGRESS_MS)
  await once(process, 'message')
  clearInterval(timer)
  if (rate !== undefined || warm === clients) return
  load.setClients(clients)
  await pause(SETTLE_MS)
}

async function run(order: LoadOrder): Promise<ProbedResult> {
  const genesis = parseGenesis(readFileSync(order.genesis, 'utf8'))
  const clients = order.replicas.map(
    ({ url, token }) => new EtalonClient({ genesis, urls: [url], token, suite: nativeSuite }),
  )
  const workload = workloadOf(order, (clients[0] as EtalonClient).light.networkId)
  const load = await Load.connect(clients, workload)
  for (const step of workload.preparation ?? []) await prepare(load, step)
  if (!order.atOnce) await warmUp(load, order)
  tell({ kind: 'begin' })
  load.begin()
  if (order.atOnce) load.setClients(order.clients)
  const probe = new VerifyProbe()
  await pause(order.measureMs / 2)
  tell({ kind: 'half' })
  await pause(order.measureMs / 2)
  probe.stop()
  tell({ kind: 'end' })
  const result = await load.end()
  return { ...result, cpuMicros: result.cpuMicros - probe.cpuMicros, verifyMicros: probe.microsPerVerify }
}

process.once('message', async (order) => {
  process.once('disconnect', () => process.exit(1))
  tell({ kind: 'result', result: await run(order as LoadOrder) }, () => process.exit(0))
})
