import type { Schema } from '../../../contracts/engine/type.ts'
import type { CurveKey } from '../../../metrology/formats/frozen/public-key.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { Role } from '../../../protocol/types/index.ts'
import type { Cells } from '../readers/lists/cells.ts'
import type { Field } from '../readers/lists/fields.ts'
import type { Fields } from '../readers/lists/list-file.ts'

/** Types for the action that a command applies to each row of a list. */

export type EventMethod = 'endorse' | 'suspend' | 'resume' | 'retire' | 'revoke'
export type LifeMethod = 'setVerification' | 'transfer' | 'exchange' | 'correctSerial' | 'correctEndorsement'
export type RegisterMethod = 'enter' | 'inspect' | 'repair' | 'license'
export type ListMethod = 'propose' | EventMethod | LifeMethod | RegisterMethod

export interface Refusal {
  readonly code: string
  readonly reason: string
}

type OfInstrument = { readonly instrument: string }
export type OfRepairer = { readonly repairer: string }

/** The change that a row requests. */
export interface Request<Args = object, Subject = OfInstrument> {
  readonly args: Args & Subject
  /** The public key in the row. */
  readonly key: CurveKey | undefined
  /** The serial number in the row, if it only serves to confirm the instrument. */
  readonly serial?: string | undefined
}

/** The organization that submits the list, and its roles. */
export interface Submitter {
  readonly organization: string
  readonly roles: readonly Role[]
}

/** A row that is left out on purpose, and named in the result. */
export interface Skipped {
  readonly skipped: string
}

/** How to handle a row: the network is `already` in that state, or the row is skipped or refused, or these arguments are sent. */
export type Plan = 'already' | Skipped | Refusal | { readonly send: object }

/** A request with its subject's full id, and the record if that is a registered instrument. */
export interface Located<Args = object, Subject = OfInstrument> {
  readonly request: Request<Args, Subject>
  readonly record: InstrumentRecord | null
}

/** How to handle a list that may have several rows per subject. */
export interface HistoryRules<Args> {
  /** Sorts a subject's rows into the order in which they are sent. */
  compare(a: Args, b: Args): number
  /** Returns what two different rows of a subject disagree on, if they cannot both be right. */
  clash(a: Args, b: Args): string | undefined
}

export interface Action<Args = object, Subject = OfInstrument> {
  readonly method: ListMethod
  /** The action's past participle, such as `endorsed`, for use in messages. */
  readonly done: string
  readonly fields: Fields
  /** Required fields, which must come from a column or a command-line option. */
  readonly needs: readonly Field[]
  /** @throws BadRow */
  read(cells: Cells): Request<Args, Subject>
  /** Set if a row says what its instrument or repairer is. Two rows that differ in any column may then be two of them. */
  readonly definesSubject?: true
  /** The schema of what `read` returns, if it differs from the method's. */
  readonly schema?: Schema
  /** Returns the id that `read` makes of the one in a cell, if they differ. */
  fullId?(cell: string): string
  readonly history?: HistoryRules<Args>
  /** Looks up a group of rows, if their ids need more than that of an instrument with exactly that id. */
  locate?(requests: readonly Request<Args, Subject>[]): Promise<readonly (Located<Args, Subject> | Refusal)[]>
  /** Receives each row that the network has accepted, with the record from before. */
  onDone?(row: Located<Args, Subject>): void
  /** Receives a group's rows that are now applied, with the records as they are afterwards. */
  onApplied?(rows: readonly Located<Args, Subject>[]): void
  plan(request: Request<Args, Subject>, record: InstrumentRecord | null, submitter: Submitter): Plan
  /** Returns the action to run, once it has seen every row of a registered instrument. Nothing has been sent by then. */
  prepare?(
    rows: AsyncIterable<readonly [Request<Args, Subject>, InstrumentRecord]>,
    submitter: Submitter,
  ): Promise<Action<Args, Subject>>
  /** Returns whether a suspension is still in force once the row has been applied to `record`. */
  staysSuspended?(request: Request<Args, Subject>, record: InstrumentRecord, submitter: Submitter): boolean
}

export type AnyRequest = Request<object, OfInstrument | OfRepairer>
export type AnyAction = Action<object, OfInstrument | OfRepairer>

export const subjectOf = ({ args }: AnyRequest): string => ('instrument' in args ? args.instrument : args.repairer)

export const conflict = (reason: string): Refusal => ({ code: 'list/conflict', reason })
