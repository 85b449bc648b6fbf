import type { CryptoSuite } from '../../base/crypto/index.ts'
import { PROOF_JSON } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { jsonExcess } from '../../base/json-limits.ts'
import { readViewLinks, type ViewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { ViewLink } from '../../protocol/types/index.ts'

/** The fields that hold view links in a receipt, a state file or a line of an export. */
interface WithLinks {
  readonly proof?: { readonly views?: readonly ViewLinkDocument[] }
  readonly views?: readonly ViewLinkDocument[]
  readonly link?: ViewLinkDocument
}

/**
 * Extracts the view links from a file, without verifying them. Returns none for a damaged file, and leaves it to that
 * file's reader to report the problem.
 * @param file its text, or its parsed JSON
 */
export function linksIn(sha256: CryptoSuite['sha256'], file: unknown): readonly ViewLink[] {
  if (typeof file === 'string' && jsonExcess(file, PROOF_JSON) !== undefined) return []
  try {
    const { proof, views, link } = (typeof file === 'string' ? JSON.parse(withoutMark(file)) : file) as WithLinks
    return readViewLinks(sha256, proof?.views ?? views ?? (link ? [link] : [])).links
  } catch {
    return []
  }
}
