import { fromHex, utf8 } from '../../../../base/bytes.ts'
import { parseDecimal } from '../decimal.ts'
import { isProblem, type Problem } from '../problem.ts'
import type { Reading } from '../reading.ts'
import { parseShortTime } from '../record-time.ts'
import { derSeal, type MeterFormat, type MeterRecord, PLAIN_RECORD } from './record.ts'

/**
 * Porsche Charging Data Format, used by DC chargers: `128.8.0(ST:…)(CT:…)…(PK:key)(SG:signature)`. The DER signature
 * covers all characters before `(SG:`, using P-256 and SHA-256. The fields and scheme follow the S.A.F.E. transparency
 * software (github.com/SAFE-eV/transparenzsoftware, format/pcdf).
 */
export const PCDF: MeterFormat = { recognises: (text) => withoutFrame(text.slice(0, 32)).startsWith(PREFIX), read }

const STX = '\u0002'
const ETX = '\u0003'
const PREFIX = '128.8.0('
const RECORD = /^128\.8\.0(?:\([A-Z]{2,3}:[^()]*\))+$/
const FIELD = /\(([A-Z]{2,3}):([^()]*)\)/g
const SEAL = '(SG:'

function read(text: string): MeterRecord | Problem {
  const record = withoutFrame(text)
  if (!RECORD.test(record)) return { problem: 'a record in PCDF has the form 128.8.0(NAME:value)(NAME:value)…' }
  const list = [...record.matchAll(FIELD)].map(([, name = '', value = '']) => [name, value] as const)
  const fields = new Map(list)
  if (fields.size < list.length) return { problem: 'a field of the record occurs twice' }
  const bytes = fromHex((fields.get('SG') ?? '').toLowerCase())
  if (list.at(-1)?.[0] !== 'SG' || bytes === undefined) {
    return { problem: 'the record does not end with a signature SG in hexadecimal' }
  }
  const { scheme, signature, isDer } = derSeal({ curve: 'p256', hash: 'sha256' }, bytes)
  const notes: string[] = []
  const counter = /^\d{1,15}$/.test(fields.get('CSC') ?? '') ? Number(fields.get('CSC')) : undefined
  if (counter === undefined) notes.push('the counter CSC is not a number')
  return {
    ...PLAIN_RECORD,
    seals: [{ bytes: utf8(record.slice(0, record.indexOf(SEAL))), signature, scheme }],
    publicKey: fields.get('PK'),
    counter,
    countsTransactions: true,
    serials: [fields.get('HW') ?? ''].filter((serial) => serial !== ''),
    readings: readingsOf(fields, notes),
    notes,
    isStrict: isDer,
  }
}

/** Removes STX and ETX, which senders may put around a record. */
function withoutFrame(text: string): string {
  const trimmed = text.trim()
  const start = trimmed.startsWith(STX) ? STX.length : 0
  const end = trimmed.length - (trimmed.endsWith(ETX) ? ETX.length : 0)
  return trimmed.slice(start, end).trim()
}

/**
 * Returns two readings: the start, which has only a time, and the current or final one, which also has the energy
 * charged since the start.
 */
function readingsOf(fields: ReadonlyMap<string, string>, notes: string[]): readonly Reading[] {
  const [value = '', unit] = (fields.get('RV') ?? '').split('*')
  const isValue = parseDecimal(value) !== undefined
  if (!isValue) notes.push('the value RV is not a decimal number')
  const common = {
    clock: fields.get('TV') === '1' ? ('synchronized' as const) : ('unknown' as const),
    // BV: whether the value may be billed. SP: whether the charging process has ended.
    meter: fields.get('BV') === '1' ? 'G' : 'E',
    errors: '',
    accumulating: false,
  }
  const timeMs = (name: string): number | undefined => {
    const time = parseShortTime(fields.get(name) ?? '')
    if (!isProblem(time)) return time.timeMs
    notes.push(`the time ${name} is not like 180724132204`)
    return undefined
  }
  return [
    { ...common, timeMs: timeMs('ST'), reason: 'B', value: undefined, obis: undefined, unit: undefined },
    {
      ...common,
      timeMs: timeMs('CT'),
      reason: fields.get('SP') === '1' ? 'E' : 'C',
      value: isValue ? value : undefined,
      obis: '1-0:128.8.0*255',
      unit: unit === 'kWh' ? '\\kilo\\watt\\hour' : undefined,
    },
  ]
}
