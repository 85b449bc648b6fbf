import type { Problem } from '../frozen/problem.js'
import type { ChargeDetail } from './charge-detail.js'

export interface ContainedRecord {
  /** Name of the format in the container. The content decides. */
  readonly format: string
  readonly text: string
  /** Key that the container states, in a form that `parseKeyText` reads. Anyone can have written it. */
  readonly publicKey: string | undefined
  /** The charge detail record that contains it. */
  readonly chargeDetail?: ChargeDetail
  /** Why the text is no record, although it has signed data. */
  readonly damage?: string
}

/** A text that a container has, and that may be encoded or a container itself. */
export interface Content extends ContainedRecord {
  /**
   * Absent if the container says that it is a record. A `guess` is left out if it is none. A `likely` one counts as a
   * damaged record if there are others beside it.
   */
  readonly doubt?: 'guess' | 'likely'
}

/** Contents in their order. The search ends at the first problem, or at the limit of records. */
export type Found = Iterable<Content | Problem>

/** Length below which a text cannot hold a signature, characters. */
export const CONTENT_LENGTH_MIN = 64

export const unnamed = (text: string, publicKey?: string): Content => ({ format: '', text, publicKey })

/** Stands for a charge detail record itself, which must have a verdict even if it has no records. */
export const detailContent = (chargeDetail: ChargeDetail): Content => ({ ...unnamed(''), chargeDetail, doubt: 'guess' })

export const isDetail = ({ text, doubt }: Content): boolean => text === '' && doubt === 'guess'

/** Yields a text that may be a record. */
export function* guess(text: string, publicKey?: string): Found {
  if (text.length >= CONTENT_LENGTH_MIN) yield { ...unnamed(text, publicKey), doubt: 'guess' }
}

/** A SubjectPublicKeyInfo in hexadecimal or base64. */
const KEY = /^(?:30(?:8[\da-f]{3,5}|[\da-f]{2})30|M[A-Z]\w[wB])/
/** Lines of PEM and MIME, hashes and bare points are shorter than this. Every encoded record is longer. */
const ENCODED_LENGTH_MIN = 200

/** Yields base64 or hexadecimal that is on lines of its own. */
export function likely(text: string): Found {
  return text.length < ENCODED_LENGTH_MIN || KEY.test(text) ? guess(text) : [{ ...unnamed(text), doubt: 'likely' }]
}
