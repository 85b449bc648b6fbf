import { toHex } from '../../../base/bytes.ts'
import { isProblem, type Problem } from './problem.ts'
import { parseSml, type SmlValue } from './sml.ts'

/** The list of values that a meter sends (SML_GetList.Res). */
export interface SmlList {
  /** The device number, which has 10 bytes in most meters. */
  readonly serverId: Uint8Array | undefined
  readonly listName: Uint8Array | undefined
  readonly entries: readonly SmlEntry[]
  /** Signature of the whole list. */
  readonly signature: Uint8Array | undefined
  /** Parts that could not be interpreted, each as a sentence without a full stop. */
  readonly notes: readonly string[]
}

export interface SmlEntry {
  /** OBIS code as hexadecimal text. */
  readonly name: string
  readonly status: bigint | undefined
  readonly time: SmlTime | undefined
  readonly unit: number | undefined
  readonly scaler: number
  readonly value: SmlValue
  readonly signature: Uint8Array | undefined
}

/** Either seconds since 1970 UTC with the local UTC offset, or seconds since the meter started. */
export type SmlTime =
  | { readonly kind: 'clock'; readonly seconds: number; readonly offsetSeconds: number }
  | { readonly kind: 'running'; readonly seconds: number }

/** Largest valid time in seconds. SML times are unsigned 32-bit integers. */
const SECONDS_MAX = 0xffff_ffff
/**
 * Largest accepted UTC offset, in minutes. Signatures cover only the local time, so without a bound, a forged offset
 * could move a reading to any time.
 */
const OFFSET_MINUTES_MAX = 14 * 60

const GET_LIST_RESPONSE = 0x0701n

/** Returns the first list of values in a file. */
export function parseSmlList(file: Uint8Array): SmlList | Problem {
  const sml = parseSml(file)
  if (isProblem(sml)) return sml
  const response = sml.messages.map(listResponse).find((body) => body !== undefined)
  if (response === undefined) return { problem: 'the SML file contains no list of values' }
  const [, serverId, listName, , values, signature] = response
  return {
    serverId: bytesOf(serverId),
    listName: bytesOf(listName),
    entries: listOf(values).map(entryOf),
    signature: bytesOf(signature),
    notes: sml.isIntact ? [] : ['the checksum of the SML file is wrong'],
  }
}

function listResponse(message: SmlValue): readonly SmlValue[] | undefined {
  const [kind, body] = listOf(listOf(message)[3])
  return kind === GET_LIST_RESPONSE ? listOf(body) : undefined
}

function entryOf(entry: SmlValue): SmlEntry {
  const [name, status, time, unit, scaler, value, signature] = listOf(entry)
  return {
    name: toHex(bytesOf(name) ?? new Uint8Array()),
    status: typeof status === 'bigint' ? status : undefined,
    time: smlTime(time),
    unit: numberOf(unit),
    scaler: numberOf(scaler) ?? 0,
    value,
    signature: bytesOf(signature),
  }
}

/** Reads a time, which consists of a kind and a value. Some meters omit the kind for a seconds index. */
export function smlTime(time: SmlValue): SmlTime | undefined {
  const [kind, value] = typeof time === 'bigint' ? [1n, time] : listOf(time)
  const [seconds, offset, season] = typeof value === 'bigint' ? [value] : listOf(value)
  const at = numberOf(seconds)
  if (at === undefined || at > SECONDS_MAX) return undefined
  if (kind === 1n) return { kind: 'running', seconds: at }
  const offsetMinutes = (numberOf(offset) ?? 0) + (numberOf(season) ?? 0)
  if (Math.abs(offsetMinutes) > OFFSET_MINUTES_MAX) return undefined
  return { kind: 'clock', seconds: at, offsetSeconds: offsetMinutes * 60 }
}

const listOf = (value: SmlValue): readonly SmlValue[] => (Array.isArray(value) ? (value as readonly SmlValue[]) : [])
const bytesOf = (value: SmlValue): Uint8Array | undefined => (value instanceof Uint8Array ? value : undefined)
const numberOf = (value: SmlValue): number | undefined => (typeof value === 'bigint' ? Number(value) : undefined)
