import { assert } from '../../base/assert.ts'

/** The quorum sizes of the protocol. n replicas tolerate f Byzantine ones. */
export interface Quorum {
  readonly n: number
  readonly f: number
  /**
   * Number of votes that form a certificate, and of STOPs that install a regency: ceil((n + f + 1) / 2). Any two such
   * sets share a correct replica.
   */
  readonly votes: number
  /** Number of STOPs that make a replica join a regency change: f + 1, so at least one sender is correct. */
  readonly join: number
  /** Number of STOPDATA messages in a SYNC: n - f, which is as many as are sure to arrive. */
  readonly stopData: number
}

export function quorumOf(n: number): Quorum {
  assert(Number.isSafeInteger(n) && n >= 1, `expected at least one replica in a view, got ${n}`)
  const f = Math.floor((n - 1) / 3)
  return { n, f, votes: Math.ceil((n + f + 1) / 2), join: f + 1, stopData: n - f }
}
