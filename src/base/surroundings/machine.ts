import { nodeProcess } from '../node-process.ts'
import { builtIn, intercept, interceptRead, replace, type Source, UP_AND_DOWN } from './source.ts'

/** What else differs between machines: randomness, the environment, the host, garbage collection and I/O. */

export const random: Source = {
  text: 'random numbers. Take them from the arguments',
  isUnsteady: true,
  shifts: UP_AND_DOWN,
  change(shift, onRead) {
    // Force only the first draw to an extreme value, because code may keep drawing until it gets a different one.
    let draws = 0
    const isForced = (): boolean => {
      onRead()
      draws += 1
      return shift !== 0 && draws === 1
    }
    const extreme = <T>(lowest: T, highest: T): T => (shift < 0 ? lowest : highest)
    const source = builtIn('crypto')
    return [
      ...intercept(Math, 'random', (call) => (isForced() ? extreme(0, 1 - Number.EPSILON) : call())),
      ...intercept(source, 'randomUUID', (call) =>
        isForced() ? extreme('00000000-0000-4000-8000-000000000000', 'ffffffff-ffff-4fff-bfff-ffffffffffff') : call(),
      ),
      ...intercept(source, 'getRandomValues', (call, args) => {
        const view = call(...args) as ArrayBufferView
        if (isForced()) new Uint8Array(view.buffer, view.byteOffset, view.byteLength).fill(extreme(0, 0xff))
        return view
      }),
    ]
  },
}

export const memory: Source = {
  text: 'uninitialized memory or garbage collection. Use Buffer.alloc, and no WeakRef',
  isUnsteady: true,
  shifts: UP_AND_DOWN,
  change(shift, onRead) {
    return [
      ...['allocUnsafe', 'allocUnsafeSlow'].flatMap((name) =>
        intercept(builtIn('Buffer'), name, (call, args) => {
          onRead()
          const bytes = call(...args) as Uint8Array
          return shift === 0 ? bytes : bytes.fill(shift < 0 ? 0 : 0xff)
        }),
      ),
      ...intercept(WeakRef.prototype, 'deref', (call) => {
        onRead()
        return shift === 0 ? call() : undefined
      }),
    ]
  },
}

export const environment: Source = {
  text: 'a variable of the environment. Use settings, or the arguments',
  isUnsteady: false,
  shifts: UP_AND_DOWN,
  change(shift, onRead) {
    if (nodeProcess === undefined) return []
    const read = <T>(real: T, unset: T, set: T): T => {
      onRead()
      if (shift === 0) return real
      return shift < 0 ? unset : set
    }
    const variables = new Proxy(nodeProcess.env, {
      get: (real, name) => read(Reflect.get(real, name), undefined, '1'),
      has: (real, name) => read(name in real, false, true),
      ownKeys: (real) => read(Reflect.ownKeys(real), [], Reflect.ownKeys(real)),
      getOwnPropertyDescriptor: (real, name) =>
        read(Reflect.getOwnPropertyDescriptor(real, name), undefined, { value: '1', configurable: true }),
      set: (real, name, value) => Reflect.set(real, name, value),
    })
    return [replace(nodeProcess, 'env', variables)]
  },
}

/**
 * The objects that describe the host, each with the members that another source covers or that read nothing. Every
 * other member is altered, including any that a later Node adds.
 */
const HOST_OBJECTS: Readonly<Record<string, readonly string[]>> = {
  navigator: [],
  performance: ['now', 'timeOrigin', 'mark', 'measure', 'timerify'],
  process: ['env', 'hrtime', 'uptime', 'nextTick', 'stdout', 'stderr', 'getBuiltinModule'],
}
/** Code compares these members with known values, so an arbitrary value would not change its result. */
const KNOWN_VALUES: ReadonlyMap<string | symbol, readonly string[]> = new Map([
  ['platform', ['win32', 'darwin']],
  ['arch', ['arm64', 'x64']],
  ['language', ['de-DE', 'en-US']],
])
/** Number of levels of a host object's member that are altered. Some members are circular. */
const ALTERED_LEVELS = 3

/** Returns a different value of the same shape: an empty or zero one for a negative shift, and otherwise a larger one. */
function altered(value: unknown, shift: number, levels = ALTERED_LEVELS): unknown {
  if (typeof value === 'number') return shift < 0 ? 0 : 2 * value + 2 ** 40 + 1
  if (typeof value === 'string') return shift < 0 ? '' : `9${value}9`
  if (typeof value === 'boolean') return !value
  if (typeof value !== 'object' || value === null || levels === 0) return value
  if (Array.isArray(value)) return shift < 0 ? [] : [...value, ...value].map((it) => altered(it, shift, levels - 1))
  return new Proxy(Object.create(value), {
    get: (_, name) => memberOf(value, name, (it) => altered(it, shift, levels - 1)),
    ownKeys: () => Object.keys(value),
    getOwnPropertyDescriptor: () => ({ enumerable: true, configurable: true }),
  })
}

/** Returns a member after passing it through `change`. For a method, it changes the results instead. */
function memberOf(owner: object, name: string | symbol, change: (value: unknown) => unknown): unknown {
  const member: unknown = Reflect.get(owner, name)
  if (typeof member !== 'function') return change(member)
  return new Proxy(member, {
    apply: (method, _self, args) => change(Reflect.apply(method, owner, args)),
    // `process.memoryUsage` has a method of its own.
    get: (method, key) => (key === 'rss' ? memberOf(method, key, change) : Reflect.get(method, key)),
  })
}

export const host: Source = {
  text: 'a property of the machine or the process. Use settings, or the arguments',
  isUnsteady: true,
  shifts: UP_AND_DOWN,
  change(shift, onRead) {
    const change = (value: unknown): unknown => {
      onRead()
      return shift === 0 ? value : altered(value, shift)
    }
    return [
      ...Object.entries(HOST_OBJECTS).flatMap(([path, kept]) => {
        const real = builtIn(path)
        if (real === undefined) return []
        const get = (_: object, name: string | symbol): unknown => {
          if (typeof name === 'symbol' || kept.includes(name)) return memberOf(real, name, (it) => it)
          const known = shift === 0 ? undefined : KNOWN_VALUES.get(name)?.[shift < 0 ? 0 : 1]
          return known ?? memberOf(real, name, change)
        }
        const set = (_: object, name: string | symbol, value: unknown): boolean => Reflect.set(real, name, value)
        // The real object cannot be the target, because a proxy may not alter its target's read-only properties.
        return [replace(globalThis, path, new Proxy(Object.create(real), { get, set }))]
      }),
      ...intercept(builtIn('Atomics'), 'isLockFree', (call, args) => change(call(...args))),
      ...intercept(Intl, 'supportedValuesOf', (call, args) => change(call(...args))),
    ]
  },
}

const BACKGROUND_GLOBALS = [
  'BroadcastChannel',
  'FinalizationRegistry',
  'MessageChannel',
  'PerformanceObserver',
  'WebSocket',
  'fetch',
  'queueMicrotask',
  'setImmediate',
  'setInterval',
  'setTimeout',
]
/** These are read only when the code does so, because reading one can print a warning. */
const STORAGE_GLOBALS = ['localStorage', 'sessionStorage']

/** What these return arrives after the call, or outlives it. No other value would reveal that, so they fail instead. */
export const background: Source = {
  text: 'a timer, the network or web storage. A method must finish at once, and keep all state in ctx.state',
  isUnsteady: true,
  shifts: [1],
  change(shift, onRead) {
    const use = (call: (...args: unknown[]) => unknown, args: unknown[] = []): unknown => {
      onRead()
      if (shift !== 0) throw new Error('this is not available to a method')
      return call(...args)
    }
    return [
      ...BACKGROUND_GLOBALS.flatMap((name) => intercept(globalThis, name, use)),
      ...STORAGE_GLOBALS.flatMap((name) => interceptRead(globalThis, name, use)),
      ...intercept(nodeProcess, 'nextTick', use),
      ...intercept(AbortSignal, 'timeout', use),
      ...intercept(builtIn('Atomics'), 'waitAsync', use),
    ]
  },
}
