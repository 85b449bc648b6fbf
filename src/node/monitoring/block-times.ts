import type { Height } from '../../protocol/types/index.ts'
import type { ReplicaEvent } from '../../replica/index.ts'
import type { BlockTimes } from '../api/index.ts'

/** Records when each block is executed, becomes final and is written. */
export class BlockClock {
  readonly #blocks = new Map<Height, Omit<BlockTimes, 'written'>>()
  #onWritten: (times: BlockTimes) => void = () => undefined

  /** Sets the listener for written blocks, replacing any previous one. */
  onWritten(listener: (times: BlockTimes) => void): void {
    this.#onWritten = listener
  }

  /** Handles a replica event. @returns the times of the blocks that this event reports as written, by height */
  observe(event: ReplicaEvent, now: number): ReadonlyMap<Height, BlockTimes> {
    if (event.kind === 'effect' && event.effect.kind === 'execute') this.#note(event.effect.height, { executing: now })
    else if (event.kind === 'input' && event.input.kind === 'executed') {
      const { height } = event.input.block
      this.#note(height, { ...this.#blocks.get(height), executed: now })
    } else if (event.kind === 'final') {
      const { height } = event.block.sealed.header
      this.#note(height, { ...this.#blocks.get(height), final: now })
    } else if (event.kind === 'written') return this.#written(event.certificate.cid, now)
    return NONE
  }

  #note(height: Height, times: Omit<BlockTimes, 'written'>): void {
    this.#blocks.set(height, times)
  }

  #written(upTo: Height, now: number): ReadonlyMap<Height, BlockTimes> {
    const written = new Map<Height, BlockTimes>()
    for (const [height, times] of this.#blocks) {
      if (height > upTo) continue
      this.#blocks.delete(height)
      const all = { ...times, written: now }
      written.set(height, all)
      this.#onWritten(all)
    }
    return written
  }
}

const NONE: ReadonlyMap<Height, BlockTimes> = new Map()
