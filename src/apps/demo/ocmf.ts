/** Writes records in OCMF, for the demo and the benchmarks. */

type Fields = Readonly<Record<string, string | number | boolean>>

/** Formats a time for OCMF, flagged as coming from a synchronized clock. */
export const ocmfTime = (timeMs: number): string =>
  `${new Date(timeMs).toISOString().slice(0, -1).replace('.', ',')}+0000 S`

/** Returns a JSON reading of register 1.8.0. The value keeps its trailing zeros, as a real meter's does. */
export function energyReading(timeMs: number, wattHours: number, more: Fields = {}): string {
  const rest = JSON.stringify({ RI: '1-b:1.8.0', RU: 'kWh', ...more, ST: 'G' })
  return `{"TM":"${ocmfTime(timeMs)}","RV":${(wattHours / 1_000).toFixed(3)},${rest.slice(1)}`
}

/**
 * Builds a signed OCMF record.
 * @param readings each as a JSON string
 * @param seal returns the signature section for the payload
 */
export function ocmfRecord(header: Fields, readings: readonly string[], seal: (payload: string) => Fields): string {
  const payload = `${JSON.stringify({ FV: '1.0', ...header }).slice(0, -1)},"RD":[${readings.join()}]}`
  return `OCMF|${payload}|${JSON.stringify(seal(payload))}`
}
