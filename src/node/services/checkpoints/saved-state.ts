import type { SavedState } from '../types.ts'

export interface OpenedState {
  readonly parts: AsyncIterable<Uint8Array>
  /** Whether the parts are independent of the service's state, so that `apply` may continue while they are read. */
  readonly isSnapshot: boolean
}

/**
 * Validates what `save` returned. It also reads an asynchronous iterable's first part, because a generator takes its
 * snapshot only then, which must be before the next `apply`.
 * @throws TypeError, or what the iterable throws
 */
export async function openState(state: SavedState): Promise<OpenedState> {
  // The array may be the live state, and a copy of a large one would not fit into memory.
  if (state instanceof Uint8Array) return { parts: partsOf([state]), isSnapshot: false }
  if (typeof state !== 'object' || state === null || !(Symbol.asyncIterator in state || Symbol.iterator in state))
    throw new TypeError('it must return a `Uint8Array`, or an iterable of them')
  const parts = partsOf(state)
  // An array of arrays, or a generator, may hold or read the live state too.
  if (!(Symbol.asyncIterator in state)) return { parts, isSnapshot: false }
  const first = await parts.next()
  async function* all(): AsyncGenerator<Uint8Array> {
    try {
      if (first.done !== true) yield first.value
      yield* parts
    } finally {
      await parts.return()
    }
  }
  return { parts: all(), isSnapshot: true }
}

async function* partsOf(state: AsyncIterable<unknown> | Iterable<unknown>): AsyncGenerator<Uint8Array, void> {
  for await (const part of state) {
    if (!(part instanceof Uint8Array)) throw new TypeError(`each part must be a \`Uint8Array\`, not a ${typeof part}`)
    yield part
  }
}
