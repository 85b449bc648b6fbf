/** What ZIP archives, workbooks and PDF documents have in common: named parts, and limits on them. */

/**
 * ZIP archive, workbook or PDF document.
 * @limit bytes: The file is rejected.
 */
export const WRAPPER_BYTES_MAX = 128 * 1_048_576
/**
 * Total unpacked from one such file, including a workbook's XML.
 * @limit bytes: The file is rejected.
 */
export const UNPACKED_BYTES_MAX = 256 * 1_048_576
/**
 * ZIP archive entries, workbook sheets, or PDF attachments.
 * @limit parts: The file is rejected.
 */
export const PARTS_MAX = 4_096

export interface Part {
  readonly name: string
  /** Other spellings of the name, by which the part can be chosen. */
  readonly aliases?: readonly string[]
  /** @throws Refusal, or any error of a library if the part is damaged */
  read(): Promise<Uint8Array>
}

/** Why a wrapper is not opened. `unwrap` adds the name of the file and the code of the error. */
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

/** The bytes that may still be unpacked from a file and the wrappers in it. */
export class Budget {
  left = UNPACKED_BYTES_MAX

  spend(bytes: number): void {
    this.left -= bytes
    if (this.left <= 0) throw overLimit(UNPACKED_BYTES_MAX, 'bytes when it is unpacked')
  }
}

export const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
