import type { EtalonError } from '../base/errors.js'
import type { ProvenBlockDocument } from '../codec/proven-block.js'
import type { Sha256 } from '../codec/statements.js'
import type { Height } from '../types/index.js'
import { quorumOf } from '../types/quorum.js'
import type { FailedAttempt } from './attempts.js'
import { readBlockAnswer } from './block-document.js'
import { pause } from './environment.js'
import { gather } from './gather.js'
import type { LightClient } from './light-client.js'
import { type Requests, readJson } from './requests.js'
import { unproven } from './state-answer.js'

/** Errors after which `follow` continues. */
const WAITING: ReadonlySet<string> = new Set([
  'client/unreachable',
  'read/behind',
  'replica/busy',
  'api/too-many-requests',
])
/** Time between attempts of `follow` while no replica answers, ms. */
const RETRY_MS = 1_000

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

  /** Returns the first or the last block that one replica claims to hold, or nothing if it claims to have none. */
  async edgeOf(
    url: string,
    edge: 'oldest' | 'finalized',
    signal: AbortSignal,
  ): Promise<ProvenBlockDocument | undefined> {
    const height = await this.#requests.valueOf(url, '/v1/status', { signal }, (text) => readJson(text)[edge] as Height)
    if (!Number.isSafeInteger(height)) throw unproven(`${url} names no height`)
    return height === 0 ? undefined : this.#requests.valueOf(url, pathOf(height), { signal }, this.#reader(height))
  }

  /**
   * Returns the newest block that a replica proves, or nothing if none has a block. Waits for a quorum of replicas, as
   * far as they answer.
   * @param suffices ends the wait early
   * @throws EtalonError if no replica answers
   */
  async newest(suffices = (_: ProvenBlockDocument): boolean => false): Promise<ProvenBlockDocument | undefined> {
    const failed: FailedAttempt[] = []
    const ask = (url: string, signal: AbortSignal): Promise<ProvenBlockDocument | undefined> =>
      this.edgeOf(url, 'finalized', signal).catch((error: EtalonError) => {
        failed.push({ url, error, elsewhere: false })
        throw error
      })
    const { votes } = quorumOf(this.#light.view.replicas.length)
    const tips = await gather(
      this.#requests.urls,
      ask,
      (all) => all.length >= votes || all.some((tip) => tip !== undefined && suffices(tip)),
    )
    if (tips.length === 0) throw this.#requests.errorOf(failed)
    return tips.reduce((best, tip) => ((tip?.height ?? 0) > (best?.height ?? 0) ? tip : best))
  }

  /** Yields blocks as they become final, without a gap. Waits while any replica may still deliver the next one. */
  async *follow(from: Height, signal: AbortSignal | undefined): AsyncGenerator<ProvenBlockDocument> {
    for (let height = from; signal?.aborted !== true; ) {
      const answer = await this.#requests.askAll(pathOf(height), { signal: signal ?? null }, this.#reader(height))
      if ('value' in answer) {
        yield answer.value
        height += 1
        continue
      }
      const { attempts } = answer
      // A proxy answers with 502 while its replica is away.
      const waiting = attempts.filter(
        ({ error, elsewhere }) => WAITING.has(error.code) || (elsewhere && error.code === 'client/unexpected-answer'),
      )
      const pruned = attempts.filter(({ error }) => error.code === 'block/pruned')
      // One address that is away for good must not hide that all others have pruned the block.
      if (waiting.length === 0 || pruned.length >= Math.max(this.#requests.witnesses, attempts.length - 1))
        throw this.#requests.errorOf(attempts)
      // Correct replicas have waited for the next block already.
      const haveWaited = attempts.filter(({ error }) => error.code === 'read/behind').length
      if (haveWaited < this.#requests.confirmations && !signal?.aborted) await pause(this.#requests.clock, RETRY_MS)
    }
  }
}
