import { fromBase64, toBase64, toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import type { WaitOptions } from '../calls/call-options.ts'
import { cancellable } from '../calls/time-limit.ts'
import type { VerifiedReceipt } from '../calls/verified-receipt.ts'
import type { ClientSigner } from '../keys.ts'
import type { ClientParts } from '../parts.ts'
import type { FailedAttempt } from '../transport/attempts.ts'
import { backoffMs, retry } from '../transport/busy-retry.ts'
import type { Question } from '../transport/requests.ts'
import { replyKeys } from './decrypt-reply.ts'
import { NoReplyError } from './no-reply.ts'
import { type Failures, mayPass, withFailures } from './replica-failures.ts'

/** A command that a log has accepted. */
export interface OrderedCommand {
  readonly log: string
  readonly receipt: VerifiedReceipt<null>
  readonly signer: ClientSigner
}

/**
 * Returns the reply that f + 1 voters give. It only reads, and never submits the command again.
 * @throws NoReplyError
 */
export async function fetchReply(
  parts: ClientParts,
  command: OrderedCommand,
  options: WaitOptions,
): Promise<Uint8Array> {
  const { clock, timeoutMs } = parts.requests
  const failures: Failures = new Map()
  const endMs = clock.monotonicMs() + (options.timeoutMs ?? timeoutMs)
  let isLast = false
  const ask = (signal: AbortSignal) => {
    // A silent replica can make one round last until the end, so only a round that starts later is the last.
    isLast = clock.monotonicMs() >= endMs
    return askVoters(parts, command, failures, signal).catch((error: unknown) => ({ error }))
  }
  const work = (signal: AbortSignal) =>
    retry(
      { clock, signal },
      () => ask(signal),
      (result, retries) =>
        'error' in result && isDisagreement(result.error) && !isLast && mayPass(failures)
          ? backoffMs(retries)
          : undefined,
    )
  const result = await cancellable(options, work, ({ text, cause }) =>
    noReply(command, `the wait for its reply was abandoned, because ${text}`, failures, cause),
  )
  if (!('error' in result)) return result
  const { error } = result
  const reason = errorMessage(error, 'the signer failed')
  if (isDisagreement(error)) throw noReply(command, `its reply is not confirmed: ${reason}`, failures, error)
  throw noReply(command, `its reply is unavailable: ${reason}`, failures, error)
}

const isDisagreement = (error: unknown): boolean => error instanceof EtalonError && error.code === 'client/no-quorum'

async function askVoters(
  { queries, requests, suite }: ClientParts,
  { log, receipt, signer }: OrderedCommand,
  failures: Failures,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const keys = replyKeys(suite)
  const query = `minHeight=${receipt.height}&recipient=${toHex(keys.publicKey)}`
  const path = `/v1/logs/${encodeURIComponent(log)}/replies/${receipt.transaction}?${query}`
  const authorization = await requests.readSigner.header(signer, path, await requests.networkClock.nowMs())
  const init: Question = { as: 'nobody', headers: { authorization } }
  failures.clear()
  const judge = (attempt: FailedAttempt): FailedAttempt => {
    failures.set(attempt.url, attempt.error)
    // Replicas without the reply must not outvote f + 1 that have it.
    return { ...attempt, elsewhere: attempt.error.code !== 'reply/unusable' }
  }
  const { value } = await queries.read(
    { trust: 'confirmed', init, pathAt: () => path, valueIn: (it) => toBase64(keys.decrypt(it)), judge },
    { least: receipt.height, rejectStale: false, catchUpMs: 0, signal },
  )
  return new Uint8Array(fromBase64(value as string) as Uint8Array)
}

function noReply({ receipt }: OrderedCommand, reason: string, failures: Failures, cause: unknown): NoReplyError {
  const codes = [...new Set([...failures.values()].map(({ code }) => code))].sort()
  return new NoReplyError(receipt, withFailures(reason, failures), codes, cause)
}
