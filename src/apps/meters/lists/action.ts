import type { CurveKey } from '../../../metrology/formats/frozen/public-key.js'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import type { Role } from '../../../protocol/types/index.js'
import type { Cells } from '../readers/lists/cells.js'
import type { Field, Fields } from '../readers/lists/list-file.js'

/** Types for the action that a command applies to each row of a list. */

export type EventMethod = 'endorse' | 'suspend' | 'resume' | 'retire' | 'revoke'
export type LifeMethod = 'setVerification' | 'transfer' | 'exchange' | 'correctSerial' | 'correctEndorsement'
export type ListMethod = 'propose' | EventMethod | LifeMethod

export interface Refusal {
  readonly code: string
  readonly reason: string
}

/** The change that a row requests. */
export interface Request<Args = object> {
  readonly args: Args & { readonly instrument: string }
  /** The public key in the row. */
  readonly key: CurveKey | undefined
}

/** The organization that submits the list, and its roles. */
export interface Submitter {
  readonly organization: string
  readonly roles: readonly Role[]
}

/** How to handle a row: skip it because the network is `already` in that state, refuse it, or send these arguments. */
export type Plan = 'already' | Refusal | { readonly send: object }

export interface Action<Args = object> {
  readonly method: ListMethod
  /** The action's past participle, such as `endorsed`, for use in messages. */
  readonly done: string
  readonly fields: Fields
  /** Required fields, which must come from a column or a command-line option. */
  readonly needs: readonly Field[]
  /** @throws BadRow */
  read(cells: Cells): Request<Args>
  plan(request: Request<Args>, record: InstrumentRecord | null, submitter: Submitter): Plan
  /** Returns the action to run, once it has seen every row of a registered instrument. Nothing has been sent by then. */
  prepare?(rows: AsyncIterable<readonly [Request<Args>, InstrumentRecord]>, submitter: Submitter): Promise<Action<Args>>
  /** Returns whether a suspension is still in force once the row has been applied to `record`. */
  staysSuspended?(request: Request<Args>, record: InstrumentRecord, submitter: Submitter): boolean
}

export const conflict = (reason: string): Refusal => ({ code: 'list/conflict', reason })
