import type { Height, Regency, WalRecord } from '../protocol/types/index.ts'
import { abstentionOf, isBarred } from './abstention.ts'
import { acceptRecord } from './execution.ts'
import type { CoreOptions, Restored } from './interface.ts'
import { BatchPool } from './pool.ts'
import { quorumOf } from './quorum.ts'
import { Abstaining, type Lost } from './state/abstaining.ts'
import { CatchUp } from './state/catch-up.ts'
import { Fetches } from './state/fetches.ts'
import { Heights } from './state/heights.ts'
import { baseOf, type CoreState, leads } from './state/index.ts'
import type { OwnAccept } from './state/instance.ts'
import { Instances } from './state/instances.ts'
import { Links } from './state/links.ts'
import { Peers } from './state/peers.ts'
import { Proposer } from './state/proposer.ts'
import { CurrentRegency, type Mark } from './state/regency.ts'
import { Requests } from './state/requests.ts'
import { Standings } from './state/standings.ts'
import { Time } from './state/time.ts'
import { LeaderWatch } from './state/watch.ts'

/**
 * Rebuilds the core's state from the ledger and the write-ahead log. After a crash, the replica may have sent unlogged
 * votes in the last logged regency, so it is barred from voting there (rule D3). After a graceful shutdown, the log is
 * complete (rule D4).
 */
export function restore(options: CoreOptions, restored: Restored): CoreState {
  const { height, records } = restored
  const quorum = quorumOf(options.view.replicas.length)
  const heights = new Heights(options, restored)
  const mark = markIn(records)
  const logged = highestIn(records, 'regency')
  const barredIn = mark === undefined && logged > 0 ? logged : undefined
  const regency = Math.max(1, logged, mark?.regency ?? 0, heights.certificate?.regency ?? 0)
  const instances = instancesOf(options, restored, mark)
  const begun = { height, regency, accepts: acceptsOf(instances) }
  const asks = options.ownVotes === 'ask' && options.votes && quorum.n > 1
  const abstaining = new Abstaining(begun, barredIn, lostIn(options, records), asks)
  if (restored.hasTwin === true) abstaining.noteTwin()
  return {
    options,
    quorum,
    members: new Set(options.view.replicas.map(({ id }) => id)),
    time: new Time(),
    heights,
    regency: new CurrentRegency(regency, baseOf(options), mark),
    instances,
    abstaining,
    proposer: new Proposer(Math.max(height, mark?.proposed ?? 0) + 1),
    requests: new Requests(highestIn(records, 'stop')),
    pool: new BatchPool(options.laneBatchesMax),
    watch: new LeaderWatch(),
    links: new Links(),
    peers: new Peers(options),
    catchUp: new CatchUp(),
    fetches: new Fetches(),
    standings: new Standings(),
  }
}

/** Returns the clean-shutdown record, which is valid only if it is the last record in the log. */
function markIn(records: readonly WalRecord[]): Mark | undefined {
  const last = records.at(-1)
  return last?.kind === 'mark' ? last : undefined
}

/** Returns the highest regency in the records of a kind, or 0. */
const highestIn = (records: readonly WalRecord[], kind: 'regency' | 'stop'): Regency =>
  records.reduce((highest, record) => (record.kind === kind ? Math.max(highest, record.regency) : highest), 0)

/** Restores the lost-disk state from the log. Bounds that were computed in another view are discarded. */
function lostIn({ view }: CoreOptions, records: readonly WalRecord[]): Lost | undefined {
  const last = records.findLast((record) => record.kind === 'lost')
  return last && { bounds: last.bounds?.view === view.id ? last.bounds : undefined }
}

/** Returns the instances above the ledger in which this replica has voted. */
function instancesOf(options: CoreOptions, { height: durable, records }: Restored, mark: Mark | undefined): Instances {
  const instances = new Instances()
  for (const record of records) {
    if (record.kind !== 'accept' || record.prepared.cid <= durable) continue
    const { prepared: lock, header, previous } = record
    const accept = { regency: lock.regency, digest: lock.digest, header, previous, lock }
    instances.at(lock.cid, 0).restoreAccept(accept, options.readValue(record.value))
  }
  if (mark === undefined) return instances
  for (const { height, digest } of mark.writes) {
    if (height > durable) instances.at(height, 0).noteOwnWrite({ regency: mark.regency, digest })
  }
  return instances
}

const acceptsOf = (instances: Instances): ReadonlyMap<Height, OwnAccept> =>
  new Map(
    [...instances.values()].flatMap(({ height, ownAccept }) => (ownAccept === undefined ? [] : [[height, ownAccept]])),
  )

/**
 * Builds the clean-shutdown record, which lists the messages that were sent in this regency without being logged.
 * Returns `undefined` for a replica that may not vote, such as one that is barred after a crash, because the record
 * could wrongly let it vote at the next startup.
 */
export function markOf(state: CoreState): Mark | undefined {
  const abstention = abstentionOf(state)
  // `asking` is harmless: a replica that is still asking for its earlier votes has not voted since startup.
  if (abstention !== undefined && abstention !== 'asking') return undefined
  const regency = state.regency.number
  // Check the bar against the durable height, because heights that are final only in memory will be gone after the
  // restart.
  if (isBarred(state, regency, state.heights.durable)) return undefined
  const writes = state.instances
    .ascending()
    .flatMap(({ height, ownWrite }) => (ownWrite?.regency === regency ? [{ height, digest: ownWrite.digest }] : []))
  const proposed = leads(state) ? state.proposer.nextFree - 1 : 0
  const synced = leads(state) && (state.regency.sync !== undefined || state.regency.syncedBefore)
  return { kind: 'mark', regency, writes, proposed, synced }
}

/**
 * Returns the minimum content of a compacted log (rule D1): the view, the regencies that this replica has entered and
 * requested, its ACCEPTs above the durable height, and any lost-disk or clean-shutdown record.
 */
export function durableRecords(state: CoreState): readonly WalRecord[] {
  const { options, abstaining } = state
  const requested = state.requests.highest
  const { mark, number: regency } = state.regency
  const records: WalRecord[] = [{ kind: 'view', view: options.view.id, height: state.heights.durable }]
  if (abstaining.lost !== undefined) {
    const { bounds } = abstaining.lost
    records.push({ kind: 'lost', ...(bounds === undefined ? {} : { bounds }) })
  }
  // The regency in which this replica is barred is never above the current one, so logging the current regency covers
  // all its votes.
  const isBinding = state.regency.isLogged || abstaining.barredIn !== undefined || mark !== undefined
  if (isBinding) records.push({ kind: 'regency', regency })
  if (requested > 0) records.push({ kind: 'stop', regency: requested })
  for (const { ownAccept, values } of state.instances.ascending()) {
    if (ownAccept === undefined) continue
    records.push(acceptRecord(ownAccept, values.get(ownAccept.digest)?.bytes ?? new Uint8Array()))
  }
  if (mark !== undefined) records.push(mark)
  return records
}
