import { cell, table } from '../../engine/table.js'
import { type Change, GOVERNANCE } from '../records.js'

/** A replica that receives the ledger and never votes. */
export type ObserverRecord = {
  readonly organization: string
  readonly peerId: string
  /** The proposal that admitted it. */
  readonly proposal: number
}

/** All observers, in order of admission. */
export const observerList = cell<readonly ObserverRecord[]>('observers', [])
/** Transport keys that a vote has disconnected. A former voter is served unless it is listed here. */
export const disconnected = table<{ readonly proposal: number }>('disconnected')

/** A vote on an observer. */
export type ObserverChange =
  | { readonly addObserver: Omit<ObserverRecord, 'proposal'> }
  | { readonly removeObserver: { readonly peerId: string } }

/**
 * Returns the vote on an observer that a change carries, without validating it. Such votes have the form of governance
 * settings, because the command line of release 0.5.0 crashes on a new kind of change. They leave the settings alone.
 */
export function observerChangeOf(change: Change): ObserverChange | undefined {
  if (change.kind !== 'parameters' || change.contract !== GOVERNANCE) return undefined
  const names = Object.keys(change.values ?? {})
  return names.includes('addObserver') || names.includes('removeObserver')
    ? (change.values as ObserverChange)
    : undefined
}

/** Returns the argument of `propose` for a vote on an observer. */
export const observerProposal = (change: ObserverChange) =>
  ({ kind: 'parameters', contract: GOVERNANCE, values: JSON.stringify(change) }) as const
