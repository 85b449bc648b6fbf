import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client'

/** A metric that is read when it is scraped. It is a counter if its name ends in `_total`, and otherwise a gauge. */
export interface MetricFamily<Observed> {
  readonly name: string
  readonly help: string
  readonly label?: string
  /** Returns the value, or the values by label. */
  readonly read: (observed: Observed) => number | Readonly<Record<string, number>> | Promise<number>
}

/** Creates the metrics of a service, and those of its process. */
export function registryOfFamilies<Observed>(
  families: readonly MetricFamily<Observed>[],
  observed: Observed,
): Registry {
  const registry = new Registry()
  for (const { name, help, label, read } of families) {
    const options = {
      name,
      help,
      labelNames: label === undefined ? [] : [label],
      registers: [registry],
      async collect(): Promise<void> {
        const values = await read(observed)
        metric.reset()
        if (typeof values === 'number') metric.inc(values)
        else for (const [key, value] of Object.entries(values)) metric.labels(key).inc(value)
      },
    }
    const metric: Counter | Gauge = name.endsWith('_total') ? new Counter(options) : new Gauge(options)
  }
  // Sample the event loop every 200 ms. The default of 10 ms would wake the process a hundred times per second.
  collectDefaultMetrics({ register: registry, prefix: 'etalon_', eventLoopMonitoringPrecision: 200 })
  return registry
}
