import { EtalonError } from '../../../base/errors.ts'
import type { FailedAttempt } from '../../../client/transport/attempts.ts'
import { busyMs, isBusy, waitToRetry } from '../../../client/transport/busy-retry.ts'
import type { ClientClock } from '../../../client/transport/environment.ts'
import type { Answer } from '../../../client/transport/requests.ts'
import type { ReplicaId } from '../../../protocol/types/index.ts'
import { Answers, type ReplicaAttestation } from './attestation-answers.ts'

/** Decides which voters see the raw data of one measurement, and how long to wait for them. */

/**
 * Time after which the SDK treats a replica's attestation as overdue, unless other voters are just as slow.
 * @bound ms. Beyond the limit: It also asks the next replica.
 */
export const PATIENCE_MS = 30_000
/** The longest pause that a busy replica can request, in ms. */
const BUSY_PAUSE_MS_MAX = 2_000

export interface Voter {
  readonly url: string
  readonly replica: ReplicaId
  /** How long this voter may take to answer, in ms. */
  readonly timeoutMs: number
}

/** The signatures that a result needs. */
export interface Needs {
  readonly signatures: number
  /** The voters that belong to neither the operator nor the manufacturer. */
  readonly independent: readonly ReplicaId[]
  /** Whether the contract refuses a result that no independent voter signed. */
  readonly demandsIndependent: boolean
}

export interface RoundModules {
  readonly clock: ClientClock
  /** The number of matching refusals that ends the round: f + 1, so that at least one comes from a correct voter. */
  readonly witnesses: number
  /** How long to wait for one voter before also asking another. Infinite if the caller has set its own timeout. */
  readonly patienceMs: number
  /** Returns whether further signatures would be useless, for example after a view change. */
  isOutdated(answers: Answers): boolean
  /** Identifies the voter behind a URL, without sending it the raw data. */
  voterAt(url: string): Promise<Answer<Voter>>
  send(voter: Voter, signal: AbortSignal): Promise<Answer<{ statement: string; attestation: ReplicaAttestation }>>
}

interface OpenRequest extends Voter {
  readonly sentMs: number
  readonly ended: Promise<void>
}

export class AttestationRound {
  readonly #needs: Needs
  readonly #modules: RoundModules
  readonly #answers: Answers
  readonly #open = new Set<OpenRequest>()
  readonly #hangUp = new AbortController()
  readonly #startMs: number
  /** The URLs that are still to be asked, in order of preference. A busy voter's URL is put back for a retry. */
  #unasked: readonly string[]
  /** Voters that were busy and have not been asked again, by address. */
  readonly #busy = new Map<string, Voter>()
  /** The longest time that a voter has taken to return its signature in this round, in ms. */
  #slowestMs = 0

  constructor(urls: readonly string[], needs: Needs, modules: RoundModules) {
    this.#unasked = urls
    this.#needs = needs
    this.#modules = modules
    this.#answers = new Answers(needs.independent)
    this.#startMs = modules.clock.monotonicMs()
  }

  /**
   * Collects attestations until enough voters agree, f + 1 give the same refusal, the round is outdated, or no URL is
   * left.
   */
  async run(): Promise<Answers> {
    try {
      while (!this.#modules.isOutdated(this.#answers) && this.#answers.refusals < this.#modules.witnesses) {
        if (!(await this.#step())) break
      }
    } finally {
      this.#hangUp.abort()
    }
    const { clock, patienceMs } = this.#modules
    for (const { url } of [...this.#open].filter(({ sentMs }) => clock.monotonicMs() - sentMs >= patienceMs))
      this.#answers.fail({ url, error: new EtalonError('client/unreachable', 'it took too long'), elsewhere: true })
    return this.#answers
  }

  /**
   * Runs one step of the round. It asks more voters if the pending requests are too few or overdue, and otherwise waits
   * for an answer. Returns false if nothing is left to do.
   */
  async #step(): Promise<boolean> {
    const { signatures, independent, demandsIndependent } = this.#needs
    const { agreeing, refusals, isIndependent } = this.#answers
    const toAgree = signatures - agreeing.length
    if (toAgree <= 0 && (agreeing.some(isIndependent) || independent.length === 0)) return false
    const missing = refusals === 0 ? toAgree : Math.min(toAgree, this.#modules.witnesses - refusals)
    const open = [...this.#open]
    const awaited = this.#isProgramToBlame(open) ? open : open.filter((it) => this.#msUntilOverdue(it) > 0)
    const lacking = missing - awaited.length
    const chosen: Voter[] = []

    const needsIndependent = ![...agreeing, ...awaited].some(isIndependent) && (lacking > 0 || toAgree <= 0)
    if (needsIndependent && independent.length > 0) {
      chosen.push(...(await this.#nextVoters(1, awaited, isIndependent)))
      const msMax = demandsIndependent ? Infinity : PATIENCE_MS
      if (chosen.length === 0 && (await this.#waitForBusy(isIndependent, msMax))) return true
    }
    if (needsIndependent && chosen.length === 0 && demandsIndependent)
      return open.some(isIndependent) && this.#waitForAnswer(open, [])

    chosen.push(...(await this.#nextVoters(lacking - chosen.length, [...awaited, ...chosen])))
    // Start over if an overdue voter answered while the next voters were being chosen.
    if (this.#answers.agreeing.length > agreeing.length) return true
    if (chosen.length > 0 && open.length + chosen.length >= missing) {
      for (const voter of chosen) this.#ask(voter)
      return true
    }
    if (lacking > 0 && (await this.#waitForBusy(() => true, Infinity))) return true
    return (toAgree > 0 ? open : awaited.filter(isIndependent)).length > 0 && this.#waitForAnswer(open, awaited)
  }

  /**
   * Returns the time until a request is overdue. It gets `patienceMs`, or twice the time of the slowest successful
   * request if that is longer.
   */
  #msUntilOverdue({ sentMs }: OpenRequest): number {
    const { clock, patienceMs } = this.#modules
    return sentMs + Math.max(patienceMs, 2 * this.#slowestMs) - clock.monotonicMs()
  }

  /**
   * Returns whether the delay must be due to a slow program. Among f + 1 silent replicas at least one is correct, so
   * asking another would only repeat the long run. At least two are required even if f = 0.
   */
  #isProgramToBlame(open: readonly OpenRequest[]): boolean {
    return open.length >= Math.max(2, this.#modules.witnesses)
  }

  /**
   * Picks up to `count` distinct voters that are not in `taken`. URLs that turn out to be unusable are recorded as
   * failures.
   */
  async #nextVoters(count: number, taken: readonly Voter[], isWanted = (_: Voter) => true): Promise<readonly Voter[]> {
    const found: Voter[] = []
    for (const url of this.#unasked) {
      if (found.length >= count) break
      const answer = await this.#modules.voterAt(url)
      if (!('value' in answer)) this.#drop(answer)
      else if (this.#answers.hasSigned(answer.value.replica)) {
        const error = new EtalonError('measure/not-attesting', `replica ${answer.value.replica} has already signed`)
        this.#drop({ url, error, elsewhere: true })
      }
      // If two URLs claim the same replica id, either may be lying. The second is not asked now, but stays in the
      // queue.
      else if (isWanted(answer.value) && ![...taken, ...found].some(({ replica }) => replica === answer.value.replica))
        found.push(answer.value)
    }
    return found
  }

  #drop(failure: FailedAttempt): void {
    this.#unasked = this.#unasked.filter((url) => url !== failure.url)
    this.#answers.fail(failure)
  }

  #ask(voter: Voter): void {
    const { clock, send } = this.#modules
    const { signal } = this.#hangUp
    const sentMs = clock.monotonicMs()
    const ended = send(voter, signal).then((answer) => {
      if (signal.aborted) return
      this.#open.delete(request)
      if ('value' in answer) {
        this.#slowestMs = Math.max(this.#slowestMs, clock.monotonicMs() - sentMs)
        return this.#answers.add(answer.value.statement, answer.value.attestation)
      }
      if (isBusy(answer.error)) this.#busy.set(voter.url, voter)
      this.#answers.fail(answer)
    })
    // Avoid an unhandled rejection. If the member's signer fails, the error is thrown when the request is next awaited.
    ended.catch(() => undefined)
    const request = { ...voter, sentMs, ended }
    this.#open.add(request)
    this.#unasked = this.#unasked.filter((url) => url !== voter.url)
  }

  /**
   * Waits until one of the `open` requests ends or one of the `awaited` requests becomes overdue. If the delay is due
   * to a slow program, it sets no timer and waits only for a request to end.
   */
  async #waitForAnswer(open: readonly OpenRequest[], awaited: readonly OpenRequest[]): Promise<true> {
    const left = awaited.map((it) => this.#msUntilOverdue(it))
    const waitMs = this.#isProgramToBlame(open) ? Infinity : Math.min(...left)
    let cancel: (() => void) | undefined
    const overdue = new Promise<void>((resolve) => {
      if (waitMs < Infinity) cancel = this.#modules.clock.after(Math.max(0, Math.ceil(waitMs)), resolve)
    })
    await Promise.race([overdue, ...open.map(({ ended }) => ended)]).finally(cancel)
    return true
  }

  /**
   * Backs off before retrying the busy voters that match `isWanted`, then moves them to the front of the queue. Returns
   * false if there are none, or time has run out.
   */
  async #waitForBusy(isWanted: (voter: Voter) => boolean, msMax: number): Promise<boolean> {
    const voters = [...this.#busy.values()].filter(isWanted)
    const urls = voters.map(({ url }) => url)
    const askedMs = busyMs(this.#answers.failures.filter(({ url }) => urls.includes(url)))
    const endMs = this.#startMs + Math.min(msMax, Math.max(...voters.map(({ timeoutMs }) => timeoutMs)))
    const limits = { clock: this.#modules.clock, endMs, pauseMsMax: BUSY_PAUSE_MS_MAX }
    if (askedMs === undefined || !(await waitToRetry(askedMs, limits))) return false
    for (const url of urls) this.#busy.delete(url)
    this.#answers.failures = this.#answers.failures.filter(({ url }) => !urls.includes(url))
    this.#unasked = [...urls, ...this.#unasked]
    return true
  }
}
