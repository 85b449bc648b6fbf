/** What ordinary code and libraries expect, and QuickJS lacks. Every file of code begins with this module. */

class Utf8Encoder {
  encode(text = ''): Uint8Array {
    const binary = unescape(encodeURIComponent(text.toWellFormed()))
    return Uint8Array.from(binary, (unit) => unit.charCodeAt(0))
  }
}

class Utf8Decoder {
  /** @throws URIError for bytes that are not UTF-8 */
  decode(bytes: Uint8Array): string {
    return decodeURIComponent(escape(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')))
  }
}

const ignore = (): void => undefined

Object.assign(globalThis, {
  TextEncoder: Utf8Encoder,
  TextDecoder: Utf8Decoder,
  console: { debug: ignore, info: ignore, log: ignore, warn: ignore, error: ignore },
  structuredClone: (value: unknown): unknown => JSON.parse(JSON.stringify(value)),
})
