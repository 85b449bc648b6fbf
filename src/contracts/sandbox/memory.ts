import { LAYOUT } from './engine.ts'

const PAGE_BYTES = 1 << LAYOUT.pageBits
const PAGE_WORDS = PAGE_BYTES >> 2
const PAGES = LAYOUT.memoryBytes >> LAYOUT.pageBits
const ZEROS = new Int32Array(PAGE_WORDS)
/** Memory size in 64 KiB WebAssembly pages. The extra page holds the dirty marks. */
const WASM_PAGES = (LAYOUT.memoryBytes >> 16) + 1

/** The memory pages that differ from a base state, keyed by page number. */
export type Image = ReadonlyMap<number, Int32Array>

export const bytesOf = (image: Image): number => image.size * PAGE_BYTES

/**
 * An engine's memory. Code can write anywhere in it, so each call starts by restoring an image. Dirty marks track the
 * written pages, so that unchanged ones need not be copied.
 */
export class Memory {
  readonly wasm = new WebAssembly.Memory({ initial: WASM_PAGES, maximum: WASM_PAGES })
  /** The engine's memory, excluding the dirty marks. */
  readonly bytes = new Uint8Array(this.wasm.buffer, 0, LAYOUT.memoryBytes)
  readonly #words = new Int32Array(this.wasm.buffer)
  readonly #marks = new Uint8Array(this.wasm.buffer, LAYOUT.marksAt, PAGES)
  readonly #markWords = new Int32Array(this.wasm.buffer, LAYOUT.marksAt, PAGES >> 2)
  /** The memory of the booted engine, before any code is loaded. */
  #base: Image = new Map()
  /** The most recently restored image. Together with the base, it describes all pages that are not marked dirty. */
  #image: Image = new Map()

  /** Writes bytes on behalf of the host, and marks the pages dirty as the engine would. */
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

  /** Saves the current contents as the base that all images are relative to. */
  keepAsBase(): void {
    this.#base = this.#differing(this.#marks.keys())
    this.#marks.fill(0)
  }

  /**
   * Returns an image of the written pages that differ from the base.
   * @param isNeeded returns false for address ranges whose contents the engine no longer uses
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

  /** Resets the whole memory to an image. */
  restore(image: Image): void {
    const contentOf = (page: number): Int32Array => image.get(page) ?? this.#base.get(page) ?? ZEROS
    const put = (page: number): void => this.#words.set(contentOf(page), page * PAGE_WORDS)
    for (const page of this.written()) {
      put(page)
      // A store marks only the page of its first byte, but can extend up to seven bytes into the next page.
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
