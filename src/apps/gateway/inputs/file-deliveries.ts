import { createReadStream } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { errorMessage } from '../../../base/thrown.ts'
import { recordFileText, textUnlessBinary, wrapperOf } from '../../../metrology/formats/containers/file-text.ts'
import { isUnsignedOcpp } from '../../../metrology/formats/containers/text.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { DELIVERY_BYTES_MAX, tooLarge, unreadable } from '../inbox.ts'
import { split } from '../split.ts'
import type { Delivery } from '../store/rows.ts'

/**
 * Maximum size of an input file. A file within this limit that is too large for one delivery is stored record by
 * record.
 * @limit bytes. Beyond the limit: It is listed as set aside, and moves to `taken` unread.
 */
export const FILE_BYTES_MAX = 250 * 1024 * 1024

/**
 * Reads a file. One that is larger than `DELIVERY_BYTES_MAX` is split into separate records or small containers.
 * @returns its deliveries in order, at least one
 */
export async function fileDeliveries(path: Buffer, source: string, size: number): Promise<Iterable<Delivery>> {
  if (size > FILE_BYTES_MAX) return [tooLarge(source, size, FILE_BYTES_MAX)]
  const binary = `binary, and has ${size} bytes`
  if (size > DELIVERY_BYTES_MAX) {
    const head = await headOf(path)
    const other = wrapperOf(recordFileText(head)) ?? (textUnlessBinary(head) === undefined ? binary : undefined)
    if (other !== undefined) return [unreadable(source, `the file is ${other}`)]
  }
  const bytes = await readFile(path)
  if (bytes.length <= DELIVERY_BYTES_MAX) return [{ source, receivedMs: Date.now(), text: recordFileText(bytes) }]
  // A large binary file is not searched, because its hexadecimal form would need many times its size in memory.
  const text = textUnlessBinary(bytes)
  return text === undefined ? [unreadable(source, `the file is ${binary}`)] : inPieces(text, source, size)
}

const HEAD_BYTES = 65_536

/** Reads the beginning of a file, without cutting a character of UTF-8 or UTF-16 in two. */
async function headOf(path: Buffer): Promise<Buffer> {
  const head = await buffer(createReadStream(path, { end: HEAD_BYTES - 1 }))
  return head.subarray(0, head.findLastIndex((byte, at) => byte < 0x80 && at % 2 === 1) + 1 || undefined)
}

function* inPieces(text: string, source: string, size: number): Generator<Delivery> {
  let isEmpty = true
  try {
    for (const piece of split(text)) {
      isEmpty = false
      if (isProblem(piece)) yield unreadable(source, piece.problem)
      else if (piece.text.length > DELIVERY_BYTES_MAX) yield tooLarge(source, piece.text.length)
      else yield { source, receivedMs: Date.now(), ...piece }
    }
    // A log that contains only unsigned OCPP messages, such as heartbeats, is not an error. Every file must yield a
    // delivery, so an empty OCPP message stands in for it.
    if (isEmpty && isUnsignedOcpp(text)) yield { source, receivedMs: Date.now(), text: '[3,"",{}]' }
    else if (isEmpty) yield unreadable(source, `it has ${size} bytes, and no record was found in them`)
  } catch (error) {
    // Report the error as a delivery, because throwing would make every scan read the file again.
    yield unreadable(source, `it cannot be read: ${errorMessage(error)}`)
  }
}
