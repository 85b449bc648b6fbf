import type { Genesis } from '../../src/protocol/types/index.ts'

/** The content of a history. Recorded files have this form, so it can only be extended. */

/** Bytes as a string with one character per byte. It compresses well, and the arguments in it stay readable. */
export type Binary = string

export const toBinary = (bytes: Uint8Array): Binary => Buffer.from(bytes).toString('latin1')
export const fromBinary = (text: Binary): Uint8Array => new Uint8Array(Buffer.from(text, 'latin1'))

/** Starts a network. With `probe`, it also has the contracts of probe.ts. */
export interface StartStep {
  readonly genesis: Genesis
  readonly probe: boolean
  /** Source of the inputs. */
  readonly name: string
}

export interface BlockStep {
  readonly height: number
  readonly timeMs: number
  readonly transactions: readonly Binary[]
}

export interface QueryStep {
  /** `contract.query` */
  readonly query: string
  readonly args: unknown
  readonly height: number
}

/** Rolls back this number of blocks, so that several calls can start from the same state. */
export interface UndoStep {
  readonly undo: number
}

export type Step = StartStep | BlockStep | QueryStep | UndoStep

/** What became of one transaction. Results and events are their exact text. */
export type Executed =
  | { readonly undecodable: string }
  | {
      /** `contract.method` */
      readonly method: string
      /** Cost in the block, and in the bounds of a proposal. */
      readonly cost: readonly [block: number, proposal: number]
      /** Code and detail of the refusal that admission predicted. */
      readonly admission: string | null
      readonly status: string
      readonly code: string
      readonly detail: string
      readonly result: string
      readonly events: readonly (readonly [name: string, data: string])[]
    }

/** Everything that a step produces. */
export interface Outcome {
  readonly transactions?: readonly Executed[]
  /** `null` deletes the key. */
  readonly changes?: readonly (readonly [key: string, value: string | null])[]
  readonly contractSet?: string
  readonly receiptRoot?: string
  readonly stateRoot?: string
  readonly answer?: { readonly value: string } | { readonly code: string; readonly detail: string }
  /** Code of the error that stops a replica. The step has changed nothing. */
  readonly stopped?: string
}

export type Entry = readonly [step: Step, outcome: Outcome]
