import type { CryptoSuite } from '../base/crypto/index.js'
import { withoutMark } from '../base/file-text.js'
import { readViewLinks, type ViewLinkDocument } from '../protocol/codec/view-links.js'
import type { ViewLink } from '../protocol/types/index.js'

/** The members of a receipt, a state file and a line of an export that contain links. */
interface WithLinks {
  readonly proof?: { readonly views?: readonly ViewLinkDocument[] }
  readonly views?: readonly ViewLinkDocument[]
  readonly link?: ViewLinkDocument
}

/**
 * Returns the links in a file, unverified. A damaged file has none; its own reader says what is wrong with it.
 * @param file its text, or its parsed JSON
 */
export function linksIn(sha256: CryptoSuite['sha256'], file: unknown): readonly ViewLink[] {
  try {
    const { proof, views, link } = (typeof file === 'string' ? JSON.parse(withoutMark(file)) : file) as WithLinks
    return readViewLinks(sha256, proof?.views ?? views ?? (link ? [link] : [])).links
  } catch {
    return []
  }
}
