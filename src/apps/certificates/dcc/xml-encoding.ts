import { EtalonError } from '../../../base/errors.ts'

const DECLARED = /^<\?xml\s[^>]{0,200}?encoding\s*=\s*["']([^"']{1,40})["']/
const LATIN_1 = /^(iso[-_]?8859-1|latin-?1)$/

const unreadable = (message: string): EtalonError => new EtalonError('dcc/not-utf8', message)

/**
 * Decodes an XML file in UTF-8, UTF-16 or Latin-1 (XML 1.0, appendix F). Its first bytes and its encoding declaration
 * must agree, because parsers differ in which of the two they follow.
 * @throws EtalonError `dcc/not-utf8`
 */
export function xmlText(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const start = buffer.toString('hex', 0, 4)
  const wide = /^(fffe|3c003f00)/.test(start) ? 'utf-16le' : /^(feff|003c003f)/.test(start) ? 'utf-16be' : undefined
  if (wide === undefined && LATIN_1.test(declaredIn(buffer.toString('latin1', 0, 300)) ?? ''))
    return buffer.toString('latin1')
  const text = decoded(buffer, wide ?? 'utf-8')
  const declared = declaredIn(text)
  const names = wide === undefined ? ['utf-8', 'utf8', 'us-ascii'] : ['utf-16', wide]
  if (declared === undefined || names.includes(declared)) return text
  throw unreadable(`the file declares the encoding ${declared}, but is read as ${wide ?? 'utf-8'}`)
}

const declaredIn = (text: string): string | undefined => DECLARED.exec(text)?.[1]?.toLowerCase()

/** Decodes strictly, and strips any byte order mark. */
function decoded(buffer: Buffer, encoding: string): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(buffer)
  } catch {
    const declared = declaredIn(buffer.toString('latin1', 0, 300))
    throw unreadable(`the file is not valid ${encoding}${declared === undefined ? '' : `; it declares ${declared}`}`)
  }
}
