import { install } from './install.ts'

const UTF_8_LABELS = ['utf-8', 'utf8', 'unicode-1-1-utf-8']
const LATIN_1_LABELS = ['latin1', 'iso-8859-1', 'ascii', 'us-ascii', 'windows-1252']

/** Matches a multi-byte UTF-8 sequence, the valid prefix of a truncated one, or one stray byte (Unicode, table 3-7). */
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]?|(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf]{0,2}|[\x80-\xff]/g
/** Chunk size for `String.fromCharCode`, because the number of arguments in a call is limited. */
const BYTES_PER_CALL = 4_096

/** Returns a string with one character for each byte. */
function binaryOf(input: unknown): string {
  const isView = ArrayBuffer.isView(input)
  if (!isView && !(input instanceof ArrayBuffer))
    throw new TypeError('TextDecoder takes an ArrayBuffer, a typed array or a DataView')
  const bytes = isView ? new Uint8Array(input.buffer, input.byteOffset, input.byteLength) : new Uint8Array(input)
  let binary = ''
  for (let from = 0; from < bytes.length; from += BYTES_PER_CALL) {
    binary += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(from, from + BYTES_PER_CALL))
  }
  return binary
}

/** Returns the length of the multi-byte UTF-8 sequence that a byte begins, or 0 if it cannot begin one. */
function sequenceLength(lead: number): number {
  if (lead < 0xc2 || lead > 0xf4) return 0
  if (lead < 0xe0) return 2
  return lead < 0xf0 ? 3 : 4
}

function checkOptions(options: unknown): void {
  if (typeof options !== 'object' || Array.isArray(options)) throw new TypeError('the options must be an object')
}

class TextDecoder {
  readonly #isUtf8: boolean
  readonly #fatal: boolean
  readonly #ignoreBOM: boolean
  /** The incomplete sequence at the end of the last chunk of a stream. */
  #pending = ''
  #isAtStart = true

  constructor(label: unknown = 'utf-8', options: TextDecoderOptions | null = {}) {
    const name = `${label}`.toLowerCase()
    this.#isUtf8 = UTF_8_LABELS.includes(name)
    if (!this.#isUtf8 && !LATIN_1_LABELS.includes(name))
      throw new RangeError(`the sandbox decodes only utf-8 and latin1, not ${name}`)
    checkOptions(options)
    this.#fatal = Boolean(options?.fatal)
    this.#ignoreBOM = Boolean(options?.ignoreBOM)
  }

  get encoding(): string {
    return this.#isUtf8 ? 'utf-8' : 'windows-1252'
  }

  get fatal(): boolean {
    return this.#fatal
  }

  get ignoreBOM(): boolean {
    return this.#ignoreBOM
  }

  get [Symbol.toStringTag](): string {
    return 'TextDecoder'
  }

  decode(input: unknown = new ArrayBuffer(0), options: TextDecodeOptions | null = {}): string {
    checkOptions(options)
    const binary = binaryOf(input)
    if (this.#isUtf8) return this.#decodeUtf8(binary, Boolean(options?.stream))
    if (/[\x80-\x9f]/.test(binary)) throw new RangeError('versions of Node disagree on the latin1 bytes 0x80 to 0x9f')
    return binary
  }

  #decodeUtf8(chunk: string, isStream: boolean): string {
    const binary = this.#pending + chunk
    const wasAtStart = this.#isAtStart
    const isResumed = this.#pending !== ''
    this.#pending = ''
    this.#isAtStart = true
    const text = this.#textOf(binary, isStream)
    // If a stream's first character is split across chunks, Node treats a later U+FEFF as a byte order mark, contrary
    // to the standard. Throw rather than return a different result from Node's.
    if (wasAtStart && isResumed && text.includes('\ufeff', 1))
      throw new TypeError('the stream splits its first character, and has a byte order mark after it')
    if (isStream) this.#isAtStart = wasAtStart && text === ''
    return wasAtStart && !this.#ignoreBOM && text.startsWith('\ufeff') ? text.slice(1) : text
  }

  #textOf(binary: string, isStream: boolean): string {
    try {
      return decodeURIComponent(escape(binary))
    } catch {
      // The input is malformed or truncated, so fall back to the slow path, which costs far more fuel.
    }
    return binary.replace(SEQUENCE, (sequence, offset: number) => {
      const length = sequenceLength(sequence.charCodeAt(0))
      if (sequence.length === length) return decodeURIComponent(escape(sequence))
      const mayContinue = isStream && length > 0 && offset + sequence.length === binary.length
      if (!mayContinue && this.#fatal) throw new TypeError('the data is not valid utf-8')
      if (mayContinue) this.#pending = sequence
      return mayContinue ? '' : '\ufffd'
    })
  }
}

install(globalThis, { TextDecoder })
