import { assert } from '../../base/assert.js'
import { toHex, utf8 } from '../../base/bytes.js'
import { GOVERNANCE, usedKeyKey } from '../../contracts/governance/records.js'
import { governanceKeys, type RegisterRecord } from '../../contracts/index.js'
import { keyStatement } from '../../protocol/codec/key-statement.js'
import { REPLICA_CLIENT } from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Report } from '../events.js'
import type { Submissions } from '../intake/submissions.js'
import type { CurrentCore } from '../ordering/current-core.js'
import { governanceCall } from './governance-call.js'
import { tipRecord } from './tip-record.js'

interface KeyAnnouncerModules extends Pick<ReplicaModules, 'keys' | 'ledger'> {
  readonly cores: Pick<CurrentCore, 'signer'>
  readonly report: Report
  readonly submissions: Submissions
}

/**
 * Announces this replica's key for the next view while a view change is proposed, so that the current key can be erased
 * when the view ends. If the view changes first, the current key stays in use.
 *
 * Invariants: at most one announcement is in flight, and a key is stored in the key ring before it is announced.
 */
export class KeyAnnouncer {
  readonly #context: ReplicaContext
  readonly #modules: KeyAnnouncerModules
  readonly #register: () => RegisterRecord | undefined
  #waiting = false

  constructor(context: ReplicaContext, modules: KeyAnnouncerModules) {
    this.#context = context
    this.#modules = modules
    this.#register = tipRecord(modules.ledger, governanceKeys.register)
  }

  /** Announces a key if needed. Called after governance changes, and periodically to retry a failed submission. */
  check(): void {
    const { self } = this.#context
    const { cores, keys, ledger, submissions } = this.#modules
    if (this.#waiting || cores.signer === undefined || !this.#register()?.open.length) return
    if (ledger.get(governanceKeys.nextKey(self)) !== undefined) return
    const consensusKey = this.#nextKey()
    if (consensusKey === undefined) return
    const signer = keys.signer(consensusKey)
    assert(signer !== undefined, 'the key ring must hold its next key')
    const signature = toHex(signer.sign(utf8(keyStatement(self, consensusKey))))
    this.#waiting = true
    const call = governanceCall(this.#context, submissions.timeMs, 'announceKey', { consensusKey, signature })
    submissions.submit(call, { client: REPLICA_CLIENT }, () => {
      this.#waiting = false
    })
  }

  /** Returns the key to announce. If the key cannot be stored, halts the replica and returns `undefined`. */
  #nextKey(): string | undefined {
    const { keys, ledger, report } = this.#modules
    try {
      // Skip keys that the ledger has already seen, because a key cannot be announced twice. A rotation or a recovery
      // may have replaced a key that was announced earlier.
      return keys.next((key) => ledger.get(`${GOVERNANCE}/${usedKeyKey(key)}`) !== undefined)
    } catch (error) {
      report({ kind: 'failed', error })
      return undefined
    }
  }
}
