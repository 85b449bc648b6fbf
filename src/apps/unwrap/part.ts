/**
 * Types and limits shared by the wrapper formats (ZIP archives, workbooks and PDF documents), which all have named
 * parts.
 */

/**
 * Maximum size of a ZIP archive, workbook or PDF document.
 * @limit bytes. Beyond the limit: The file is rejected.
 */
export const WRAPPER_BYTES_MAX = 128 * 1_048_576
/**
 * Maximum total size of the data unpacked from one ZIP archive, workbook or PDF document, including a workbook's XML.
 * @limit bytes. Beyond the limit: The file is rejected.
 */
export const UNPACKED_BYTES_MAX = 256 * 1_048_576
/**
 * Maximum number of entries in a ZIP archive, sheets in a workbook, or attachments in a PDF document.
 * @limit parts. Beyond the limit: The file is rejected.
 */
export const PARTS_MAX = 4_096

export interface Part {
  readonly name: string
  /** Other spellings of the name, by which the part can be chosen. */
  readonly aliases?: readonly string[]
  /**
   * @param bytesMaxOf limits the size of a compressed part. It is asked before more than the head is unpacked.
   * @throws Refusal, or whatever error the underlying library throws for a damaged part
   */
  read(bytesMaxOf?: SizeLimit): Promise<Uint8Array>
}

/** Returns the size limit of a file that begins with the given bytes, which are at least `HEAD_BYTES`. */
export type SizeLimit = (head: Uint8Array) => number

export const HEAD_BYTES = 64 * 1_024
/** A part of up to this size is cheap to unpack, so its limit is checked afterwards. */
export const SMALL_BYTES_MAX = 16 * 1_048_576

/** Thrown if a part exceeds its `SizeLimit`. */
export class LargePart extends Error {
  readonly bytesMax: number

  constructor(bytesMax: number) {
    super(`it has more than ${bytesMax} bytes`)
    this.bytesMax = bytesMax
  }
}

/** Thrown if a wrapper cannot be opened. `unwrap` adds the file name and the error code. */
export class Refusal extends Error {
  readonly remedy: string

  constructor(why: string, remedy: string) {
    super(why)
    this.remedy = remedy
  }
}

export const overLimit = (limit: number, what: string): Refusal =>
  new Refusal(`it has more than ${limit} ${what}`, 'Split the file, or save only the part that you need.')

export const encrypted = (): Refusal =>
  new Refusal('it is encrypted', 'Open it with its password, and save its content without one.')

/** Tracks how many more bytes may be unpacked from a file, including the wrappers nested in it. */
export class Budget {
  left = UNPACKED_BYTES_MAX

  spend(bytes: number): void {
    this.left -= bytes
    if (this.left <= 0) throw overLimit(UNPACKED_BYTES_MAX, 'bytes when unpacked')
  }
}

export const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
