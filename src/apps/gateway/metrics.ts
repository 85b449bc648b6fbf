import type { Registry } from 'prom-client'
import type { RequestTrace } from '../../node/api/index.ts'
import { type MetricFamily, registryOfFamilies } from '../../node/monitoring/index.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { Closing } from './archive/archive-store.ts'
import { type Health, PARTS, WARNINGS } from './health.ts'
import type { Inbox } from './inbox.ts'
import type { FindingCode } from './store/rows.ts'
import type { Store } from './store/store.ts'

/**
 * Event counts since the gateway started. They are plain numbers, because a labelled Prometheus counter is too slow to
 * update per record.
 */
export class Totals {
  readonly records = { accepted: 0, duplicate: 0, anchored: 0, erased: 0 }
  /** Number of records and deliveries set aside, per error code. */
  readonly setAside: Record<string, number> = {}
  readonly deleted = { record: 0, entry: 0, erased: 0 }
  readonly findings: Record<FindingCode, number> = { 'counter-conflict': 0, 'counter-gap': 0, 'value-decreasing': 0 }
  /** The newest closing that is final. */
  closing: Closing | undefined
  transactions = 0
  leftBehind = 0

  addAside(code: string): void {
    this.setAside[code] = (this.setAside[code] ?? 0) + 1
  }
}

/** The modules that all parts of a gateway use, including the health route and the metrics. */
export interface CommonModules {
  readonly store: Store
  readonly inbox: Inbox
  readonly health: Health
  readonly totals: Totals
  readonly logger: Logger
}

/** Returns whether this gateway is the leader, and how many gateways share its archive. */
export function roleOf({ store, health }: Pick<CommonModules, 'store' | 'health'>): {
  leader: boolean
  members: number
} {
  const { leader, members } = store.counts.sharing
  const isLeading = leader?.member === store.engine.member && !health.problems.has('database')
  return { leader: isLeading, members: Math.max(1, Object.keys(members).length) }
}

type Observed = CommonModules & { readonly trace: RequestTrace }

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
    help: 'Records accepted, recognized as duplicates, anchored, or dropped because their period was erased.',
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
    name: 'etalon_gateway_left_behind_total',
    help: 'Anchored records whose block was left behind by a recovery. The gateway rechecks and re-anchors them.',
    read: ({ totals }) => totals.leftBehind,
  },
  {
    name: 'etalon_gateway_deleted_total',
    help: 'Items deleted: records past `--keep`, set-aside entries, and erased records.',
    label: 'kind',
    read: ({ totals }) => totals.deleted,
  },
  {
    name: 'etalon_gateway_findings_total',
    help: 'Records that revealed a conflict, a gap or a decrease.',
    label: 'code',
    read: ({ totals }) => totals.findings,
  },
  {
    name: 'etalon_gateway_findings',
    help: 'Current findings. A gap is removed when its records arrive.',
    label: 'code',
    read: ({ store }) => store.counts.findings,
  },
  {
    name: 'etalon_gateway_closed_timestamp_seconds',
    help: 'Time of the newest final closing, or 0 if there is none.',
    read: ({ totals }) => (totals.closing?.final?.timeMs ?? 0) / 1_000,
  },
  {
    name: 'etalon_gateway_waiting_files',
    help: "Files found in the gateway's folder but not yet read.",
    read: ({ inbox }) => inbox.waitingFiles?.count ?? 0,
  },
  {
    name: 'etalon_gateway_backlog',
    help: 'Records safely stored but not yet anchored or set aside. An unread container counts as one.',
    read: ({ store }) => store.backlog,
  },
  {
    name: 'etalon_gateway_aside',
    help: 'Entries in the set-aside list.',
    read: ({ store }) => store.counts.aside,
  },
  {
    name: 'etalon_gateway_damaged_rows',
    help: 'Rows of the store with records or receipts that fail their check. The health route names them.',
    read: ({ store }) => Object.keys(store.counts.damaged ?? {}).length,
  },
  {
    name: 'etalon_gateway_full',
    help: '1 while inputs are paused because the backlog or the disk is full.',
    read: async ({ inbox }) => Number((await inbox.whyFull()) !== undefined),
  },
  {
    name: 'etalon_gateway_failing',
    help: '1 while a component is failing. The health route says why.',
    label: 'part',
    read: ({ health }) => Object.fromEntries(PARTS.map((part) => [part, Number(health.problems.has(part))])),
  },
  {
    name: 'etalon_gateway_warning',
    help: '1 while a warning is active, such as a lost broker session. The health route has its text.',
    label: 'kind',
    read: ({ health: { warnings } }) => Object.fromEntries(WARNINGS.map((kind) => [kind, Number(kind in warnings)])),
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
  {
    name: 'etalon_gateway_leader',
    help: '1 if this gateway anchors and closes. Only one gateway per shared database does.',
    read: (it) => Number(roleOf(it).leader),
  },
  {
    name: 'etalon_gateway_members',
    help: 'Gateways that share the archive, including this one.',
    read: (it) => roleOf(it).members,
  },
  {
    name: 'etalon_gateway_write_lock_seconds_total',
    help: "Time this gateway held the shared database's write lock. The sum of all rates cannot exceed 1.",
    read: ({ store }) => (store.engine.lockedMs ?? 0) / 1_000,
  },
  {
    name: 'etalon_gateway_credentials_refused_total',
    help: "Requests refused for a missing or invalid token, or for exceeding a token's rights.",
    label: 'code',
    read: ({ trace }) => trace.refusals.byCode,
  },
  {
    name: 'etalon_gateway_credentials_missing_total',
    help: 'Refused requests that had no token.',
    read: ({ trace }) => trace.refusals.missing,
  },
  {
    name: 'etalon_gateway_access_log_dropped_total',
    help: 'Lines that could not be written to the access log.',
    read: ({ trace }) => trace.droppedLines,
  },
]

/** Creates the registry with the gateway's metrics and those of its process. */
export function registryOf(observed: Observed): Registry {
  return registryOfFamilies(GATEWAY_METRICS, observed)
}
