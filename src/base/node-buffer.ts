interface BufferConstructor {
  readonly prototype: {
    readonly hexSlice: (this: Uint8Array, start: number, end: number) => string
    readonly utf8Slice?: (this: Uint8Array, start: number, end: number) => string
    readonly utf8Write: (this: Uint8Array, text: string, at: number, length: number) => number
  }
  byteLength(text: string): number
  from(text: string, encoding: 'hex' | 'utf8'): Uint8Array
}

/**
 * Node's `Buffer`, which encodes and decodes strings several times faster than plain JavaScript. It is `undefined` in
 * browsers.
 */
export const NodeBuffer = (globalThis as { readonly Buffer?: BufferConstructor }).Buffer
