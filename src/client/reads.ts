import { toHex } from '../base/bytes.js'
import type { Sha256 } from '../protocol/codec/statements.js'
import { viewLinkDocument } from '../protocol/codec/view-links.js'
import type { Height } from '../protocol/types/index.js'
import type { LightClient } from './light-client.js'
import { type Question, type Requests, readJson } from './requests.js'
import { atLeast, fileAnswer, readStateAnswer, type VerifiedState } from './state-answer.js'
import type { StateFile } from './state-file.js'

/** Reads that one replica answers, at a given height or above. */

/** Options for a read. */
export interface ReadOptions {
  /** Reads the state at this height or later. A replica that has not reached it waits for a few seconds. */
  readonly minHeight?: Height
  /**
   * Guarantees that the read reflects every write acknowledged to anyone before it began, even if f replicas lie.
   * Requires the URLs of a quorum of voters, and fails with `client/no-quorum` otherwise. A query's result or refusal
   * is also confirmed by f + 1 replicas.
   */
  readonly fresh?: boolean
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
