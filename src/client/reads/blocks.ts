import { fromBase64 } from '../../base/bytes.ts'
import type { EtalonError } from '../../base/errors.ts'
import { decodeHeader } from '../../protocol/codec/block.ts'
import type { BlockPage } from '../../protocol/codec/block-page.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import type { LightClient } from '../light-client.ts'
import type { FailedAttempt, Round } from '../transport/attempts.ts'
import { pause } from '../transport/environment.ts'
import { gather } from '../transport/gather.ts'
import { type Question, type Requests, readJson } from '../transport/requests.ts'
import { STALE_RETRY_MS, type StaleMark, staleError, staleIn, staleWaitMs } from '../transport/stale.ts'
import { readBlockAnswer } from './block-document.ts'
import { unproven } from './state-answer.ts'

/** A result, or what went wrong at each replica. */
export type BlockAnswer<T = ProvenBlockDocument> = Round<T>

/** The newest block that any replica has proven. */
export interface Tip {
  /** Absent before the first block. */
  readonly block: ProvenBlockDocument | undefined
  /** Set if every replica that answered is behind or cut off, so that the network may have newer blocks. */
  readonly stale?: EtalonError | undefined
}

/** A tip with what the replicas said about being stale, if all of them are. */
type MarkedTip = Tip & { readonly marks: readonly StaleMark[] }

const pathOf = (height: Height): string => `/v1/blocks/${height}/receipts?minHeight=${height}`

/** Reads final blocks, and verifies each with all its receipts. */
export class Blocks {
  readonly #requests: Requests
  readonly #light: LightClient
  readonly #sha256: Sha256

  constructor(requests: Requests, light: LightClient, sha256: Sha256) {
    this.#requests = requests
    this.#light = light
    this.#sha256 = sha256
  }

  #reader(height: Height): (text: string) => ProvenBlockDocument {
    return (text) => readBlockAnswer(this.#light, this.#sha256, height, readJson(text))
  }

  /** Returns a block from any replica. @throws EtalonError `read/behind`, `block/pruned` */
  at(height: Height): Promise<ProvenBlockDocument> {
    return this.#requests.ask(pathOf(height), {}, this.#reader(height))
  }

  /** Returns 1 to `count` consecutive blocks from any replica. */
  page(
    height: Height,
    count: number,
    question: Question,
  ): Promise<BlockAnswer<{ url: string; blocks: readonly ProvenBlockDocument[] }>> {
    return this.#requests.askAll(`${pathOf(height)}&following=${count - 1}`, question, (text, url) => {
      const { following = [], ...first } = readJson(text) as Partial<BlockPage>
      if (!(Array.isArray(following) && following.length < count))
        throw unproven(`${url} returned no page of at most ${count} blocks`)
      const read = (block: unknown, i: number) => readBlockAnswer(this.#light, this.#sha256, height + i, block)
      return { url, blocks: [first, ...following].map(read) }
    })
  }

  previousHashOf({ proof }: ProvenBlockDocument): Digest | undefined {
    return decodeHeader(this.#sha256, fromBase64(proof.header) ?? new Uint8Array())?.header.previous
  }

  /**
   * Returns the first or last block of the unbroken range that one replica claims to hold up to its tip, or `undefined`
   * if it claims to have no blocks.
   * @param onStatus receives the replica's status
   */
  async edgeOf(
    url: string,
    edge: 'oldest' | 'finalized',
    signal: AbortSignal,
    onStatus?: (status: Readonly<Record<string, unknown>>) => void,
  ): Promise<ProvenBlockDocument | undefined> {
    const status = await this.#requests.valueOf(url, '/v1/status', { signal }, readJson)
    onStatus?.(status)
    const height = status[edge] as Height
    if (!Number.isSafeInteger(height)) throw unproven(`${url} names no height`)
    if (height === 0) return undefined
    const answer = await this.#requests.askOne(url, pathOf(height), { signal }, this.#reader(height))
    if ('value' in answer) return answer.value
    if (!answer.isTooLong) throw answer.error
    return this.#requests.ask(pathOf(height), { signal }, this.#reader(height))
  }

  /**
   * Returns the newest block that any replica proves, or `undefined` if there are no blocks. Waits until a quorum of
   * voters has responded, or all requests have ended.
   * @param suffices returns true to stop waiting early
   * @throws EtalonError if no replica answers
   */
  async newest(suffices?: (tip: ProvenBlockDocument) => boolean): Promise<ProvenBlockDocument | undefined> {
    const answer = await this.askNewest(suffices)
    if ('attempts' in answer) throw this.#requests.errorOf(answer.attempts)
    return answer.value.block
  }

  /**
   * Like `newest`, but retries while all replicas are stale, and reports if they still are. Use it when the result must
   * be the network's latest block.
   * @param catchUpMs how long to wait for a replica that is catching up
   */
  async tip(catchUpMs = this.#requests.timeoutMs): Promise<Tip> {
    const { clock } = this.#requests
    const startMs = clock.monotonicMs()
    for (;;) {
      const answer = await this.askNewest()
      if ('attempts' in answer) throw this.#requests.errorOf(answer.attempts)
      const { marks, ...tip } = answer.value
      if (clock.monotonicMs() - startMs >= staleWaitMs(marks, catchUpMs)) return tip
      await pause(clock, STALE_RETRY_MS)
    }
  }

  /** Like `newest`, but returns the failures instead of throwing. */
  async askNewest(suffices = (_: ProvenBlockDocument): boolean => false): Promise<BlockAnswer<MarkedTip>> {
    const { urls, views } = this.#requests
    const failed: FailedAttempt[] = []
    let refreshed: Promise<void> | undefined
    const votes = (): number => quorumOf(this.#light.view.replicas.length).votes
    const ask = async (url: string, signal: AbortSignal): Promise<MarkedTip & { readonly counts: boolean }> => {
      let status: Readonly<Record<string, unknown>> = {}
      const block = await this.edgeOf(url, 'finalized', signal, (it) => {
        status = it
      }).catch((error: EtalonError) => {
        failed.push({ url, error, elsewhere: error.code === 'client/unexpected-answer' })
        throw error
      })
      const reason = staleIn(status)
      if (reason !== undefined) {
        const marks = [{ stale: reason, staleCode: status.staleCode as string | undefined }]
        return { block, stale: staleError(url, reason), marks, counts: false }
      }
      if (status.observer || (block !== undefined && suffices(block))) return { block, marks: [], counts: false }
      // Refresh the view to learn the current quorum size. Skip this if the client has no more URLs than a quorum,
      // because it then waits for all of them anyway.
      if (urls.length > votes()) refreshed ??= views.refresh()
      await refreshed
      return { block, marks: [], counts: true }
    }
    const tips = await gather(
      urls,
      ask,
      (all) =>
        all.filter(({ counts }) => counts).length >= votes() ||
        all.some(({ block }) => block !== undefined && suffices(block)),
    )
    const ofSigner = failed.find(({ error }) => this.#requests.readSigner.hasThrown(error))
    if (tips.length === 0 && ofSigner !== undefined) throw ofSigner.error
    if (tips.length === 0) return { attempts: failed }
    const best = tips.reduce((best, tip) => ((tip.block?.height ?? 0) > (best.block?.height ?? 0) ? tip : best))
    // Treat the result as current if any replica is not stale. Otherwise one faulty replica could stop every reader by
    // reporting itself as stale.
    if (tips.some(({ stale }) => stale === undefined)) return { value: { block: best.block, marks: [] } }
    return { value: { block: best.block, stale: best.stale, marks: tips.flatMap(({ marks }) => marks) } }
  }
}
