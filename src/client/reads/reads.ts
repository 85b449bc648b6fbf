import { toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { allowingStale } from '../../protocol/codec/stale-header.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import { viewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { QueryOptions } from '../calls/call-options.ts'
import { type Abandonment, cancelled } from '../calls/time-limit.ts'
import type { LightClient } from '../light-client.ts'
import type { FailedAttempt } from '../transport/attempts.ts'
import { type Patience, type Requests, readJson } from '../transport/requests.ts'
import { staleError } from '../transport/stale.ts'
import { atLeast, fileAnswer, readStateAnswer, type VerifiedState } from './state-answer.ts'
import type { StateFile } from './state-file.ts'

/** Reads that a single replica serves, at a given height or above. */

/** Options for a read. They are the same as for a query. */
export interface ReadOptions extends QueryOptions {}

/** What a read demands of an answer, once the options of the client and of the read are combined. */
export interface ReadTerms extends Patience {
  /** The minimum height of the state. */
  readonly least: Height
  readonly rejectStale: boolean
  readonly signal: AbortSignal
}

/**
 * Returns the error for a cancelled read. A timeout is reported as `client/no-quorum` with `fresh`, and as
 * `read/behind` with `minHeight`, as it is on an embedded node.
 */
export function abandonedRead({ fresh, minHeight }: ReadOptions, why: Abandonment): EtalonError {
  if (!why.isTimeout || !(fresh || minHeight)) return cancelled('query', why)
  return new EtalonError(fresh ? 'client/no-quorum' : 'read/behind', `the query failed, because ${why.text}`)
}

export const withMinHeight = (path: string, least: Height): string =>
  least === 0 ? path : `${path}?minHeight=${least}`

const statePath = (key: string, least: Height): string => withMinHeight(`/v1/state/${encodeURIComponent(key)}`, least)

/** Reads the newest state from the first replica that proves it. @throws EtalonError `read/behind` */
async function readNewest<T>(requests: Requests, key: string, terms: ReadTerms, read: (text: string) => T): Promise<T> {
  const { least, rejectStale, signal } = terms
  const path = rejectStale ? statePath(key, least) : allowingStale(statePath(key, least))
  const round = await requests.whileBusy(() => requests.askAll(path, { rejectStale, signal }, read), terms)
  if ('value' in round) return round.value
  throw (rejectStale && behindError(round.attempts)) || requests.errorOf(round.attempts)
}

/** Returns the error of a stale replica, which says more than the failures of the others. */
export function behindError(attempts: readonly FailedAttempt[]): EtalonError | undefined {
  const { url, stale } = attempts.find((it) => it.stale !== undefined && it.error.code === 'read/behind') ?? {}
  return url === undefined || stale === undefined ? undefined : staleError(url, stale)
}

export function readState(
  requests: Requests,
  light: LightClient,
  sha256: Sha256,
  key: string,
  terms: ReadTerms,
): Promise<VerifiedState> {
  return readNewest(requests, key, terms, (text) => {
    const { height, value } = atLeast(terms.least, readStateAnswer(light, sha256, key, readJson(text)))
    return { height, value }
  })
}

export async function fetchStateFile(
  requests: Requests,
  light: LightClient,
  sha256: Sha256,
  key: string,
  terms: ReadTerms,
): Promise<string> {
  const read = (text: string) => atLeast(terms.least, fileAnswer(light, sha256, key, readJson(text))).document
  const answer = await readNewest(requests, key, terms, read)
  const { view = 0 } = (answer.certificate ?? {}) as { view?: number }
  const views = light.links.slice(0, view).map(viewLinkDocument)
  const file: StateFile = { format: 'etalon-state-1', network: toHex(light.networkId), key, answer, views }
  return `${JSON.stringify(file)}\n`
}
