import type { BlockEvent } from '../../../src/node/api/responses.ts'
import { Organization } from './organization.tsx'

/** Derives a transaction's submitter and subject from its events. */

export type Transaction = BlockEvent['transactions'][number]

/** Matches the built-in contracts' events. The fields of other contracts' events have no known meaning. */
const BUILT_IN = /^(fuel|governance|identity|logbook|measuring|pki|privacy)\//

function fieldOf({ events }: Transaction, ...fields: readonly string[]): string | undefined {
  return events
    .filter(({ name }) => BUILT_IN.test(name))
    .flatMap(({ data }) => fields.map((field) => (data as Readonly<Record<string, unknown>> | null)?.[field]))
    .find((value) => typeof value === 'string')
}

export const submitterOf = (transaction: Transaction): string | undefined => fieldOf(transaction, 'organization')

export function Submitter({ of }: { readonly of: Transaction }) {
  const id = submitterOf(of)
  return id === undefined ? <>–</> : <Organization id={id} />
}

export interface Subject {
  readonly name: string
  /** Whether it is an instrument of `pki`, and not a dispenser, a measuring system or a subject of the logbook. */
  readonly hasPage: boolean
}

export function subjectOf(transaction: Transaction): Subject | undefined {
  const instrument = fieldOf(transaction, 'instrument', 'meter')
  const name = instrument ?? fieldOf(transaction, 'dispenser', 'system', 'subject')
  return name === undefined ? undefined : { name, hasPage: instrument !== undefined }
}

export const SubjectLink = ({ of }: { readonly of: Subject | undefined }) =>
  of?.hasPage === true ? <a href={`#/instrument/${encodeURIComponent(of.name)}`}>{of.name}</a> : (of?.name ?? '–')
