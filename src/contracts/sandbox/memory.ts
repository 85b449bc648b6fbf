import { LAYOUT } from './engine.js'

const PAGE_BYTES = 1 << LAYOUT.pageBits
const PAGE_WORDS = PAGE_BYTES >> 2
const PAGES = LAYOUT.memoryBytes >> LAYOUT.pageBits
const ZEROS = new Int32Array(PAGE_WORDS)
/** WebAssembly counts in pages of 64 KiB. One more than the engine's holds the marks. */
const WASM_PAGES = (LAYOUT.memoryBytes >> 16) + 1

/** The pages of a memory that differ from an earlier state, by their numbers. */
export type Image = ReadonlyMap<number, Int32Array>

export const bytesOf = (image: Image): number => image.size * PAGE_BYTES

/**
 * The memory of one engine. Code may have written anything anywhere in it, so each call starts from an image. Only the
 * pages that were written since are restored.
 */
export class Memory {
  readonly wasm = new WebAssembly.Memory({ initial: WASM_PAGES, maximum: WASM_PAGES })
  /** Without the marks. */
  readonly bytes = new Uint8Array(this.wasm.buffer, 0, LAYOUT.memoryBytes)
  readonly #words = new Int32Array(this.wasm.buffer)
  readonly #marks = new Uint8Array(this.wasm.buffer, LAYOUT.marksAt, PAGES)
  readonly #markWords = new Int32Array(this.wasm.buffer, LAYOUT.marksAt, PAGES >> 2)
  /** The engine without any code. */
  #base: Image = new Map()
  /** What the pages without a mark hold, on top of the base. */
  #image: Image = new Map()

  /** Writes for the host, and marks it as the engine would. */
  write(at: number, bytes: Uint8Array): void {
    this.bytes.set(bytes, at)
    this.#marks.fill(1, at >> LAYOUT.pageBits, ((at + bytes.length) >> LAYOUT.pageBits) + 1)
  }

  /** Returns the numbers of the pages that were written since the last `restore`. */
  written(): readonly number[] {
    const pages: number[] = []
    const words = this.#markWords
    for (let word = 0; word < words.length; word++) {
      if (words[word] === 0) continue
      for (let page = 4 * word; page < 4 * word + 4; page++) if (this.#marks[page] !== 0) pages.push(page)
    }
    return pages
  }

  /** Makes the present content the one that all images refer to. */
  keepAsBase(): void {
    this.#base = this.#differing(this.#marks.keys())
    this.#marks.fill(0)
  }

  /**
   * Returns what was written on top of the base.
   * @param isNeeded leaves out pages whose content the engine no longer uses
   */
  capture(isNeeded: (from: number, to: number) => boolean): Image {
    const reached = new Set(this.written().flatMap((page) => (page + 1 < PAGES ? [page, page + 1] : [page])))
    return this.#differing([...reached].filter((page) => isNeeded(page * PAGE_BYTES, (page + 1) * PAGE_BYTES)))
  }

  #differing(pages: Iterable<number>): Image {
    const image = new Map<number, Int32Array>()
    for (const page of pages) {
      const content = this.#words.subarray(page * PAGE_WORDS, (page + 1) * PAGE_WORDS)
      const base = this.#base.get(page) ?? ZEROS
      if (content.some((word, i) => word !== base[i])) image.set(page, content.slice())
    }
    return image
  }

  /** Makes the whole memory equal to an image. */
  restore(image: Image): void {
    const contentOf = (page: number): Int32Array => image.get(page) ?? this.#base.get(page) ?? ZEROS
    const put = (page: number): void => this.#words.set(contentOf(page), page * PAGE_WORDS)
    for (const page of this.written()) {
      put(page)
      // A store marks the page of its first byte, and can reach seven bytes into the next one.
      const next = contentOf(page + 1)
      this.#words[(page + 1) * PAGE_WORDS] = next[0] as number
      this.#words[(page + 1) * PAGE_WORDS + 1] = next[1] as number
      this.#marks[page] = 0
    }
    if (image === this.#image) return
    for (const page of this.#image.keys()) if (!image.has(page)) put(page)
    for (const page of image.keys()) put(page)
    this.#image = image
  }
}
