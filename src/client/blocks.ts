import { fromBase64 } from '../base/bytes.js'
import type { EtalonError } from '../base/errors.js'
import { decodeHeader } from '../protocol/codec/block.js'
import type { ProvenBlockDocument } from '../protocol/codec/proven-block.js'
import type { Sha256 } from '../protocol/codec/statements.js'
import type { Digest, Height } from '../protocol/types/index.js'
import { quorumOf } from '../protocol/types/quorum.js'
import type { FailedAttempt } from './attempts.js'
import { readBlockAnswer } from './block-document.js'
import { gather } from './gather.js'
import type { LightClient } from './light-client.js'
import { type Requests, readJson } from './requests.js'
import { unproven } from './state-answer.js'

/** A result, or what went wrong at each replica. */
export type BlockAnswer<T = ProvenBlockDocument> =
  | { readonly value: T }
  | { readonly attempts: readonly FailedAttempt[] }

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

  /** The same as `at`, but returns what went wrong. */
  ask(height: Height, signal: AbortSignal): Promise<BlockAnswer> {
    return this.#requests.askAll(pathOf(height), { signal }, this.#reader(height))
  }

  previousHashOf({ proof }: ProvenBlockDocument): Digest | undefined {
    return decodeHeader(this.#sha256, fromBase64(proof.header) ?? new Uint8Array())?.header.previous
  }

  /**
   * Returns the first or the last block that one replica claims to hold, or nothing if it claims to have none.
   * @param observers receives the address if it belongs to an observer
   */
  async edgeOf(
    url: string,
    edge: 'oldest' | 'finalized',
    signal: AbortSignal,
    observers?: Set<string>,
  ): Promise<ProvenBlockDocument | undefined> {
    const status = await this.#requests.valueOf(url, '/v1/status', { signal }, readJson)
    if (status.observer) observers?.add(url)
    const height = status[edge] as Height
    if (!Number.isSafeInteger(height)) throw unproven(`${url} names no height`)
    return height === 0 ? undefined : this.#requests.valueOf(url, pathOf(height), { signal }, this.#reader(height))
  }

  /**
   * Returns the newest block that a replica proves, or nothing if none has a block. Waits for a quorum of voters, as
   * far as they answer.
   * @param suffices ends the wait early
   * @throws EtalonError if no replica answers
   */
  async newest(suffices?: (tip: ProvenBlockDocument) => boolean): Promise<ProvenBlockDocument | undefined> {
    const answer = await this.askNewest(suffices)
    if ('attempts' in answer) throw this.#requests.errorOf(answer.attempts)
    return answer.value
  }

  /** The same as `newest`, but returns what went wrong. */
  async askNewest(
    suffices = (_: ProvenBlockDocument): boolean => false,
  ): Promise<BlockAnswer<ProvenBlockDocument | undefined>> {
    const failed: FailedAttempt[] = []
    const observers = new Set<string>()
    const ask = (url: string, signal: AbortSignal): Promise<ProvenBlockDocument | undefined> =>
      this.edgeOf(url, 'finalized', signal, observers).catch((error: EtalonError) => {
        failed.push({ url, error, elsewhere: error.code === 'client/unexpected-answer' })
        throw error
      })
    const { votes } = quorumOf(this.#light.view.replicas.length)
    const tips = await gather(
      this.#requests.urls,
      ask,
      (all) => all.length - observers.size >= votes || all.some((tip) => tip !== undefined && suffices(tip)),
    )
    const ofSigner = failed.find(({ error }) => this.#requests.readSigner.hasThrown(error))
    if (tips.length === 0 && ofSigner !== undefined) throw ofSigner.error
    if (tips.length === 0) return { attempts: failed }
    return { value: tips.reduce((best, tip) => ((tip?.height ?? 0) > (best?.height ?? 0) ? tip : best)) }
  }
}
