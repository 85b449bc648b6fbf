import { Gauge, type Registry } from 'prom-client'
import type { ApiModules } from './modules.ts'
import type { LogsStatus, ServiceStatus } from './service-status.ts'

type Samples = readonly (readonly [labels: Readonly<Record<string, string>>, value: number])[]

const STATES: readonly ServiceStatus['state'][] = ['running', 'waiting', 'halted', 'stopped']

/** Adds the metrics of replicated services and their logs' checkpoints. */
export function serviceGauges(registry: Registry, { logsStatus }: ApiModules): void {
  const gauge = (name: string, help: string, labelNames: readonly string[], read: (it: LogsStatus) => Samples) => {
    new Gauge({
      name: `etalon_${name}`,
      help,
      labelNames,
      registers: [registry],
      collect() {
        this.reset()
        for (const [labels, value] of read(logsStatus?.() ?? {})) this.set(labels, value)
      },
    })
  }
  const byLog = ({ services = [] }: LogsStatus) => [...Map.groupBy(services, ({ log }) => log)]
  const highest = (read: (service: ServiceStatus) => number) => (status: LogsStatus) =>
    byLog(status).map(([log, services]) => [{ log }, Math.max(...services.map(read))] as const)
  gauge('service_state', "Number of a log's services on this replica in each state", ['log', 'state'], (status) =>
    byLog(status).flatMap(([log, services]) =>
      STATES.map((state) => [{ log, state }, services.filter((it) => it.state === state).length] as const),
    ),
  )
  gauge(
    'service_lag_blocks',
    "Final blocks that a log's slowest service may still have to apply",
    ['log'],
    highest(({ lag }) => lag),
  )
  gauge(
    'service_save_pause_seconds',
    'How long `apply` waited for the last `save`, or has waited for the running one',
    ['log'],
    highest(({ checkpoint }) => (checkpoint?.pauseMs ?? 0) / 1_000),
  )
  gauge('checkpoint_stable_height', "Height of a log's newest stable checkpoint, or 0", ['log'], (status) =>
    (status.checkpoints ?? []).map(({ log, stable }) => [{ log }, stable]),
  )
  gauge('checkpoint_stalled', "1 while a log's checkpoints are due, but do not become stable", ['log'], (status) =>
    (status.checkpoints ?? []).map(({ log, stalled }) => [{ log }, Number(stalled)]),
  )
}
