import { timeText } from '../../../base/time-text.ts'
import type { TrustFinding } from '../../x509/index.ts'
import { judgeTrust, type TrustStore } from '../../x509/index.ts'
import { digest } from './hash-tree.ts'
import { decodeRecord, leafOf, renewedHashes, rootOf } from './record.ts'
import { damageOf, readToken, type Token } from './token.ts'

/** Determines the age that an evidence record proves for its file (RFC 4998, section 5.3). */

/**
 * Maximum clock difference between a time-stamping authority and this machine.
 * @limit ms. Beyond the limit: The authority's response is rejected. A stored time stamp that lies further in the
 * future is invalid.
 */
export const CLOCK_SKEW_MS_MAX = 600_000

export interface RecordAge {
  readonly timeMs: number
  readonly authority: string
  /**
   * One explanation for each stamp whose signer could not be shown to be unrevoked. Only the stamps that the proven
   * time depends on are included.
   */
  readonly unchecked: readonly string[]
  /** Why an earlier stamp in the record was not accepted. */
  readonly lapse: string | undefined
}

/** The result for a record that has no known flaw, but rests on a signature that this Node cannot verify. */
export interface UnsupportedRecord {
  readonly unsupported: string
}

/** Checks whether a token's signer is trusted at `atMs`, also using the revocation lists embedded in the token. */
export const trustOf = (
  { signer, certificates, lists, latestMs }: Token,
  { anchors, revocationLists }: TrustStore,
  atMs: number,
): TrustFinding =>
  judgeTrust(
    signer.x509,
    certificates,
    { anchors, revocationLists: [...revocationLists, ...lists] },
    { claimedMs: undefined, provenMs: atMs, stampedMs: latestMs },
    'time-stamps',
  )

/** A token with the hash of its bytes. */
type KnownToken = Token & { readonly id: string }

/** Verifies evidence records. It caches parsed tokens, because records from the same day share them. */
export class RecordVerifier {
  readonly #tokens = new Map<string, Token>()
  readonly #nowMs = Date.now()

  /**
   * Returns a record's tokens, oldest first, after checking that each covers the file or the stamps that it renews.
   * A token's signature may still be `unsupported`.
   * @throws Error
   */
  tokensOf(file: Uint8Array, record: Uint8Array): readonly KnownToken[] {
    const chains = decodeRecord(record)
    const tokens: KnownToken[] = []
    for (const [c, { hash, stamps }] of chains.entries()) {
      for (const [s, { tree, token: bytes }] of stamps.entries()) {
        const id = digest('sha512', bytes).toString('base64')
        const token = this.#tokens.get(id) ?? readToken(bytes)
        const damage = this.#tokens.has(id) ? undefined : damageOf(token)
        if (damage !== undefined) throw new Error(damage)
        this.#tokens.set(id, token)
        const root = rootOf(
          hash,
          s === 0 ? [leafOf(hash, file, chains.slice(0, c))] : renewedHashes(hash, stamps.slice(0, s)),
          tree,
        )
        const stamp = `the time stamp of ${timeText(token.timeMs)}`
        if (root === undefined || !token.covers(hash, root))
          throw new Error(`${stamp} does not cover ${tokens.length === 0 ? 'the file' : 'what it renews'}`)
        if (token.timeMs < (tokens.at(-1)?.timeMs ?? 0))
          throw new Error(`${stamp} is older than the one that it renews`)
        if (token.timeMs > this.#nowMs + CLOCK_SKEW_MS_MAX) throw new Error(`${stamp} is in the future`)
        tokens.push({ ...token, id })
      }
    }
    return tokens
  }

  /**
   * Returns the earliest time that the tokens prove. The newest stamp must be trusted now, and each earlier stamp must
   * have been trusted at the time of its renewal. If a renewal came too late, the record still proves the time of that
   * renewal.
   * @param trust without it, only the signatures' support is checked, and no time is proven
   * @throws Error if not even the newest stamp is trusted
   */
  ageOf(tokens: readonly Token[], trust: TrustStore | undefined): RecordAge | UnsupportedRecord | undefined {
    const age = trust && this.#trustedAgeOf(tokens, trust)
    const [unsupported] = tokens.flatMap((it) => it.unsupported ?? [])
    return unsupported === undefined ? age : { unsupported }
  }

  #trustedAgeOf(tokens: readonly Token[], { anchors, revocationLists }: TrustStore): RecordAge | UnsupportedRecord {
    const store = { anchors, revocationLists: [...revocationLists, ...tokens.flatMap(({ lists }) => lists)] }
    let age: RecordAge | undefined
    for (const token of tokens.toReversed()) {
      const { state, why, revocation, revocationWhy } = trustOf(
        token,
        store,
        age?.timeMs ?? Math.max(this.#nowMs, token.timeMs),
      )
      if (state === 'unsupported') return { unsupported: why }
      if (state !== 'trusted') {
        const when = age === undefined ? 'is not trusted today, and has no renewal' : 'was not trusted at its renewal'
        const lapse = `the time stamp of ${timeText(token.timeMs)} ${when}: ${revocation === 'revoked' ? revocationWhy : why}`
        if (age === undefined) throw new Error(lapse)
        return { ...age, lapse }
      }
      const unchecked = [...(age?.unchecked ?? []), ...(revocation === 'not-checked' ? [revocationWhy] : [])]
      age = { timeMs: token.latestMs, authority: token.signer.name, unchecked, lapse: undefined }
    }
    return age as RecordAge
  }
}
