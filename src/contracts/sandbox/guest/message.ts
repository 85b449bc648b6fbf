/** Sends a request to the host. Returns the response as JSON, or an empty string for `undefined`. */
export type HostFunction = (request: string) => string

/** A code file's entry point, which the file exposes to the host as the global `etalon`. */
export type Entry = (request: string, host: HostFunction) => string

/**
 * Maximum nesting depth to check. The host rejects deeper values anyway, and the limit stops the recursion on a
 * circular one.
 */
const DEPTH_MAX = 40
const { getPrototypeOf, prototype: PLAIN, values } = Object
const { isArray } = Array

/** The part of a value that JSON would lose or change. */
interface Loss {
  readonly what: string
  readonly path: unknown[]
}

const lost = (what: string): Loss => ({ what, path: [] })

/**
 * Returns whether instances of a class may hold data that JSON cannot see: in a built-in's internal slots, in private
 * fields, or behind getters.
 */
function hidesData(prototype: object | null): boolean {
  if (prototype === PLAIN || prototype === null) return false
  const hasGetter = Object.values(Object.getOwnPropertyDescriptors(prototype)).some(({ get }) => get !== undefined)
  return hasGetter || /\[native code\]|\.#/.test(String(prototype.constructor)) || hidesData(getPrototypeOf(prototype))
}

function lossIn(value: unknown, depth: number): Loss | undefined {
  if (typeof value !== 'object') {
    if (typeof value === 'number') return value - value === 0 ? undefined : lost(`${value}`)
    return typeof value === 'string' || typeof value === 'boolean'
      ? undefined
      : lost(`a value of the type ${typeof value}`)
  }
  if (value === null) return undefined
  if (depth > DEPTH_MAX) return lost('a value that is circular or nested too deep')
  const members = value as Record<string, unknown>
  if (typeof members.toJSON === 'function') return lossIn(members.toJSON(), depth + 1)
  const isList = isArray(value)
  if (!isList && getPrototypeOf(value) !== PLAIN && hidesData(getPrototypeOf(value)))
    return lost(`an instance of ${value.constructor?.name || 'a class'}`)
  const items = isList ? value : values(members)
  for (let i = 0; i < items.length; i++) {
    const item = items[i]
    // Check strings and numbers inline. They are the most common items, and a call for each would double the fuel used.
    if (typeof item === 'string' || (typeof item === 'number' && item - item === 0)) continue
    // Allow `undefined` as a property value: JSON drops the property, so it still reads as `undefined`. In an array, it
    // would become `null`, which is a loss.
    const loss = item === undefined && !isList ? undefined : lossIn(item, depth + 1)
    if (loss === undefined) continue
    loss.path.unshift(isList ? i : Object.keys(members)[i])
    return loss
  }
  return undefined
}

/** Encodes a value. @throws TypeError if JSON would lose a part of it, such as the members of a Set */
export function encodeJson(value: unknown): string {
  const loss = lossIn(value, 0)
  if (loss === undefined) return JSON.stringify(value)
  const place = loss.path.length === 0 ? '' : `, in the field ${loss.path.slice(0, 8).join('.')}`
  throw new TypeError(`${loss.what} cannot be stored${place}`)
}
