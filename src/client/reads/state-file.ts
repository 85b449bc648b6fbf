import { assert } from '../../base/assert.ts'
import { fromBase64, toHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { newerFormat, refuseNewer } from '../../base/file-formats.ts'
import { PROOF_JSON, refuseCostly } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { errorMessage } from '../../base/thrown.ts'
import { decodeHeader } from '../../protocol/codec/block.ts'
import { isSameJson } from '../../protocol/codec/same-json.ts'
import { readViewLinks, type ViewLinkDocument, viewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { TimeMs, ViewLink } from '../../protocol/types/index.ts'
import { isEachView, type LightClient } from '../light-client.ts'
import { readFiledAnswer, UnknownView, type VerifiedState } from './state-answer.ts'

/**
 * The value of one state key, or its absence, with the complete proof. Anyone can verify the file with only the genesis
 * document, at any later time.
 */
export interface StateFile {
  readonly format: 'etalon-state-1'
  /** The network id, in hexadecimal. */
  readonly network: string
  /** `<contract>/<key>` */
  readonly key: string
  /** A replica's response to `GET /v1/state`, without the replica id. */
  readonly answer: Readonly<Record<string, unknown>>
  /** Links from the genesis view to the view that certified the answer. */
  readonly views: readonly ViewLinkDocument[]
}

/** A verified value with its key. */
export interface ProvenState extends VerifiedState {
  readonly key: string
}

const MEMBERS = ['format', 'network', 'key', 'answer', 'views']

/**
 * Verifies a state file. The proof must cover everything in it, except white space and key order.
 * @throws EtalonError `proof/not-a-proof`, `proof/other-network`, `proof/not-proven`, `release/newer`
 * @example
 * const { key, value, height } = readStateFile(new LightClient(genesis), nobleSuite.sha256, text)
 */
export function readStateFile(light: LightClient, sha256: CryptoSuite['sha256'], text: string): ProvenState {
  const file = parse(text)
  refuseNewer(newerFormat(file, 'the state file'))
  const { format, network, key, answer, views = [] } = file
  if (format !== 'etalon-state-1' || typeof key !== 'string' || typeof answer !== 'object' || answer === null) {
    throw new EtalonError('proof/not-a-proof', 'this is not a state file', {
      remedy: 'Pass a file written by `etalon state --out` or `etalon meter proof`.',
    })
  }
  const own = toHex(light.networkId)
  if (network !== own) {
    const message = `the file belongs to network ${String(network)}, but the genesis is for ${own}`
    throw new EtalonError('proof/other-network', message)
  }
  try {
    const { links } = readViewLinks(sha256, views)
    const problem = openProblem(file, links) ?? light.follow(links)
    if (problem !== undefined) throw new EtalonError('proof/not-proven', problem)
    const { height, value } = readFiledAnswer(light, sha256, key, answer)
    return { key, height, value }
  } catch (error) {
    if (error instanceof EtalonError && error.code === 'proof/not-proven') throw error
    const why = error instanceof UnknownView ? 'the links to its view are missing' : errorMessage(error)
    throw new EtalonError('proof/not-proven', why, { cause: error })
  }
}

/** Returns the time of the block that a state file refers to. `readStateFile` must have verified the file first. */
export function blockTimeOf(sha256: CryptoSuite['sha256'], text: string): TimeMs {
  const header = fromBase64(String(parse(text).answer?.header))
  const sealed = header && decodeHeader(sha256, header)
  assert(sealed !== undefined, 'a verified state file has a header')
  return sealed.header.timeMs
}

/** Returns a problem if a file has fields that its proof does not cover, or lacks some of the links to its view. */
function openProblem(file: Partial<StateFile>, links: readonly ViewLink[]): string | undefined {
  const { view = 0 } = (file.answer?.certificate ?? {}) as { readonly view?: number }
  if (links.length < view) return 'the links to its view are missing'
  const isClosed = Object.keys(file).every((name) => MEMBERS.includes(name)) && links.length === view
  return isClosed && isEachView(links) && isSameJson(links.map(viewLinkDocument), file.views)
    ? undefined
    : 'it contains something that the proof does not cover'
}

function parse(text: string): Partial<StateFile> {
  refuseCostly(text, PROOF_JSON, 'the state file')
  try {
    return (parseExactJson(withoutMark(text)) ?? {}) as Partial<StateFile>
  } catch {
    return {}
  }
}
