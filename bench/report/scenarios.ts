/** One measurement with `bench cluster` or `bench fleet`. */
export interface Scenario {
  readonly name: string
  readonly auth: 'signed' | 'vouched'
  readonly clients: number
  readonly replicas: number
  /** One-way delay between replicas. */
  readonly delayMs: number
  /** Log entries by default. A number is the size of a fleet whose readings are anchored. */
  readonly workload?: 'order' | 'refuel' | number
}

/** Payload of every transaction in a comparison, also with other systems. */
export const PAYLOAD_BYTES = 300

const BASE: Omit<Scenario, 'name'> = { auth: 'vouched', clients: 200, replicas: 4, delayMs: 0 }

/** Returns a scenario that differs from 200 vouched clients at four replicas as given. */
export const scenario = (name: string, of: Partial<Scenario> = {}): Scenario => ({ ...BASE, ...of, name })

/** The runs of a report: the work of the field, then log entries by load, authentication, number of replicas, and delay. */
export const SCENARIOS: readonly Scenario[] = [
  scenario('readings of 20,000 meters', { workload: 20_000 }),
  scenario('refuels of 600 vehicles', { workload: 'refuel', clients: 600 }),
  scenario('one client', { clients: 1 }),
  scenario('20 clients', { clients: 20 }),
  scenario('200 clients'),
  scenario('1,000 clients', { clients: 1_000 }),
  scenario('1,000 clients, ordering only', { workload: 'order', clients: 1_000 }),
  scenario('one client, signed', { auth: 'signed', clients: 1 }),
  scenario('20 clients, signed', { auth: 'signed', clients: 20 }),
  scenario('200 clients, signed', { auth: 'signed' }),
  scenario('1,000 clients, signed', { auth: 'signed', clients: 1_000 }),
  scenario('7 replicas', { replicas: 7 }),
  scenario('10 replicas', { replicas: 10 }),
  scenario('16 replicas', { replicas: 16 }),
  scenario('one client, 50 ms one way', { clients: 1, delayMs: 50 }),
  scenario('200 clients, 50 ms one way', { delayMs: 50 }),
  scenario('1,000 clients, 50 ms one way', { clients: 1_000, delayMs: 50 }),
]
