import { runForeign } from '../../../base/foreign-code.ts'
import { locale } from '../../../base/surroundings/locale.ts'
import { random } from '../../../base/surroundings/machine.ts'
import type { Restore, Source } from '../../../base/surroundings/source.ts'
import { clock, zone } from '../../../base/surroundings/time.ts'

/** What differs between the machines of a real network, with its description as the cause of a difference. */
const CAUSES: ReadonlyMap<Source, string> = new Map([
  [clock, "the machine's clock, such as `Date.now()`. Use the block's `timeMs`"],
  [random, 'random numbers, such as `Math.random()`. Take them from the command'],
  [zone, "the machine's time zone. Use the UTC methods of `Date`, or name a zone"],
  [locale, "the machine's locale. Compare with `<`, or name a locale"],
])

/**
 * The machine on which one instance seems to run. Two instances in one process would otherwise agree on the day, and
 * mostly on whether a rare random event has happened.
 */
export class Surroundings {
  readonly #turn: number
  readonly #onRead: (cause: string) => void

  /**
   * @param turn selects each source's shift. Consecutive turns differ in all of them.
   * @param onRead gets the description of a source whenever code reads it
   */
  constructor(turn: number, onRead: (cause: string) => void) {
    this.#turn = turn
    this.#onRead = onRead
  }

  /**
   * Runs code with shifted sources, even after its `await`s. Other code in the process sees the real ones.
   * @param forcesRandom whether the first random number is an extreme one. Random file names would then collide.
   */
  async run<T>(code: () => T | PromiseLike<T>, forcesRandom = false): Promise<T> {
    let restores: Restore[] = []
    let isOver = false
    let mayForce = forcesRandom
    const change = ([source, cause]: readonly [Source, string]): readonly Restore[] => {
      const shift = source === random && !mayForce ? 0 : (source.shifts[this.#turn % source.shifts.length] as number)
      return source.change(shift, () => {
        this.#onRead(cause)
        // Code may draw until it gets another number, with an `await` in between.
        if (source === random) mayForce = false
      })
    }
    try {
      return await runForeign(
        async () => await code(),
        (isRunning) => {
          for (const restore of restores.reverse()) restore()
          restores = isRunning && !isOver ? [...CAUSES].flatMap(change) : []
        },
      )
    } finally {
      isOver = true
    }
  }
}
