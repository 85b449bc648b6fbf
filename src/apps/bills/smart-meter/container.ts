import { fromBase64, toHex } from '../../../base/bytes.ts'
import { EtalonError } from '../../../base/errors.ts'
import { fileText, packedChunks } from '../../../base/file-text.ts'

/**
 * Extracts the XML from a German smart meter gateway's download (BSI TR-03109-1). Each reading has its own signature,
 * so the CMS container is unpacked but not verified. Unlike x509/cms.ts, this also runs in browsers.
 */

/**
 * Maximum total size of the smart meter gateway exports for one bill. A year of quarter-hour readings takes about 20
 * MiB per register.
 * @limit bytes. Beyond the limit: `receipt/not-a-receipt`
 */
export const SMART_METER_BYTES_MAX = 134_217_728

/** The root element must begin within this many bytes from the start of the file. */
export const ROOT_BYTES_MAX = 16_384

export const exportTooLarge = (): EtalonError =>
  new EtalonError('receipt/not-a-receipt', `the export has more than ${SMART_METER_BYTES_MAX} bytes`, {
    remedy: 'Download only the days around the start and the end of the billed period, and pass both files.',
  })

export const PROFILE_NAMESPACE = 'urn:k461-dke-de:profile_generic-1'

/** Matches the root element. A download may have text before it, but not JSON, which could merely quote an export. */
const ROOT = new RegExp(`^[^<{]*(?:<[?!][^>]*>\\s*)*<(?:[\\w.-]+:)?object\\s[^<>]*["']${PROFILE_NAMESPACE}["']`)

/** Matches an ASN.1 sequence, in hex, that starts with the object identifier for signed data (RFC 5652). */
const SIGNED_DATA = /^30(?:..){1,5}06092a864886f70d010702/
const PEM = /^\s*-----BEGIN (?:PKCS7|CMS)-----([^-]*)/

export const isSignedData = (file: Uint8Array): boolean => SIGNED_DATA.test(toHex(file.subarray(0, 20)))

/** The root element of VDE-AR-E 2418-6, the format that the display software TRuDI exports. */
const TRUDI_ROOT = /^\s*(?:<[?!][^>]*>\s*)*<(?:[\w.-]+:)?UsagePoints\s[^<>]*["']http:\/\/vde\.de\/AR_2418-6/

/** @param file the whole file, or its beginning */
export const isTrudiExport = (file: Uint8Array): boolean => TRUDI_ROOT.test(fileText(file.subarray(0, ROOT_BYTES_MAX)))

export const isProfile = (text: string): boolean => ROOT.test(text.slice(0, ROOT_BYTES_MAX))

/** @param file the whole file, or its beginning */
export const isSmartMeterExport = (file: Uint8Array): boolean =>
  isProfile(profileText(file.subarray(0, ROOT_BYTES_MAX)))

/**
 * Returns the text inside a CMS container (DER, BER or PEM), or else the text of the file itself.
 * @throws EtalonError `receipt/not-a-receipt` if the file is too large
 */
export function profileText(file: Uint8Array): string {
  if (file.length > SMART_METER_BYTES_MAX) throw exportTooLarge()
  if (isSignedData(file)) return fileText(contentOf(file))
  const text = fileText(file)
  const encoded = PEM.exec(text)?.[1]
  if (encoded === undefined) return text
  const ber = new Uint8Array(encoded.length)
  let length = 0
  for (const chunk of packedChunks(encoded, /\s+/g)) {
    const bytes = fromBase64(chunk.slice(0, chunk.length - (chunk.length % 4)))
    if (bytes === undefined) return ''
    ber.set(bytes, length)
    length += bytes.length
  }
  return fileText(contentOf(ber.subarray(0, length)))
}

const OCTET_STRING = 0x04
const CONSTRUCTED = 0x20

/** Extracts the first octet string from CMS signed data. A streaming encoder may split it into consecutive chunks. */
function contentOf(ber: Uint8Array): Uint8Array {
  const content = new Uint8Array(ber.length)
  let size = 0
  for (let at = 0; at < ber.length;) {
    const tag = ber[at] ?? 0
    if (size > 0 && tag !== OCTET_STRING) break
    const first = ber[at + 1] ?? 0
    const digits = ber.subarray(at + 2, at + 2 + Math.max(0, first - 0x80))
    const length = first < 0x80 ? first : digits.reduce((sum, digit) => sum * 256 + digit, 0)
    at += 2 + digits.length
    if (tag === OCTET_STRING) {
      const chunk = ber.subarray(at, at + length)
      content.set(chunk, size)
      size += chunk.length
    }
    if ((tag & CONSTRUCTED) === 0) at += length
  }
  return content.subarray(0, size)
}
