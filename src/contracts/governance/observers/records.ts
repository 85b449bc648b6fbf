import { cell, table } from '../../engine/table.ts'
import { type Change, GOVERNANCE } from '../records.ts'

/** A replica that receives the ledger and never votes. */
export type ObserverRecord = {
  readonly organization: string
  readonly peerId: string
  /** The proposal that admitted it. */
  readonly proposal: number
}

/** All observers, in order of admission. */
export const observerList = cell<readonly ObserverRecord[]>('observers', [])
/** Peer ids that were disconnected by vote. A former voter may still connect unless it is listed here. */
export const disconnected = table<{ readonly proposal: number }>('disconnected')

/** A vote to add or remove an observer. */
export type ObserverChange =
  { readonly addObserver: Omit<ObserverRecord, 'proposal'> } | { readonly removeObserver: { readonly peerId: string } }

/**
 * Returns the observer vote in a change, without validating it. Ledgers store such votes as changes to the governance
 * settings, which they do not modify.
 */
export function observerChangeOf(change: Change): ObserverChange | undefined {
  if (change.kind !== 'parameters' || change.contract !== GOVERNANCE) return undefined
  const names = Object.keys(change.values ?? {})
  return names.includes('addObserver') || names.includes('removeObserver')
    ? (change.values as ObserverChange)
    : undefined
}

/** Returns the change to pass to `propose` for an observer vote. */
export const observerProposal = (change: ObserverChange) =>
  ({ kind: 'parameters', contract: GOVERNANCE, values: JSON.stringify(change) }) as const
