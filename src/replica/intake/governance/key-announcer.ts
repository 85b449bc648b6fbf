import { assert } from '../../../base/assert.ts'
import { toHex, utf8 } from '../../../base/bytes.ts'
import { GOVERNANCE, usedKeyKey } from '../../../contracts/governance/model.ts'
import { governanceKeys, type RegisterRecord } from '../../../contracts/index.ts'
import { keyStatement } from '../../../protocol/codec/key-statement.ts'
import { REPLICA_CLIENT } from '../../../protocol/types/index.ts'
import { tipRecord } from '../../common/tip-record.ts'
import type { Dependencies } from '../dependencies.ts'
import { replicaCall } from '../replica-call.ts'
import type { Submissions } from '../submissions.ts'

/**
 * Maximum number of announced keys that one process replaces. Without it, two processes with the same identity would
 * keep replacing each other's keys until their key files overflowed.
 * @bound keys. Beyond the limit: `etalon doctor` reports the missing key until the replica restarts.
 */
export const KEY_REPLACEMENTS_MAX = 4

interface KeyAnnouncerModules
  extends Pick<Dependencies, 'context' | 'keys' | 'ledger' | 'logger' | 'ordering' | 'report'> {
  readonly submissions: Submissions
}

/**
 * Announces this replica's key for the next view while a proposal is open, so that the current key can be erased when
 * the view ends. If the view changes first, the current key stays in use.
 *
 * An announcement outlives its proposal, so a key file from a backup may lack the announced key. The replica then
 * announces another one immediately, because it could not vote in the next view (rule V3).
 *
 * Invariants: at most one announcement is in flight, and a key is stored in the key ring before it is announced.
 */
export class KeyAnnouncer {
  readonly #modules: KeyAnnouncerModules
  readonly #register: () => RegisterRecord | undefined
  readonly #readAnnounced: () => string | undefined
  #announced: string | undefined
  /** The keys that this process has announced in place of a missing one. */
  readonly #replacements = new Set<string>()
  #waiting = false

  constructor(modules: KeyAnnouncerModules) {
    this.#modules = modules
    this.#register = tipRecord(modules.ledger, governanceKeys.register)
    this.#readAnnounced = tipRecord(modules.ledger, governanceKeys.nextKey(modules.context.self))
  }

  /** The key that the ledger named as this voter's next one at the last check. */
  get announced(): string | undefined {
    return this.#announced
  }

  /** Announces a key if needed. Called after governance changes, and periodically to retry a failed submission. */
  check(): void {
    const { keys, ordering } = this.#modules
    const announced = ordering.cores.signer === undefined ? undefined : this.#readAnnounced()
    this.#announced = announced
    if (this.#waiting || ordering.cores.signer === undefined) return
    if (announced === undefined) {
      if (this.#register()?.open.length) this.#announce(this.#nextKey())
    } else if (keys.signer(announced) === undefined) this.#replace(announced)
  }

  #replace(missing: string): void {
    const { logger } = this.#modules
    // Once the limit is reached, only the last replacement may still be retried.
    const isSpent = [...this.#replacements].every((key) => this.#isSpent(key))
    if (this.#replacements.size >= KEY_REPLACEMENTS_MAX && isSpent) return
    const key = this.#nextKey()
    if (key !== undefined && !this.#replacements.has(key)) {
      this.#replacements.add(key)
      logger.warn({ missing, key }, 'the key file lacks the key announced for the next view; announcing another')
    }
    this.#announce(key)
  }

  #announce(consensusKey: string | undefined): void {
    const { self } = this.#modules.context
    const { keys, submissions } = this.#modules
    if (consensusKey === undefined) return
    const signer = keys.signer(consensusKey)
    assert(signer !== undefined, 'the key ring must hold its next key')
    const signature = toHex(signer.sign(utf8(keyStatement(self, consensusKey))))
    this.#waiting = true
    const call = replicaCall(this.#modules.context, submissions.timeMs, 'governance', 'announceKey', {
      consensusKey,
      signature,
    })
    submissions.submit(call, { client: REPLICA_CLIENT }, () => {
      this.#waiting = false
    })
  }

  /** Returns the key to announce. If the key cannot be stored, halts the replica and returns `undefined`. */
  #nextKey(): string | undefined {
    const { keys, report } = this.#modules
    try {
      // Skip keys that the ledger has already seen, because a key cannot be announced twice. A rotation or a recovery
      // may have replaced a key that was announced earlier.
      return keys.next((key) => this.#isSpent(key))
    } catch (error) {
      report({ kind: 'failed', error })
      return undefined
    }
  }

  #isSpent(key: string): boolean {
    return this.#modules.ledger.get(`${GOVERNANCE}/${usedKeyKey(key)}`) !== undefined
  }
}
