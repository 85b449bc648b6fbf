import type { Height, WalRecord } from '../types/index.js'
import { abstentionOf } from './abstention.js'
import { beginAsking } from './asking.js'
import { instanceAt, openInstances } from './instances.js'
import type { CoreOptions, Restored } from './interface.js'
import { baseOf, type CoreState, initialState, leads, type OwnAccept } from './state.js'

/** Last record of an orderly stop. */
export type Mark = Extract<WalRecord, { kind: 'mark' }>

/**
 * Rebuilds the state from ledger and log. After a crash, a replica may have voted in the regency of its log, so it is
 * barred there (rule D3). After an orderly stop, the log is complete (rule D4).
 */
export function restore(options: CoreOptions, restored: Restored): CoreState {
  const { height, certificate, heads, records } = restored
  const state = initialState(options, height)
  for (const { lane, incarnation, number } of heads) state.heads.set(lane, { incarnation, number })
  const isOfView = height > baseOf(options) && certificate?.view === options.view.id
  if (isOfView) {
    state.certificate = certificate
    state.durableCertificate = certificate
  }
  for (const record of records) apply(state, record)
  const mark = records.at(-1)
  if (mark?.kind === 'mark') applyMark(state, mark)
  else if (state.regencyLogged) state.abstaining.barredIn = state.regency
  state.regencyLogged = false
  if (isOfView) state.regency = Math.max(state.regency, certificate.regency)
  if (state.regency > 1) state.phase = 'syncing'
  state.begun = { height, regency: state.regency, accepts: acceptsOf(state) }
  beginAsking(state)
  return state
}

const acceptsOf = ({ instances }: CoreState): ReadonlyMap<Height, OwnAccept> =>
  new Map(
    [...instances.values()].flatMap(({ height, ownAccept }) => (ownAccept === undefined ? [] : [[height, ownAccept]])),
  )

function apply(state: CoreState, record: WalRecord): void {
  switch (record.kind) {
    case 'regency':
      state.regency = Math.max(state.regency, record.regency)
      state.regencyLogged = true
      return
    case 'stop':
      state.asked = Math.max(state.asked, record.regency)
      return
    case 'accept':
      applyAccept(state, record)
      return
    case 'lost':
      state.abstaining.lost = { bounds: record.bounds?.view === state.options.view.id ? record.bounds : undefined }
      return
    case 'view':
    case 'mark':
      return
  }
}

function applyAccept(state: CoreState, record: Extract<WalRecord, { kind: 'accept' }>): void {
  const { prepared, value, header, previous } = record
  const { cid: height, regency, digest } = prepared
  if (height <= state.durable) return
  const instance = instanceAt(state, height)
  if (instance.ownAccept !== undefined && instance.ownAccept.regency > regency) return
  instance.ownAccept = { regency, digest, header, previous, lock: prepared }
  instance.lock = prepared
  const decoded = state.options.readValue(value)
  if (decoded?.digest === digest) instance.values.set(digest, decoded)
}

function applyMark(state: CoreState, mark: Mark): void {
  const { regency, writes, proposed, synced } = mark
  state.mark = mark
  state.regency = Math.max(state.regency, regency)
  for (const { height, digest } of writes) {
    if (height > state.durable) instanceAt(state, height).ownWrite = { regency, digest }
  }
  state.nextFree = Math.max(state.nextFree, proposed + 1)
  state.syncedBefore = synced
}

/**
 * Returns the last record of an orderly stop, with the messages of the current regency that were not logged. A barred
 * replica writes none, because the record would lift the bar at the next start.
 */
export function markOf(state: CoreState): Mark | undefined {
  const abstention = abstentionOf(state)
  // A replica that still asks has not voted since its start.
  if (abstention !== undefined && abstention !== 'asking') return undefined
  const { regency } = state
  const writes = openInstances(state).flatMap(({ height, ownWrite }) =>
    ownWrite?.regency === regency ? [{ height, digest: ownWrite.digest }] : [],
  )
  const proposed = leads(state) ? state.nextFree - 1 : 0
  const synced = leads(state) && (state.sync !== undefined || state.syncedBefore)
  return { kind: 'mark', regency, writes, proposed, synced }
}

/**
 * Returns the minimum content of a compacted log: the promises of this replica, and its ACCEPTs above the durable
 * height (rule D1).
 */
export function durableRecords(state: CoreState): readonly WalRecord[] {
  const { asked, mark, options, regency, abstaining } = state
  const records: WalRecord[] = [{ kind: 'view', view: options.view.id, height: state.durable }]
  if (abstaining.lost !== undefined) {
    const { bounds } = abstaining.lost
    records.push({ kind: 'lost', ...(bounds === undefined ? {} : { bounds }) })
  }
  // The regency of a bar is at most the current one, so no vote of this replica lies above it.
  const isSpoken = state.regencyLogged || abstaining.barredIn !== undefined || mark !== undefined
  if (isSpoken) records.push({ kind: 'regency', regency })
  if (asked > 0) records.push({ kind: 'stop', regency: asked })
  for (const { ownAccept, values } of openInstances(state)) {
    if (ownAccept === undefined) continue
    const value = values.get(ownAccept.digest)?.bytes ?? new Uint8Array()
    const { header, lock, previous } = ownAccept
    records.push({ kind: 'accept', prepared: lock, value, header, ...(previous === undefined ? {} : { previous }) })
  }
  if (mark !== undefined) records.push(mark)
  return records
}
