import type { Registry } from 'prom-client'
import { type MetricFamily, registryOfFamilies } from '../node/metric-families.js'
import type { Inbox } from './inbox.js'
import type { Store } from './store/store.js'
import { PARTS, type Trouble } from './trouble.js'

/** Totals since the start. They are plain numbers, because a counter with labels is slow for every record. */
export class Totals {
  readonly records = { accepted: 0, duplicate: 0, anchored: 0 }
  /** By code. */
  readonly setAside: Record<string, number> = {}
  transactions = 0

  addAside(code: string): void {
    this.setAside[code] = (this.setAside[code] ?? 0) + 1
  }
}

export interface Observed {
  readonly store: Store
  readonly inbox: Inbox
  readonly trouble: Trouble
  readonly totals: Totals
}

/** All metrics of a gateway. */
export const GATEWAY_METRICS: readonly MetricFamily<Observed>[] = [
  {
    name: 'etalon_gateway_deliveries_total',
    help: 'Files, requests and messages received.',
    label: 'input',
    read: ({ inbox }) => inbox.received,
  },
  {
    name: 'etalon_gateway_records_total',
    help: 'Records that were accepted, recognized as a duplicate, or anchored.',
    label: 'outcome',
    read: ({ totals }) => totals.records,
  },
  {
    name: 'etalon_gateway_set_aside_total',
    help: 'Records and unreadable deliveries that were set aside.',
    label: 'code',
    read: ({ totals }) => totals.setAside,
  },
  {
    name: 'etalon_gateway_transactions_total',
    help: 'Transactions that anchored a record or a batch.',
    read: ({ totals }) => totals.transactions,
  },
  {
    name: 'etalon_gateway_backlog',
    help: 'Records that are safe, and neither anchored nor set aside. An unread container counts as one.',
    read: ({ store }) => store.backlog,
  },
  {
    name: 'etalon_gateway_aside',
    help: 'Entries in the list of what was set aside.',
    read: ({ store }) => store.counts.aside,
  },
  {
    name: 'etalon_gateway_full',
    help: '1 while the inputs take nothing, because the backlog or the disk is full.',
    read: async ({ inbox }) => Number((await inbox.whyFull()) !== undefined),
  },
  {
    name: 'etalon_gateway_failing',
    help: '1 while a part fails. The health route says why.',
    label: 'part',
    read: ({ trouble }) => Object.fromEntries(PARTS.map((part) => [part, Number(trouble.problems.has(part))])),
  },
  {
    name: 'etalon_gateway_instruments',
    help: 'Instruments in the directory.',
    read: ({ store }) => store.counts.instruments,
  },
  {
    name: 'etalon_gateway_directory_height',
    help: 'Height up to which the directory reflects the ledger.',
    read: ({ store }) => store.counts.height ?? 0,
  },
]

/** Creates the metrics of a gateway and of its process. */
export function registryOf(observed: Observed): Registry {
  return registryOfFamilies(GATEWAY_METRICS, observed)
}
