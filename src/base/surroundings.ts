/**
 * What code can read besides its arguments, and what differs between machines. To find out whether a result depends on
 * it, the code runs while one of these sources is changed. All is restored before any other code runs.
 */

/** The direction in which a source is changed. With 0, it gives its true values. */
export type Shift = -1 | 0 | 1

type Restore = () => void
type Callable = (this: unknown, ...args: unknown[]) => unknown

/** One thing that differs between machines. */
export interface Source {
  /** Completes "the outcome depends on …". */
  readonly text: string
  /** Whether it gives other values each time, also on one machine. */
  readonly isUnsteady: boolean
  /** Replaces the functions that read it. @param onRead called at every use */
  change(shift: Shift, onRead: () => void): readonly Restore[]
}

/** About fifty years, and no whole number of seconds, minutes, hours or days. */
const CLOCK_SHIFT_MS = 1_600_045_678_901
/** Thirteen hours and a quarter, so that one of the two directions reaches another day. */
const ZONE_SHIFT_MS = 47_700_000
const LOCAL_TIME = /^(get(FullYear|Month|Date|Day|Hours|Minutes)|to(Locale)?(Date|Time)?String)$/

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
    return [
      replace(Date, 'now', now),
      replace(globalThis, 'Date', ShiftedDate),
      replace(performance, 'now', shifted(performance.now.bind(performance))),
    ]
  },
}

const random: Source = {
  text: 'random numbers. Take them from the arguments',
  isUnsteady: true,
  change(shift, onRead) {
    const draw = Math.random
    // Only the first number is extreme, because code may draw until it gets another one.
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
    return names.map((name) => {
      const read = Reflect.get(prototype, name) as Callable
      return replace(prototype, name, function (this: Date, ...args: unknown[]): unknown {
        const namesZone = (args[1] as Intl.DateTimeFormatOptions | undefined)?.timeZone !== undefined
        if (namesZone) return read.apply(this, args)
        onRead()
        return read.apply(new Date(this.getTime() + shift * ZONE_SHIFT_MS), args)
      })
    })
  },
}

const environment: Source = {
  text: 'a variable of the environment. Use settings, or the arguments',
  isUnsteady: false,
  change(shift, onRead) {
    const { process: owner } = globalThis as { readonly process?: { readonly env: object } }
    if (owner === undefined) return []
    const get = (variables: object, name: string | symbol): unknown => {
      onRead()
      if (shift === 0) return Reflect.get(variables, name)
      return shift < 0 ? undefined : '1'
    }
    return [replace(owner, 'env', new Proxy(owner.env, { get }))]
  },
}

function runChanged<T>(restores: readonly Restore[], code: () => T): T {
  try {
    return code()
  } finally {
    for (const restore of restores) restore()
  }
}

/** Runs code with the true values of all sources, and returns those that it read. */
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

/** Runs code again whose output on the console was seen already. */
export function runMuted<T>(code: () => T): T {
  const names = ['debug', 'dir', 'error', 'info', 'log', 'table', 'trace', 'warn']
  const restores = names.map((name) => replace(console, name, () => undefined))
  return runChanged(restores, code)
}
