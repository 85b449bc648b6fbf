import { nodeProcess } from './node-process.js'

/**
 * Detects nondeterminism. Code is run again with one machine-dependent input altered (the clock, random numbers, the
 * time zone or the environment), to see whether its result changes. Everything is restored before any other code runs.
 */

/** The direction in which a source's values are shifted. With 0, the source returns its real values. */
export type Shift = -1 | 0 | 1

type Restore = () => void
type Callable = (this: unknown, ...args: unknown[]) => unknown

/** A source of nondeterminism. */
export interface Source {
  /**
   * The source's name, to complete the sentence "the outcome depends on …", followed by advice on what to use instead.
   */
  readonly text: string
  /** Whether its values vary between runs even on the same machine. */
  readonly isUnsteady: boolean
  /**
   * Replaces the functions that read this source, and returns the functions that undo that.
   * @param onRead called on every read
   */
  change(shift: Shift, onRead: () => void): readonly Restore[]
}

/**
 * How far the clock is shifted: about fifty years. It is deliberately not a whole number of seconds, minutes, hours or
 * days.
 */
const CLOCK_SHIFT_MS = 1_600_045_678_901
/** How far the time zone is shifted: 13 h 15 min, so that a shift in at least one direction changes the date. */
const ZONE_SHIFT_MS = 47_700_000
const LOCAL_TIME = /^(get(FullYear|Month|Date|Day|Hours|Minutes)|to(Locale)?(Date|Time)?String)$/
const LOCAL_SETTERS = ['setFullYear', 'setMonth', 'setDate', 'setHours'] as const

function replace(owner: object, name: string, value: unknown): Restore {
  const before = Object.getOwnPropertyDescriptor(owner, name)
  Reflect.defineProperty(owner, name, { value, configurable: true, writable: true })
  return () =>
    before === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, before)
}

const clock: Source = {
  text: 'the clock of the machine. Use ctx.timeMs',
  isUnsteady: true,
  change(shift, onRead) {
    const shifted = (read: () => number) => (): number => {
      onRead()
      return read() + shift * CLOCK_SHIFT_MS
    }
    const now = shifted(Date.now)
    const ShiftedDate = new Proxy(Date, {
      apply: (target) => new target(now()).toString(),
      construct: (target, args, subclass) => Reflect.construct(target, args.length === 0 ? [now()] : args, subclass),
    })
    const restores = [
      replace(Date, 'now', now),
      replace(globalThis, 'Date', ShiftedDate),
      replace(performance, 'now', shifted(performance.now.bind(performance))),
    ]
    if (nodeProcess === undefined) return restores
    const { hrtime, uptime } = nodeProcess
    const { bigint } = hrtime
    const shiftMs = shifted(() => 0)
    return [
      ...restores,
      replace(nodeProcess, 'uptime', () => uptime() + shiftMs() / 1_000),
      replace(hrtime, 'bigint', () => bigint() + BigInt(shiftMs()) * 1_000_000n),
    ]
  },
}

const random: Source = {
  text: 'random numbers. Take them from the arguments',
  isUnsteady: true,
  change(shift, onRead) {
    const draw = Math.random
    // Force only the first random number to an extreme value, because code may keep drawing until it gets a different
    // one.
    const first = shift === 0 ? [] : [shift < 0 ? 0 : 1 - Number.EPSILON]
    const changed = (): number => {
      onRead()
      return first.pop() ?? draw()
    }
    return [replace(Math, 'random', changed)]
  },
}

const zone: Source = {
  text: 'the time zone of the machine. Use the UTC methods of Date',
  isUnsteady: false,
  change(shift, onRead) {
    const { prototype } = Date
    const names = Object.getOwnPropertyNames(prototype).filter((name) => LOCAL_TIME.test(name))
    const getters = names.map((name) => {
      const read = Reflect.get(prototype, name) as Callable
      return replace(prototype, name, function (this: Date, ...args: unknown[]): unknown {
        const namesZone = (args[1] as Intl.DateTimeFormatOptions | undefined)?.timeZone !== undefined
        if (namesZone) return read.apply(this, args)
        onRead()
        return read.apply(new Date(this.getTime() + shift * ZONE_SHIFT_MS), args)
      })
    })
    const shiftMs = (): number => {
      onRead()
      return shift * ZONE_SHIFT_MS
    }
    const setters = LOCAL_SETTERS.map((name) => {
      const write = prototype[name] as (...args: unknown[]) => number
      return replace(prototype, name, function (this: Date, ...args: unknown[]): number {
        return this.setTime(write.apply(this, args) - shiftMs())
      })
    })
    const { getTimezoneOffset } = prototype
    const offset = replace(prototype, 'getTimezoneOffset', function (this: Date): number {
      return getTimezoneOffset.call(this) - shiftMs() / 60_000
    })
    // With a year and a month, the constructor takes its arguments as local time.
    const ShiftedDate = new Proxy(Date, {
      construct(target, args, subclass) {
        const date: Date = Reflect.construct(target, args, subclass)
        if (args.length > 1) date.setTime(date.getTime() - shiftMs())
        return date
      },
    })
    return [...getters, ...setters, offset, replace(globalThis, 'Date', ShiftedDate)]
  },
}

const environment: Source = {
  text: 'a variable of the environment. Use settings, or the arguments',
  isUnsteady: false,
  change(shift, onRead) {
    if (nodeProcess === undefined) return []
    const get = (variables: object, name: string | symbol): unknown => {
      onRead()
      if (shift === 0) return Reflect.get(variables, name)
      return shift < 0 ? undefined : '1'
    }
    return [replace(nodeProcess, 'env', new Proxy(nodeProcess.env, { get }))]
  },
}

function runChanged<T>(restores: readonly Restore[], code: () => T): T {
  try {
    return code()
  } finally {
    // Undo the changes in reverse order, because the clock and the time zone both replace `Date`.
    for (const restore of [...restores].reverse()) restore()
  }
}

/** Runs code without shifting any source, and returns its result together with the sources that it read. */
export function runObserved<T>(code: () => T): { readonly result: T; readonly read: ReadonlySet<Source> } {
  const read = new Set<Source>()
  const restores = [clock, random, zone, environment].flatMap((source) => source.change(0, () => read.add(source)))
  return { result: runChanged(restores, code), read }
}

/** Runs code while one source is changed. */
export function runShifted<T>(source: Source, shift: Shift, code: () => T): T {
  const restores = source.change(shift, () => undefined)
  return runChanged(restores, code)
}

/** Runs code with the console muted, so that a repeated run does not print its output twice. */
export function runMuted<T>(code: () => T): T {
  const names = ['debug', 'dir', 'error', 'info', 'log', 'table', 'trace', 'warn']
  const restores = names.map((name) => replace(console, name, () => undefined))
  return runChanged(restores, code)
}
