import { concatBytes, fromBase64, fromHex, toHex } from '../../../base/bytes.ts'
import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { CoreClient } from '../../../client/client.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { UnknownView, unproven } from '../../../client/reads/state-answer.ts'
import { confirmedRefusal } from '../../../client/transport/attempts.ts'
import { shownAddress } from '../../../client/transport/connections.ts'
import { type Answer, type Requests, readJson } from '../../../client/transport/requests.ts'
import { type Attested, attestationStatement } from '../../../metrology/rules/attestation.ts'
import type { Height, ReplicaId } from '../../../protocol/types/index.ts'
import type { Answers, ReplicaAttestation } from './attestation-answers.ts'
import { AttestationRound, type Needs, PATIENCE_MS, type Voter } from './attestation-round.ts'

/** Collects the voters' signatures on a program's result. Each replica that is asked sees the raw data. */

export interface AttestationQuestion extends Pick<Attested, 'system' | 'version' | 'counter' | 'inputHash'> {
  readonly salt: Uint8Array
  readonly rawData: Uint8Array
  readonly minHeight: Height
  /** By default, each replica's timeout is derived from the time limit and queue length that it reports. */
  readonly timeoutMs: number | undefined
}

/** The proven settings of `measuring` at a height. */
export interface AttestersSetting {
  readonly attestersMin: number
  readonly independentAttester: boolean
  readonly height: Height
}

/** A replica's self-reported status. Its id is only proven later, by its signature. */
interface Status {
  readonly replica: ReplicaId
  readonly timeMsMax: number
  readonly waiting: number
}

/**
 * How long the settings and a status are cached, in ms. This saves round trips, and is safe because the contract checks
 * the settings again.
 */
const REUSED_MS = 10_000
/**
 * The highest time limit that a replica can set for a program, in ms. It is assumed for replicas that do not report
 * their limit.
 */
const PROGRAM_MS_MAX = 600_000
/**
 * Longest time the SDK waits by default for one replica's attestation, regardless of that replica's program time limit
 * and queue length.
 * @limit ms. Beyond the limit: `measure/too-few-attesters`
 */
const ATTESTATION_MS_MAX = 3_600_000
/** The maximum number of systems whose operator and manufacturer a client caches. */
const SYSTEMS_MAX = 4_096

const notAttesting = (url: string, why: string) => ({
  url,
  error: new EtalonError('measure/not-attesting', why),
  elsewhere: true,
})

const countOr = (value: unknown, otherwise: number): number =>
  typeof value === 'number' && value >= 0 ? value : otherwise

export class Attesters {
  readonly #requests: Requests
  readonly #light: LightClient
  readonly #suite: CryptoSuite
  /** Cached replica statuses, keyed by URL. */
  readonly #statuses = new Map<string, { readonly status: Promise<Answer<Status>>; readonly untilMs: number }>()
  /** Cached operators and manufacturers, keyed by system. */
  readonly #parties = new Map<string, Promise<readonly string[]>>()
  /** The number of `collect` calls in progress. */
  #rounds = 0
  #setting: (AttestersSetting & { readonly untilMs: number }) | undefined

  constructor(client: CoreClient) {
    const { requests, suite } = CoreClient.partsOf(client)
    this.#requests = requests
    this.#light = client.light
    this.#suite = suite
  }

  /** Returns the settings as of `minHeight` or later, from the cache if they were read recently. */
  async setting(minHeight: Height, read: () => Promise<AttestersSetting>): Promise<AttestersSetting> {
    const nowMs = this.#requests.clock.monotonicMs()
    const known = this.#setting
    if (known !== undefined && nowMs < known.untilMs && known.height >= minHeight) return known
    const setting = await read()
    this.#setting = { ...setting, untilMs: nowMs + REUSED_MS }
    return setting
  }

  /**
   * Returns a system's operator and manufacturer, which never change.
   * @param read looks them up, and returns an empty list for an unknown system
   */
  async parties(system: string, read: () => Promise<readonly string[]>): Promise<readonly string[]> {
    const pending = this.#parties.get(system)
    const known = pending === undefined ? [] : await pending.catch(() => [])
    if (known.length > 0) return known
    if (this.#parties.size >= SYSTEMS_MAX) this.#parties.clear()
    const parties = read()
    this.#parties.set(system, parties)
    return parties
  }

  /**
   * Collects attestations for one measurement.
   * @param isUseless returns true if collecting should stop early. A view change also stops the collection.
   */
  async collect(
    question: AttestationQuestion,
    needs: Needs,
    isUseless: (answers: Answers) => boolean,
  ): Promise<Answers> {
    const { clock, witnesses } = this.#requests
    const view = this.#light.newestView
    const body = concatBytes(question.salt, question.rawData)
    const round = new AttestationRound(await this.#requests.ordered(), needs, {
      clock,
      witnesses,
      patienceMs: question.timeoutMs === undefined ? PATIENCE_MS : Infinity,
      isOutdated: (answers) => this.#light.newestView !== view || isUseless(answers),
      voterAt: (url) => this.#voterAt(url, question.timeoutMs),
      send: (voter, signal) => this.#send(voter, question, body, signal),
    })
    this.#rounds += 1
    const answers = await round.run().finally(() => {
      this.#rounds -= 1
    })
    const [first] = answers.agreeing
    // Deprioritize replicas that disagreed. Asking them first next time would show the raw data to more replicas than
    // necessary.
    const dissenters = answers.dissent.map(({ url }) => ({ url, error: unproven('it dissents'), elsewhere: true }))
    if (first !== undefined && !isUseless(answers))
      this.#requests.prefer(first.url, [...answers.failures, ...dissenters])
    return answers
  }

  #statusOf(url: string): Promise<Answer<Status>> {
    const nowMs = this.#requests.clock.monotonicMs()
    const known = this.#statuses.get(url)
    if (known !== undefined && nowMs < known.untilMs) return known.status
    const status = this.#readStatus(url)
    this.#statuses.set(url, { status, untilMs: nowMs + REUSED_MS })
    return status
  }

  async #readStatus(url: string): Promise<Answer<Status>> {
    const status = await this.#requests.askOne(url, '/v1/status', { as: 'nobody' }, readJson)
    if (!('value' in status)) return { ...status, elsewhere: true }
    const { enabled, timeMsMax, waiting } = (status.value.attestation ?? {}) as Readonly<Record<string, unknown>>
    if (enabled !== true) return notAttesting(url, 'it has attestation turned off')
    const replica = Number(status.value.replica)
    return { value: { replica, timeMsMax: countOr(timeMsMax, PROGRAM_MS_MAX), waiting: countOr(waiting, 0) } }
  }

  async #voterAt(url: string, givenMs: number | undefined): Promise<Answer<Voter>> {
    const status = await this.#statusOf(url)
    if (!('value' in status)) {
      this.#statuses.delete(url)
      return status
    }
    const { replica, timeMsMax, waiting } = status.value
    if (!this.#light.view.replicas.some(({ id }) => id === replica))
      return notAttesting(url, `replica ${replica} is not a voter`)
    // This request may have to wait for the replica's queue, this client's other measurements, and a run in progress.
    const runs = waiting + this.#rounds + 1
    const timeoutMs = givenMs ?? Math.min(PATIENCE_MS + runs * timeMsMax, ATTESTATION_MS_MAX)
    return { value: { url, replica, timeoutMs } }
  }

  async #send(voter: Voter, question: AttestationQuestion, body: Uint8Array, signal: AbortSignal) {
    const { url, replica, timeoutMs } = voter
    const { system, version, counter, inputHash, minHeight } = question
    const query = `replica=${replica}&inputHash=${inputHash}${counter === undefined ? '' : `&counter=${counter}`}`
    const path = `/v1/attestations/${encodeURIComponent(system)}/${encodeURIComponent(version)}?${query}&minHeight=${minHeight}`
    const headers = { 'content-type': 'application/octet-stream' }
    const request = { as: 'member', method: 'POST', headers, body: body as BodyInit, signal, timeoutMs } as const
    const answer = await this.#requests.askOne(url, path, request, (text) => this.#verify(text, voter, question))
    if ('value' in answer) return answer
    this.#statuses.delete(url)
    // These errors may be specific to this replica, so try another. It may have more time or memory for the program,
    // and a rejected request signature may only mean that this replica is behind.
    const isLocal = ['measure/program-failed', 'api/unauthorized'].includes(answer.error.code)
    return isLocal ? { ...answer, elsewhere: true } : answer
  }

  #verify(text: string, { url, replica }: Voter, question: AttestationQuestion) {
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
    const attestation = { url, replica, view, codeHash, parametersHash, result, signature }
    return { statement: toHex(this.#suite.sha256(statement)), attestation }
  }

  /** Returns the refusal that f + 1 replicas agree on, or otherwise an error that lists each URL's response. */
  errorOf({ agreeing, dissent, failures, isIndependent }: Answers, needs: Needs): EtalonError {
    const refusal = confirmedRefusal(failures, this.#requests.witnesses)
    if (refusal !== undefined) return refusal
    const { signatures: needed, independent, demandsIndependent } = needs
    const { length: addresses } = this.#requests.urls
    const details = [
      ...(addresses < needed ? [`this needs at least ${needed} addresses, not ${addresses}`] : []),
      ...dissent.map(({ url }) => `${shownAddress(url)} signed a different result`),
      ...failures.map(({ url, error }) => `${shownAddress(url)}: ${error.message}`),
    ]
    if (demandsIndependent && !agreeing.some(isIndependent)) {
      const voters = this.#light.view.replicas.filter(({ id }) => independent.includes(id))
      const names = voters.map(({ organization }) => organization).join(', ')
      const summary = 'the network demands a voter of neither the operator nor the manufacturer, but none signed'
      const remedy =
        names === ''
          ? 'Add a voter of another organization, or vote to turn off the setting `independentAttester`.'
          : `Add the address of a working replica of one of these organizations: ${names}.`
      return new EtalonError('measure/too-few-attesters', [summary, ...details].join('; '), { remedy })
    }
    const summary = `${agreeing.length} of ${needed} required voters signed the same result`
    return new EtalonError('measure/too-few-attesters', [summary, ...details].join('; '))
  }
}
