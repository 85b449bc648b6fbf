interface BufferConstructor {
  readonly prototype: { readonly hexSlice: (this: Uint8Array, start: number, end: number) => string }
  from(text: string, encoding: 'hex' | 'utf8'): Uint8Array
}

/** Node's `Buffer`, which converts hexadecimal several times faster than JavaScript. Absent in browsers. */
export const NodeBuffer = (globalThis as { readonly Buffer?: BufferConstructor }).Buffer
