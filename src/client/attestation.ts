import { concatBytes, fromBase64, fromHex, toHex } from '../base/bytes.js'
import type { CryptoSuite } from '../base/crypto/index.js'
import { EtalonError } from '../base/errors.js'
import { type Attested, attestationStatement } from '../metrology/rules/attestation.js'
import type { Digest, Height, ReplicaId, ViewId } from '../protocol/types/index.js'
import { confirmedRefusal, type FailedAttempt } from './attempts.js'
import { busyMs, isBusy, waitToRetry } from './busy-retry.js'
import { shownAddress } from './connections.js'
import type { LightClient } from './light-client.js'
import { type Answer, type Requests, readJson } from './requests.js'
import { UnknownView, unproven } from './state-answer.js'

/** Collects the voters' signatures on a program's result. Each replica that is asked sees the raw data. */

/** A result with one voter's verified signature. */
export interface ReplicaAttestation {
  readonly url: string
  readonly replica: ReplicaId
  readonly view: ViewId
  readonly codeHash: Digest
  readonly parametersHash: Digest
  readonly result: object
  /** Base64. */
  readonly signature: string
}

export interface AttestationQuestion extends Pick<Attested, 'system' | 'version' | 'counter' | 'inputHash'> {
  readonly salt: Uint8Array
  readonly rawData: Uint8Array
  readonly minHeight: Height
  readonly timeoutMs: number
}

/** What the replicas have answered so far. */
export class Answers {
  /** By the statement that was signed. */
  readonly #groups = new Map<string, ReplicaAttestation[]>()
  failures: readonly FailedAttempt[] = []

  add(statement: string, attestation: ReplicaAttestation): void {
    if (this.hasSigned(attestation.replica)) return
    this.#groups.set(statement, [...(this.#groups.get(statement) ?? []), attestation])
  }

  hasSigned(replica: ReplicaId): boolean {
    return [...this.#groups.values()].flat().some((it) => it.replica === replica)
  }

  /** The most signatures on one result. */
  get agreeing(): readonly ReplicaAttestation[] {
    return [...this.#groups.values()].reduce((most, group) => (group.length > most.length ? group : most), [])
  }

  /** The signatures on any other result. */
  get dissent(): readonly ReplicaAttestation[] {
    const { agreeing } = this
    return [...this.#groups.values()].filter((group) => group !== agreeing).flat()
  }

  /** The most refusals with one code. */
  get refusals(): number {
    const codes = this.failures.flatMap(({ error, elsewhere }) => (elsewhere ? [] : error.code))
    return Math.max(0, ...codes.map((code) => codes.filter((other) => other === code).length))
  }
}

/** The proven setting `attestersMin` at a height. */
export interface AttestersSetting {
  readonly attestersMin: number
  readonly height: Height
}

/** How long the setting is reused, ms. That saves a round trip, and the contract refuses a result if it has risen. */
const SETTING_REUSED_MS = 10_000

export class Attesters {
  readonly #requests: Requests
  readonly #light: LightClient
  readonly #suite: CryptoSuite
  /** The replica behind each address, by its own account. Its signature proves that later. */
  readonly #replicas = new Map<string, ReplicaId>()
  #setting: (AttestersSetting & { readonly untilMs: number }) | undefined

  constructor(requests: Requests, light: LightClient, suite: CryptoSuite) {
    this.#requests = requests
    this.#light = light
    this.#suite = suite
  }

  /** Returns the setting as of `minHeight` or later, and reads it unless a recent call has. */
  async setting(minHeight: Height, read: () => Promise<AttestersSetting>): Promise<AttestersSetting> {
    const nowMs = this.#requests.clock.monotonicMs()
    const known = this.#setting
    if (known !== undefined && nowMs < known.untilMs && known.height >= minHeight) return known
    const setting = await read()
    this.#setting = { ...setting, untilMs: nowMs + SETTING_REUSED_MS }
    return setting
  }

  /**
   * Asks one more replica only if the open requests could not settle the outcome. Returns when enough voters agree, when
   * f + 1 refuse alike, when the view changes, or when no address is left.
   */
  async collect(question: AttestationQuestion, needed: number): Promise<Answers> {
    const { clock, witnesses } = this.#requests
    const view = this.#light.newestView
    const endMs = clock.monotonicMs() + question.timeoutMs
    const body = concatBytes(question.salt, question.rawData)
    const answers = new Answers()
    const unasked = [...(await this.#requests.ordered())]
    const open = new Set<Promise<void>>()
    const hangUp = new AbortController()
    const ask = (url: string): void => {
      const request = this.#ask(url, question, body, answers, hangUp.signal).finally(() => open.delete(request))
      open.add(request)
    }
    try {
      while (this.#light.newestView === view) {
        const { agreeing, refusals } = answers
        const missing = Math.min(needed - agreeing.length, refusals === 0 ? needed : witnesses - refusals)
        if (missing <= 0) break
        if (open.size + unasked.length >= missing) unasked.splice(0, Math.max(0, missing - open.size)).forEach(ask)
        if (open.size > 0) await Promise.race(open)
        else if (!(await this.#waitForBusy(answers, unasked, endMs))) break
      }
    } finally {
      hangUp.abort()
    }
    const [first] = answers.agreeing
    // Asking those first again would show the raw data to more replicas than necessary.
    const dissenters = answers.dissent.map(({ url }) => ({ url, error: unproven('it dissents'), elsewhere: true }))
    if (first !== undefined) this.#requests.prefer(first.url, [...answers.failures, ...dissenters])
    return answers
  }

  /** Returns false if no replica was busy, or the time is over. Otherwise the busy ones are next. */
  async #waitForBusy(answers: Answers, unasked: string[], endMs: number): Promise<boolean> {
    const { clock } = this.#requests
    const askedMs = busyMs(answers.failures)
    if (askedMs === undefined || !(await waitToRetry(askedMs, { clock, endMs }))) return false
    const busy = answers.failures.filter(({ error }) => isBusy(error))
    answers.failures = answers.failures.filter((failure) => !busy.includes(failure))
    unasked.unshift(...busy.map(({ url }) => url))
    return true
  }

  async #ask(
    url: string,
    question: AttestationQuestion,
    body: Uint8Array,
    answers: Answers,
    signal: AbortSignal,
  ): Promise<void> {
    const voter = await this.#voterAt(url, answers, signal)
    const answer = 'value' in voter ? await this.#send(url, voter.value, question, body, signal) : voter
    if (signal.aborted) return
    if ('value' in answer) return answers.add(answer.value.statement, { url, ...answer.value.attestation })
    this.#replicas.delete(url)
    // Another machine may have more time or memory. A refused signature may only mean that this one is behind.
    const isLocal = ['measure/program-failed', 'api/unauthorized'].includes(answer.error.code)
    answers.failures = [...answers.failures, isLocal ? { ...answer, elsewhere: true } : answer]
  }

  /** Finds out without the raw data whether an address can help. */
  async #voterAt(url: string, answers: Answers, signal: AbortSignal): Promise<Answer<ReplicaId>> {
    const useless = (why: string) => ({ url, error: new EtalonError('measure/not-attesting', why), elsewhere: true })
    let replica = this.#replicas.get(url)
    if (replica === undefined) {
      const status = await this.#requests.askOne(url, '/v1/status', { as: 'nobody', signal }, readJson)
      if (!('value' in status)) return { ...status, elsewhere: true }
      const { attestation } = status.value as { readonly attestation?: { readonly enabled?: unknown } }
      if (attestation?.enabled !== true) return useless('it has attestation turned off, or runs an older release')
      replica = Number(status.value.replica)
      this.#replicas.set(url, replica)
    }
    if (!this.#light.view.replicas.some(({ id }) => id === replica)) return useless(`replica ${replica} is not a voter`)
    return answers.hasSigned(replica) ? useless(`replica ${replica} has already signed`) : { value: replica }
  }

  #send(url: string, replica: ReplicaId, question: AttestationQuestion, body: Uint8Array, signal: AbortSignal) {
    const { system, version, counter, inputHash, minHeight, timeoutMs } = question
    const query = `replica=${replica}&inputHash=${inputHash}${counter === undefined ? '' : `&counter=${counter}`}`
    const path = `/v1/attestations/${encodeURIComponent(system)}/${encodeURIComponent(version)}?${query}&minHeight=${minHeight}`
    const headers = { 'content-type': 'application/octet-stream' }
    const request = { as: 'member', method: 'POST', headers, body: body as BodyInit, signal, timeoutMs } as const
    return this.#requests.askOne(url, path, request, (text) => this.#verify(text, replica, question))
  }

  #verify(text: string, replica: ReplicaId, question: AttestationQuestion) {
    const { view, codeHash, parametersHash, result, signature } = readJson(text) as unknown as ReplicaAttestation
    const current = this.#light.view
    if (view > current.id) throw new UnknownView()
    if (view !== current.id) throw unproven(`replica ${replica} signed in view ${view}, which has ended`)
    const network = toHex(this.#light.networkId)
    const statement = attestationStatement({ ...question, network, view, codeHash, parametersHash, result })
    const key = fromHex(current.replicas.find(({ id }) => id === replica)?.consensusKey ?? '')
    const bytes = fromBase64(signature)
    if (key === undefined || bytes === undefined || !this.#suite.verifyEd25519(key, statement, bytes))
      throw unproven(`replica ${replica} did not sign its answer`)
    const attestation = { replica, view, codeHash, parametersHash, result, signature }
    return { statement: toHex(this.#suite.sha256(statement)), attestation }
  }

  /** Returns the refusal of f + 1 replicas, or else an error that tells what each address answered. */
  errorOf({ agreeing, dissent, failures }: Answers, needed: number): EtalonError {
    const refusal = confirmedRefusal(failures, this.#requests.witnesses)
    if (refusal !== undefined) return refusal
    const { length: addresses } = this.#requests.urls
    const details = [
      ...(addresses < needed ? [`this needs at least ${needed} addresses, not ${addresses}`] : []),
      ...dissent.map(({ url }) => `${shownAddress(url)} signed a different result`),
      ...failures.map(({ url, error }) => `${shownAddress(url)}: ${error.message}`),
    ]
    const summary = `${agreeing.length} of ${needed} required voters signed the same result`
    return new EtalonError('measure/too-few-attesters', [summary, ...details].join('; '))
  }
}
