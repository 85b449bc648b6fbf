import type { Problem } from '../frozen/problem.ts'
import type { ChargeDetail } from './charge-detail.ts'

export interface ContainedRecord {
  /** The format as labelled by the container. The actual format is detected from the content. */
  readonly format: string
  readonly text: string
  /** The public key given by the container, in a form that `parseKeyText` accepts. It is not authenticated. */
  readonly publicKey: string | undefined
  /** The charge detail record that contains this record, if any. */
  readonly chargeDetail?: ChargeDetail
  /** Why the text is not a valid record, even though it contains signed data. */
  readonly damage?: string
}

/** An item found in a container. It may be encoded, or be another container. */
export interface Content extends ContainedRecord {
  /**
   * How uncertain it is that the item is a record. Absent if the container labels it as one, or if its own syntax
   * identifies it. A `guess` is dropped if it turns out not to be a record. A `likely` item that cannot be read counts
   * as a damaged record if other records were found alongside it.
   */
  readonly doubt?: 'guess' | 'likely'
}

/** The problem of a container that exceeds a limit, but might be readable in pieces. */
export class OverLimit implements Problem {
  readonly problem: string

  constructor(problem: string) {
    this.problem = problem
  }
}

/** The items found, in order. The search stops at the first problem, or at the record limit. */
export type Found = Iterable<Content | Problem>

/**
 * Maximum length of a container.
 * @limit characters. Beyond the limit: The container is not read.
 */
export const CONTAINER_LENGTH_MAX = 4_194_304

/** Returns the first `count` items, and all items including those, without reading any further. */
export function peek<T>(items: Iterable<T>, count: number): readonly [first: readonly T[], all: Iterable<T>] {
  const iterator = items[Symbol.iterator]()
  const first: T[] = []
  while (first.length < count) {
    const next = iterator.next()
    if (next.done === true) return [first, first]
    first.push(next.value)
  }
  function* all(): Generator<T> {
    yield* first
    yield* { [Symbol.iterator]: () => iterator }
  }
  return [first, all()]
}

/** Minimum length of a text that may be a record. A shorter one cannot hold a signature. */
export const CONTENT_LENGTH_MIN = 64

export const unnamed = (text: string, publicKey?: string): Content => ({ format: '', text, publicKey })

/** Returns a marker item for a charge detail record, which must get a verdict even if it contains no signed records. */
export const detailContent = (chargeDetail: ChargeDetail): Content => ({ ...unnamed(''), chargeDetail, doubt: 'guess' })

export const isDetail = ({ text, doubt }: Content): boolean => text === '' && doubt === 'guess'

/** Yields a text as a possible record, unless it is too short to be one. */
export function* guess(text: string, publicKey?: string): Found {
  if (text.length >= CONTENT_LENGTH_MIN) yield { ...unnamed(text, publicKey), doubt: 'guess' }
}

/** Matches the start of a SubjectPublicKeyInfo in hexadecimal or base64. */
const KEY = /^(?:30(?:8[\da-f]{3,5}|[\da-f]{2})30|M[A-Z]\w[wB])/
/**
 * Minimum length at which encoded text is a `likely` record rather than a `guess`. PEM and MIME lines, hashes and most
 * bare public key points are shorter.
 */
const ENCODED_LENGTH_MIN = 200

/** Yields base64 or hexadecimal text that stands on its own lines, as a `likely` record unless it is short or a key. */
export function likely(text: string): Found {
  return text.length < ENCODED_LENGTH_MIN || KEY.test(text) ? guess(text) : [{ ...unnamed(text), doubt: 'likely' }]
}
