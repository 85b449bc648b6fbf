import { fromBase64, toBase64, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { newerFormat, refuseNewer } from '../../../base/file-formats.ts'
import { PROOF_JSON, refuseCostly } from '../../../base/file-json.ts'
import { timeText } from '../../../base/time-text.ts'
import { isEachView, LightClient } from '../../../client/light-client.ts'
import { decodeHeader } from '../../../protocol/codec/block.ts'
import {
  type FinalityDocument,
  finalityDocument,
  readFinalityDocument,
  readViewLinks,
  type ViewLinkDocument,
  viewLinkDocument,
} from '../../../protocol/codec/view-links.ts'
import type { Finality, Genesis, SealedHeader } from '../../../protocol/types/index.ts'

/**
 * The file that is time-stamped for a block. It includes the finality certificate and the view links as well as the
 * header. Otherwise anyone could have a made-up header stamped today, and forge its signatures once the keys are
 * broken.
 */

const FORMAT = 'etalon-stamped-header-1'
const { sha256 } = nativeSuite

/** A stamped file without its view links, which many blocks share. */
export interface FinalHeader extends FinalityDocument {
  readonly format: typeof FORMAT
  readonly network: string
  readonly height: number
  readonly time: string
  readonly hash: string
  readonly header: string
}

export function finalHeader(network: string, { header, hash, bytes }: SealedHeader, finality: Finality): FinalHeader {
  return {
    format: FORMAT,
    network,
    height: header.height,
    time: timeText(header.timeMs),
    hash,
    header: toBase64(bytes),
    ...finalityDocument(finality),
  }
}

/**
 * Serializes the file to stamp. Time stamps cover these exact bytes, so the output must never change.
 * @param links the links to view 1, view 2, and so on
 */
export const stampedFile = (block: FinalHeader, links: readonly ViewLinkDocument[]): Buffer =>
  Buffer.from(`${JSON.stringify({ ...block, views: links.slice(0, block.certificate.view) })}\n`)

/** Decodes a header and its proof, without verifying them. @throws Error */
export function readFinal(document: FinalityDocument & { readonly header: string }): readonly [SealedHeader, Finality] {
  const sealed = decodeHeader(sha256, fromBase64(document.header) ?? new Uint8Array())
  const finality = sealed && readFinalityDocument(sha256, document, sealed)
  if (sealed === undefined || finality === undefined) throw new Error('the file contains no block header')
  return [sealed, finality]
}

/**
 * Verifies that a stamped file proves its header final without any other file, and returns that header.
 * @throws Error, EtalonError `release/newer`
 */
export function readStampedFile(genesis: Genesis, bytes: Uint8Array): SealedHeader {
  const text = Buffer.from(bytes).toString()
  refuseCostly(text, PROOF_JSON, 'the file')
  const document = JSON.parse(text) as FinalHeader & {
    readonly views: readonly ViewLinkDocument[]
  }
  refuseNewer(newerFormat(document, 'a stamped file'))
  // Use a fresh client, because a view proven by another file may have been forged after this file was stamped.
  const light = new LightClient(genesis, nativeSuite)
  if (document?.format !== FORMAT || document.network !== toHex(light.networkId))
    throw new Error('the file is not a stamped header from this network')
  const [sealed, finality] = readFinal(document)
  const { links } = readViewLinks(sha256, document.views)
  const isExact =
    isEachView(links) &&
    stampedFile(finalHeader(document.network, sealed, finality), links.map(viewLinkDocument)).equals(bytes)
  const problem = isExact
    ? (light.follow(links) ?? light.headerProblem(sealed, finality))
    : 'its fields are inconsistent'
  if (problem !== undefined) throw new Error(`the file does not prove a final block: ${problem}`)
  return sealed
}
