/** What the sources of nondeterminism have in common, and the means by which they replace built-ins. */

export type Restore = () => void

/** A source of nondeterminism. */
export interface Source {
  /**
   * The source's name, to complete the sentence "the outcome depends on …", followed by advice on what to use instead.
   */
  readonly text: string
  /** Whether its values vary between runs even on the same machine. */
  readonly isUnsteady: boolean
  /** The ways in which its values can be changed. For most sources, these are two directions. */
  readonly shifts: readonly number[]
  /**
   * Replaces the functions that read this source, and returns the functions that undo that.
   * @param shift one of `shifts`, or 0 for the real values
   * @param onRead called on every read
   */
  change(shift: number, onRead: () => void): readonly Restore[]
}

export const UP_AND_DOWN: readonly number[] = [1, -1]

/** Returns the built-in at a path such as `Temporal.Now`, or `undefined` if this runtime lacks it, as a browser may. */
export const builtIn = (path: string): object | undefined =>
  path.split('.').reduce<object | undefined>((owner, name) => owner && Reflect.get(owner, name), globalThis)

function redefine(owner: object, name: string, descriptor: PropertyDescriptor): Restore {
  const before = Object.getOwnPropertyDescriptor(owner, name)
  Reflect.defineProperty(owner, name, { ...descriptor, configurable: true })
  return () =>
    before === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, before)
}

export const replace = (owner: object, name: string, value: unknown): Restore =>
  redefine(owner, name, { value, writable: true })

/** Runs instead of a function. `call` runs the original with the given arguments. */
type Interceptor = (call: (...args: unknown[]) => unknown, args: unknown[], self: unknown) => unknown

/** Intercepts every call of a method or a constructor, with or without `new`. */
export function intercept(owner: object | undefined, name: string, around: Interceptor): Restore[] {
  const original: unknown = owner && Reflect.get(owner, name)
  if (owner === undefined || typeof original !== 'function') return []
  const proxy = new Proxy(original, {
    apply: (target, self, args) => around((...given) => Reflect.apply(target, self, given), args, self),
    construct: (target, args, subclass) =>
      around((...given) => Reflect.construct(target, given, subclass), args, undefined) as object,
  })
  // Instances lead to their class too.
  const isClass = original.prototype !== undefined && Object.hasOwn(original.prototype, 'constructor')
  return [replace(owner, name, proxy), ...(isClass ? [replace(original.prototype, 'constructor', proxy)] : [])]
}

/** Intercepts every read of an own property. `read` returns the real value. */
export function interceptRead(
  owner: object | undefined,
  name: string,
  around: (read: () => unknown) => unknown,
): Restore[] {
  const before = owner && Object.getOwnPropertyDescriptor(owner, name)
  if (owner === undefined || before === undefined) return []
  function get(this: unknown): unknown {
    return around(() => (before?.get === undefined ? before?.value : before.get.call(this)))
  }
  return [redefine(owner, name, { get })]
}
