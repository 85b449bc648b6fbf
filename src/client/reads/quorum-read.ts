import { toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { viewHash } from '../../protocol/codec/block.ts'
import { allowingStale } from '../../protocol/codec/stale-header.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import type { Height, ReplicaId, View } from '../../protocol/types/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import type { LightClient } from '../light-client.ts'
import { causesNote, type FailedAttempt } from '../transport/attempts.ts'
import { gather } from '../transport/gather.ts'
import { type Answer, type Requests, readJson } from '../transport/requests.ts'
import { sharedRounds } from '../transport/shared-rounds.ts'
import { atLeast, readStateAnswer, type StateAnswer, UnknownView, type VerifiedState } from './state-answer.ts'

/** The newest answer from a quorum of replicas. */
export interface QuorumState extends VerifiedState {
  /** The replicas that answered, in ascending order. */
  readonly replicas: readonly ReplicaId[]
}

interface Shortfall {
  readonly attempts: readonly FailedAttempt[]
  readonly mayPass: boolean
  readonly shortfall: string
}

/** The state key that a fresh read requests, only to obtain a certified header. Its value is ignored. */
export const HEIGHT_KEY = 'etalon/height'

/**
 * Reads that reflect every write acknowledged before they began. The newest answer from a quorum has that property:
 *
 * - Writes in the current view: an acknowledged write has a certificate, so a quorum accepted its block. Any two
 *   quorums share a correct replica, and that replica only answers a `settled` read once every block that it accepted
 *   is final.
 * - Writes in earlier views: answers from before the current view are not counted.
 * - Writes in later views: there are none. Otherwise the answers would include this view's last header, which names its
 *   successor.
 *
 * The client also asks for newer views explicitly, because an old view may have more than f faulty members by now, or a
 * single liar may pose as the only member of an old one-replica view.
 */
export class QuorumReads {
  readonly #requests: Requests
  readonly #light: LightClient
  readonly #sha256: Sha256

  /** Returns a certified height that covers every write acknowledged before this call. */
  readonly height: () => Promise<Height> = sharedRounds(async () => (await this.state(HEIGHT_KEY)).height)

  constructor(requests: Requests, light: LightClient, sha256: Sha256) {
    this.#requests = requests
    this.#light = light
    this.#sha256 = sha256
  }

  /** @throws EtalonError `client/no-quorum`, or `api/unauthorized` if a replica does not know the reader */
  async state(key: string): Promise<QuorumState> {
    const round = await this.#requests.whileBusy(() => this.#round(key))
    if ('value' in round) return round.value
    const errors = round.attempts.map(({ error }) => error)
    const refusal = errors.find(({ code }) => code === 'api/unauthorized')
    throw (
      refusal ??
      new EtalonError('client/no-quorum', round.shortfall + causesNote(round.attempts), { cause: errors.at(-1) })
    )
  }

  async #round(key: string): Promise<{ readonly value: QuorumState } | Shortfall> {
    const light = this.#light
    const { view, viewStart } = light
    let isViewOver = false
    const read = (text: string): StateAnswer => {
      const document = readJson(text)
      // An answer at height 0 asserts nothing about later blocks, so it needs no proof if only the height is wanted.
      if (key === HEIGHT_KEY && viewStart === 1 && document.certificate === null)
        return { height: 0, value: undefined, replica: document.replica as ReplicaId }
      const answer = atLeast(viewStart - 1, readStateAnswer(light, this.#sha256, key, document))
      if (answer.height < light.viewStart || answer.nextView === toHex(viewHash(this.#sha256, light.view)))
        return answer
      isViewOver = true
      // Throwing this makes the client fetch the link to the next view from this replica. Without that link, the answer
      // does not count.
      throw new UnknownView()
    }
    // A quorum's newest answer is current, even if some of its members are stale.
    const path = allowingStale(`/v1/state/${encodeURIComponent(key)}?settled=true&minHeight=${viewStart - 1}`)
    const { votes } = quorumOf(view.replicas.length)
    // Refresh the view in parallel with the read, to save a round trip. The answers only count if the view turns out to
    // be current.
    const refreshed = this.#requests.views.refresh()
    const answers = await gather(
      this.#requests.urls,
      (url, signal) => this.#requests.askOne(url, path, { signal }, read),
      (all) => light.view !== view || newestOf(view, all).replicas.length >= votes,
      this.#requests.clock,
    )
    await refreshed
    // Start over if the view has changed, because the answers so far may predate the new view, or come from blocks that
    // a recovery abandoned.
    if (light.view !== view) return this.#round(key)
    const newest = newestOf(view, answers)
    if (newest.replicas.length >= votes) return { value: newest }
    const shortfall = `${newest.replicas.length} replicas answered with a proof, but ${votes} are needed`
    // If the view has ended, the failure may be temporary: a replica writes a view's last block shortly before it
    // serves the link to the next view.
    return { attempts: answers.flatMap((answer) => ('value' in answer ? [] : answer)), mayPass: isViewOver, shortfall }
  }
}

/**
 * Returns the newest answer from a view's members, and the ids of the members that answered. A replica with two
 * addresses counts once.
 */
export function newestOf(view: View, answers: readonly Answer<StateAnswer>[]): QuorumState {
  const isMember = ({ replica }: StateAnswer): boolean => view.replicas.some(({ id }) => id === replica)
  const given = answers.flatMap((answer) => ('value' in answer ? answer.value : [])).filter(isMember)
  const { height = 0, value } = given.sort((a, b) => b.height - a.height)[0] ?? {}
  return { height, value, replicas: [...new Set(given.map(({ replica }) => replica))].sort((a, b) => a - b) }
}
