import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import type { Sha256 } from '../../protocol/codec/statements.js'
import { viewLinkDocument } from '../../protocol/codec/view-links.js'
import type { Height } from '../../protocol/types/index.js'
import type { QueryOptions } from '../calls/call-options.js'
import { type Abandonment, cancelled } from '../calls/time-limit.js'
import type { LightClient } from '../light-client.js'
import { type Question, type Requests, readJson } from '../transport/requests.js'
import { atLeast, fileAnswer, readStateAnswer, type VerifiedState } from './state-answer.js'
import type { StateFile } from './state-file.js'

/** Reads that a single replica serves, at a given height or above. */

/** Options for a read. They are the same as for a query. */
export interface ReadOptions extends QueryOptions {}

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

export async function readQuery(requests: Requests, path: string, question: Question, least: Height): Promise<unknown> {
  const read = (text: string): unknown => readJson(text).value
  const round = await requests.whileBusy(() => requests.askAll(withMinHeight(path, least), question, read))
  if ('attempts' in round) throw requests.errorOf(round.attempts)
  return round.value
}

export function readState(
  requests: Requests,
  light: LightClient,
  sha256: Sha256,
  key: string,
  least: Height,
): Promise<VerifiedState> {
  return requests.ask(statePath(key, least), {}, (text) => {
    const { height, value } = atLeast(least, readStateAnswer(light, sha256, key, readJson(text)))
    return { height, value }
  })
}

export async function fetchStateFile(
  requests: Requests,
  light: LightClient,
  sha256: Sha256,
  key: string,
  least: Height,
): Promise<string> {
  const read = (text: string) => atLeast(least, fileAnswer(light, sha256, key, readJson(text))).document
  const answer = await requests.ask(statePath(key, least), {}, read)
  const { view = 0 } = (answer.certificate ?? {}) as { view?: number }
  const views = light.links.slice(0, view).map(viewLinkDocument)
  const file: StateFile = { format: 'etalon-state-1', network: toHex(light.networkId), key, answer, views }
  return `${JSON.stringify(file)}\n`
}
