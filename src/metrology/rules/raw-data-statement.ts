/** What an instrument signs for one measurement. */
export interface SignedRawData {
  /** The network id, in hexadecimal. */
  readonly network: string
  readonly instrument: string
  readonly system: string
  /** Increases with each of the instrument's measurements, across all its systems and keys. */
  readonly counter: number
  /** The raw data. All numbers in it must be integers. */
  readonly inputs: object
}

/** Returns canonical JSON: no white space, and keys sorted by their UTF-16 code units (RFC 8785). */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const members = Object.entries(value).filter(([, member]) => member !== undefined)
  members.sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${canonical(member)}`).join(',')}}`
}

/**
 * Returns the statement that an instrument signs, as UTF-8, for `measuring`. Its last line is the raw data as canonical
 * JSON.
 * @example
 * const signature = sign(rawDataStatement({ network, instrument: 'tx-7', system: 'taxi-7', counter: 42, inputs }))
 */
export function rawDataStatement({ network, instrument, system, counter, inputs }: SignedRawData): string {
  return `etalon measuring raw data 1\n${network}\n${instrument}\n${system}\n${counter}\n${canonical(inputs)}`
}
