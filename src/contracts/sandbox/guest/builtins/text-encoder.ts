import { install } from './install.ts'

install(globalThis, {
  TextEncoder: class TextEncoder {
    get encoding(): string {
      return 'utf-8'
    }

    get [Symbol.toStringTag](): string {
      return 'TextEncoder'
    }

    encode(text: unknown = ''): Uint8Array {
      const binary = unescape(encodeURIComponent(`${text}`.toWellFormed()))
      return Uint8Array.from(binary, (unit) => unit.charCodeAt(0))
    }
  },
})
