import { install } from './install.ts'

type Constructor = new (...args: readonly unknown[]) => object
type Copies = Map<object, object>

const ERROR_NAMES = ['EvalError', 'RangeError', 'ReferenceError', 'SyntaxError', 'TypeError', 'URIError']
const WRAPPERS = ['Boolean', 'Number', 'String', 'BigInt']

const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1)
const constructorOf = (name: string): Constructor => Reflect.get(globalThis, name)

function clone(value: unknown, copies: Copies): unknown {
  if (typeof value === 'function' || typeof value === 'symbol')
    throw new TypeError(`a ${typeof value} cannot be cloned`)
  if (typeof value !== 'object' || value === null) return value
  const known = copies.get(value)
  if (known !== undefined) return known
  const tag = tagOf(value)
  const copy = shellOf(value, tag, copies)
  // Register the copy before filling it, so that circular references resolve to it.
  copies.set(value, copy)
  fill(copy, value, tag, (part) => clone(part, copies))
  return copy
}

/** Creates the copy of an object. Containers start out empty, and `fill` adds their contents. */
function shellOf(value: object, tag: string, copies: Copies): object {
  if (tag === 'Object') return {}
  if (Array.isArray(value)) return new Array(value.length)
  if (tag === 'Map' || tag === 'Set') return new (constructorOf(tag))()
  if (tag === 'Date' || tag === 'RegExp') return new (constructorOf(tag))(value)
  if (WRAPPERS.includes(tag)) return Object(value.valueOf())
  if (value instanceof ArrayBuffer && !value.resizable) return value.slice(0)
  if (ArrayBuffer.isView(value)) {
    const length = 'length' in value ? value.length : value.byteLength
    return new (constructorOf(tag))(clone(value.buffer, copies), value.byteOffset, length)
  }
  if (!(value instanceof Error)) throw new TypeError(`the sandbox cannot clone this ${tag}`)
  const message = Object.hasOwn(value, 'message') ? value.message : undefined
  return new (constructorOf(ERROR_NAMES.includes(value.name) ? value.name : 'Error'))(message)
}

function fill(copy: object, value: object, tag: string, cloned: (part: unknown) => unknown): void {
  if (copy instanceof Map) {
    for (const [key, item] of value as Map<unknown, unknown>) copy.set(cloned(key), cloned(item))
  } else if (copy instanceof Set) {
    for (const item of value as Set<unknown>) copy.add(cloned(item))
  } else if (copy instanceof Error) {
    const { stack, cause } = value as Error
    install(copy, Object.hasOwn(value, 'cause') ? { stack, cause: cloned(cause) } : { stack })
  } else if (tag === 'Object' || tag === 'Array') {
    const [from, to] = [value, copy] as [Record<string, unknown>, Record<string, unknown>]
    for (const key of Object.keys(from)) {
      // Define `__proto__` as an own property first, because assigning to it would otherwise change the copy's
      // prototype.
      if (key === '__proto__') Object.defineProperty(to, key, { writable: true, enumerable: true, configurable: true })
      to[key] = cloned(from[key])
    }
  }
}

install(globalThis, {
  structuredClone(...args: readonly unknown[]): unknown {
    if (args.length === 0) throw new TypeError('structuredClone needs a value')
    if (args[1] !== undefined) throw new TypeError('structuredClone takes no options in the sandbox')
    return clone(args[0], new Map())
  },
})
