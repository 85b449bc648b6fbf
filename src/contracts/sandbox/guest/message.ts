/** The function of the host. It answers in JSON, or with an empty text for `undefined`. */
export type HostFunction = (request: string) => string

/** The function `etalon` of a file of code. */
export type Entry = (request: string, host: HostFunction) => string

function refuseNotFinite(_key: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`${value} cannot be stored`)
  return value
}

/** Encodes a value. JSON would turn a number that is not finite into `null`, and has no text for `undefined`. */
export function encodeJson(value: unknown): string {
  if (value === null) return 'null'
  const text: string | undefined = JSON.stringify(value)
  if (text === undefined) throw new TypeError(`a value of the type ${typeof value} cannot be stored`)
  return text.includes('null') ? JSON.stringify(value, refuseNotFinite) : text
}
