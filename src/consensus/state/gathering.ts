/** Length of a period in which the leader measures its rate, in ms. */
const PERIOD_MS = 1_000
/** Longest interval between two trials, in periods. */
const PERIODS_BETWEEN_TRIALS_MAX = 128
/** Waiting for the callers must raise the rate by this factor, because it can also add latency. */
const GAIN_MIN = 1.03
/** Time for which the leader counts as short of CPU time after its event loop was last saturated, in ms. */
const SATURATION_VALID_MS = 2_000
/** The share of the expected bytes that is enough for a proposal, because some callers do not return. */
const RETURNED_SHARE = 0.9

/**
 * Decides whether a leader waits for the callers of the last block before it proposes the next (rule N1b).
 *
 * Callers that each wait for their receipt tend to form two groups, whose blocks alternate. One block for both saves
 * half of the fixed costs. But it can also leave cores idle, and under an open load nobody returns. So the leader keeps
 * to the way that has the higher rate, and tries the other for one period now and then.
 *
 * Invariant: it never waits unless its event loop was recently saturated.
 */
export class Gathering {
  #saturatedMs = Number.NEGATIVE_INFINITY
  /** The bytes that were pending or became final with the last block. */
  #expectedBytes = 0
  /** Moving average of the rate with waiting, as a multiple of the rate without. */
  #gain = 1
  #isTrial = false
  #wasWaiting = false
  /** The rate of the last period that was no trial, in bytes per ms. */
  #usualRate = 0
  #periodsBetweenTrials = 1
  #periodsLeft = 1
  #period: { readonly sinceMs: number; bytes: number } | undefined

  noteSaturated(nowMs: number): void {
    this.#saturatedMs = nowMs
  }

  isShortOfCpu(nowMs: number): boolean {
    return nowMs - this.#saturatedMs < SATURATION_VALID_MS
  }

  isWaitingForCallers(nowMs: number): boolean {
    return this.isShortOfCpu(nowMs) && this.#paysOff() !== this.#isTrial
  }

  haveCallersReturned(pendingBytes: number): boolean {
    return pendingBytes >= RETURNED_SHARE * this.#expectedBytes
  }

  /** Notes blocks that have become final under load, and the size of the batches that are still pending. */
  noteFinal(finalBytes: number, pendingBytes: number, nowMs: number): void {
    this.#measure(finalBytes, nowMs)
    const isWaiting = this.isWaitingForCallers(nowMs)
    const hasChanged = isWaiting !== this.#wasWaiting
    this.#wasWaiting = isWaiting
    // An author holds back calls while its last batch is pending, so only one wait in full shows how many there are.
    this.#expectedBytes = hasChanged ? Number.POSITIVE_INFINITY : finalBytes + pendingBytes
    if (hasChanged) this.#period = undefined
  }

  #measure(finalBytes: number, nowMs: number): void {
    const period = this.#period
    if (period !== undefined) {
      period.bytes += finalBytes
      const ms = nowMs - period.sinceMs
      if (ms < PERIOD_MS) return
      // A period with a stall says nothing about either way.
      if (ms < 2 * PERIOD_MS && period.bytes > 0) this.#endPeriod(period.bytes / ms)
    }
    this.#period = { sinceMs: nowMs, bytes: 0 }
  }

  /** Discards the current period, and any trial, because the load has become light. */
  interrupt(): void {
    this.#period = undefined
    this.#wasWaiting = false
    if (!this.#isTrial) return
    this.#isTrial = false
    this.#periodsLeft = this.#periodsBetweenTrials
  }

  #paysOff(): boolean {
    return this.#gain >= GAIN_MIN
  }

  #endPeriod(rate: number): void {
    if (!this.#isTrial) {
      this.#usualRate = rate
      this.#periodsLeft -= 1
      this.#isTrial = this.#periodsLeft === 0
      return
    }
    const paidOff = this.#paysOff()
    const gain = paidOff ? this.#usualRate / rate : rate / this.#usualRate
    // The load may have changed between the two periods, and rates scatter, so one trial has a limited weight.
    this.#gain += (Math.min(1.25, Math.max(0.8, gain)) - this.#gain) / 4
    const agrees = gain >= GAIN_MIN === paidOff
    const periods = Math.ceil(this.#periodsBetweenTrials * (agrees ? 2 : 0.5))
    this.#periodsBetweenTrials = this.#paysOff() === paidOff ? Math.min(periods, PERIODS_BETWEEN_TRIALS_MAX) : 1
    this.#periodsLeft = this.#periodsBetweenTrials
    this.#isTrial = false
  }
}
