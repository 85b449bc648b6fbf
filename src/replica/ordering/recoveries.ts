import {
  isRecovery,
  isSameRecovery,
  type OldView,
  type RecoveryChecks,
  type RecoveryLink,
  recoveryProblem,
} from '../../protocol/chain/index.ts'
import { encodeFrame } from '../../protocol/codec/frame.ts'
import { decodeViewLinks, encodeViewLinks } from '../../protocol/codec/view-links.ts'
import type { PeerStatus, ReplicaId, TimeMs, ViewId } from '../../protocol/types/index.ts'
import type { ViewInForce } from '../common/view-schedule.ts'
import type { ReplicaContext } from '../context.ts'
import type { Ingress } from '../peering/index.ts'
import type { CurrentCore } from './current-core.ts'
import type { Dependencies } from './dependencies.ts'
import { RECOVERY_BAN_MS, RECOVERY_INTERVAL_MS_MIN, RECOVERY_RESEND_MS } from './timing.ts'

export interface RecoveriesModules extends Dependencies {
  readonly cores: Pick<CurrentCore, 'changing'>
  /** Restarts the replica in the view of a valid recovery. Settles once it has resumed. */
  readonly replaceView: (link: RecoveryLink) => Promise<void>
}

/**
 * Propagates recovery statements (rule T3): sends them to peers that are still in the replaced view, and verifies those
 * that peers send.
 *
 * Invariants:
 * - A recovery is applied only after it has been verified, and the first valid one for a view wins.
 * - Sending and verifying are rate-limited per peer.
 */
export class Recoveries {
  readonly #modules: RecoveriesModules
  readonly #sentMs = new Map<ReplicaId, TimeMs>()
  readonly #ignoredUntilMs = new Map<ReplicaId, TimeMs>()

  constructor(modules: RecoveriesModules) {
    this.#modules = modules
  }

  #nowMs(): TimeMs {
    return this.#modules.clock.monotonicMs()
  }

  /** Sends the recovery link to a peer whose status shows that it is still in the replaced view. */
  onStatus(from: ReplicaId, { view }: Pick<PeerStatus, 'view'>): void {
    const { transport } = this.#modules
    const link = this.#modules.context.views.byId(view + 1)?.recovery
    const sentMs = this.#sentMs.get(from)
    if (link === undefined || (sentMs !== undefined && this.#nowMs() - sentMs < RECOVERY_RESEND_MS)) return
    this.#sentMs.set(from, this.#nowMs())
    transport.send(from, 'transfer', encodeFrame({ kind: 'recovery', link: encodeViewLinks([link]) }))
  }

  /** Handles a link from a peer. @returns a promise if reading from the peer must wait until it settles */
  take(from: ReplicaId, bytes: Uint8Array): void | Promise<void> {
    const { cores, host, peering, replaceView, report } = this.#modules
    if (!host.health.isRunning || cores.changing !== undefined || this.#nowMs() < (this.#ignoredUntilMs.get(from) ?? 0))
      return
    this.#ignoredUntilMs.set(from, this.#nowMs() + RECOVERY_INTERVAL_MS_MIN)
    const links = decodeViewLinks(this.#modules.context.sha256, bytes)
    const link = links?.[0]
    if (link === undefined || links?.length !== 1 || !isRecovery(link)) return this.#refuse(from, 'malformed')
    const { views } = this.#modules.context
    const { id } = link.view
    const old = views.byId(id - 1)
    const known = views.byId(id)
    // Ignore the link if this replica has not reached the replaced view yet. Peers will send it again once it has.
    if (old === undefined || id > views.current.view.id + 1) return
    if (known?.recovery !== undefined && isSameRecovery(this.#checks(link), known.recovery, link)) return
    const problem = recoveryProblem(link, this.#oldView(old), this.#checks(link))
    if (problem !== undefined) return this.#refuse(from, problem)
    if (known?.recovery !== undefined) return this.#contradiction(from, link)
    // The next view has already started through an ordinary view change, so the recovery no longer applies.
    if (id <= views.current.view.id) return void peering.ingress.reject('void-recovery')
    return replaceView(link).catch((error: unknown) => report({ kind: 'failed', error }))
  }

  #refuse(from: ReplicaId, problem: string): void {
    const { logger, peering } = this.#modules
    this.#ignoredUntilMs.set(from, this.#nowMs() + RECOVERY_BAN_MS)
    peering.ingress.reject('bad-recovery')
    logger.warn({ peer: from, problem }, 'invalid recovery from a peer')
  }

  /**
   * Reports a second valid recovery of the same view, which means that the administrators signed twice. This replica
   * keeps the first.
   */
  #contradiction(from: ReplicaId, link: RecoveryLink): void {
    const { counters, logger } = this.#modules
    this.#ignoredUntilMs.set(from, this.#nowMs() + RECOVERY_BAN_MS)
    counters.add('recovery.contradictions')
    const other = new TextDecoder().decode(encodeViewLinks([link]))
    logger.error({ peer: from, view: link.view.id, other }, 'administrators signed a second recovery of one view')
  }

  #oldView({ view, from, hash }: ViewInForce): OldView {
    const below = this.#modules.ledger.header(from - 1)?.hash
    return { view, from, hash, ...(below === undefined ? {} : { below }) }
  }

  #checks({ view }: RecoveryLink) {
    return recoveryChecks(this.#modules.context, this.#modules.peering.ingress, view.id)
  }
}

/** Returns the context and callbacks needed to verify a link to the view with this id. */
export function recoveryChecks(
  { networkId, suite, views }: ReplicaContext,
  ingress: Ingress,
  view: ViewId,
): RecoveryChecks {
  return {
    networkId,
    suite,
    isKnownKey: (key) => views.isKnownKey(key, view),
    certificateProblem: (certificate) =>
      ingress.finality(certificate) === undefined ? 'its certificate is invalid' : undefined,
  }
}
