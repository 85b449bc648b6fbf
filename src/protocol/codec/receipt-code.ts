import { fromHex, toHex } from '../../base/bytes.ts'
import { decodeHeader, decodeReceipt } from './block.ts'
import { formatProvenReceipt, type ProvenReceipt } from './proven-receipt.ts'
import type { Sha256 } from './statements.ts'
import { certificateOf, decodeViewLinks, encodeViewLinks } from './view-links.ts'
import { decodeWire, encodeWire, wire } from './wire.ts'

/**
 * Encodes a proven receipt for a QR code, as one large decimal number, because QR codes store digits very efficiently.
 * The number's first byte is the format version, and the rest is a compressed Protobuf message.
 */

/**
 * Maximum length of a receipt that is encoded for a QR code. This is the capacity of the largest QR code at the lowest
 * level of error correction.
 * @limit digits. Beyond the limit: The receipt has no QR code.
 */
export const RECEIPT_CODE_DIGITS_MAX = 7_089
/**
 * Maximum size of the decompressed Protobuf message, in bytes. A hostile QR code can expand to a thousand times its
 * compressed size.
 */
export const RECEIPT_CODE_MESSAGE_BYTES_MAX = 64 * 1024

const VERSION = '01'

/**
 * Encodes a receipt as digits for a QR code, so that its proof can be printed. `parseReceiptCode` decodes them.
 * @param networkId 32 bytes
 * @returns digits, or `undefined` if no QR code is large enough for the receipt
 * @example
 * const receipt = await client.submit('pki', 'anchor', record)
 * const digits = await formatReceiptCode(client.light.networkId, receipt.proven)
 * if (digits !== undefined) bill.print(encodeQR(digits, 'svg', { ecc: 'low' }))
 */
export async function formatReceiptCode(networkId: Uint8Array, proven: ProvenReceipt): Promise<string | undefined> {
  const { receiptBytes, index, path, sealed, finality, views = [] } = proven
  const { view, regency, signatures } = finality.certificate
  const message = encodeWire(wire.ReceiptCode, {
    network: networkId,
    receipt: receiptBytes,
    index,
    path: [...path],
    header: sealed.bytes,
    headers: finality.headers.map(({ bytes }) => bytes),
    view,
    regency,
    signatures: [...signatures],
    views: encodeViewLinks(views),
  })
  if (message.length > RECEIPT_CODE_MESSAGE_BYTES_MAX) return undefined
  const packed = await transformed(message, new CompressionStream('deflate-raw'))
  const digits = BigInt(`0x${VERSION}${toHex(packed)}`).toString()
  return digits.length > RECEIPT_CODE_DIGITS_MAX ? undefined : digits
}

/**
 * Decodes QR code digits produced by `formatReceiptCode`. This does not verify the receipt, so pass the result to
 * `LightClient.readReceipt`.
 * @returns the contents of the receipt file, or `undefined` if the digits are not a receipt code
 * @example
 * const text = await parseReceiptCode(nobleSuite.sha256, scanned)
 * const read = text === undefined ? { problem: 'no receipt' } : light.readReceipt(text)
 */
export async function parseReceiptCode(sha256: Sha256, code: string): Promise<string | undefined> {
  if (code.length > RECEIPT_CODE_DIGITS_MAX || !/^[1-9][0-9]*$/.test(code)) return undefined
  const hex = `0${BigInt(code).toString(16)}`
  const packed = hex.startsWith(VERSION) ? fromHex(hex.slice(VERSION.length)) : undefined
  if (packed === undefined) return undefined
  try {
    // The digit limit already caps the output at about 3 MB. That is quick to inflate but slow to parse, so check the
    // size after inflating and before parsing.
    const message = await transformed(packed, new DecompressionStream('deflate-raw'))
    return message.length > RECEIPT_CODE_MESSAGE_BYTES_MAX ? undefined : readMessage(sha256, message)
  } catch {
    return undefined
  }
}

function readMessage(sha256: Sha256, message: Uint8Array): string | undefined {
  const carried = decodeWire(wire.ReceiptCode, message)
  if (carried === undefined) return undefined
  const { network, receipt: receiptBytes, index, path, view, regency } = carried
  const receipt = decodeReceipt(receiptBytes)
  const sealed = decodeHeader(sha256, carried.header)
  const views = decodeViewLinks(sha256, carried.views)
  if (network.length !== 32 || receipt === undefined || sealed === undefined || views === undefined) return undefined
  const headers = carried.headers.flatMap((bytes) => decodeHeader(sha256, bytes) ?? [])
  const signatures = carried.signatures.map(({ replica, signature }) => ({
    replica: replica ?? 0,
    signature: signature ?? new Uint8Array(),
  }))
  const finality = { headers, certificate: certificateOf(headers.at(-1) ?? sealed, { view, regency, signatures }) }
  return formatProvenReceipt(network, { receipt, receiptBytes, index, path, sealed, finality, views })
}

const transformed = async (bytes: Uint8Array, by: CompressionStream | DecompressionStream): Promise<Uint8Array> =>
  new Uint8Array(await new Response(new Blob([bytes as BlobPart]).stream().pipeThrough(by)).arrayBuffer())
