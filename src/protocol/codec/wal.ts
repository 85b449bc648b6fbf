import type { ViewId, WalRecord } from '../types/index.ts'
import { certificateToWire, preparedFromWire } from './block.ts'
import { fieldPrefix } from './nested.ts'
import { digestBytes, isCount, toDigest } from './statements.ts'
import { decodeWire, encodeWire, wire } from './wire.ts'

/** A write-ahead log record: either one of the core's records, or a batch that an accepted value refers to. */
export type LogRecord = { readonly kind: 'batch'; readonly bytes: Uint8Array } | WalRecord

/** The number of `WalRecord.batch` in etalon.proto. */
const BATCH_FIELD = 1

/** Returns the parts of a batch's record, without copying the batch. */
export const batchRecordParts = (batch: Uint8Array): readonly Uint8Array[] => [
  fieldPrefix(BATCH_FIELD, batch.length),
  batch,
]

export function encodeLogRecord(record: LogRecord): Uint8Array {
  switch (record.kind) {
    case 'batch':
      return encodeWire(wire.WalRecord, { batch: record.bytes })
    case 'view':
      return encodeWire(wire.WalRecord, { view: record.view + 1, height: record.height ?? 0 })
    case 'regency':
      return encodeWire(wire.WalRecord, { regency: record.regency })
    case 'stop':
      return encodeWire(wire.WalRecord, { stop: record.regency })
    case 'accept': {
      const { value, header, previous } = record
      const prepared = certificateToWire(record.prepared)
      const below = previous === undefined ? {} : { previous: digestBytes(previous) }
      return encodeWire(wire.WalRecord, { accept: { prepared, value, header: digestBytes(header), ...below } })
    }
    case 'lost':
      return encodeWire(wire.WalRecord, {
        lost: record.bounds === undefined ? { bounded: false } : { bounded: true, ...record.bounds },
      })
    case 'mark': {
      const { regency, proposed, synced, height = 0 } = record
      const writes = record.writes.map(({ height, digest }) => ({ height, digest: digestBytes(digest) }))
      return encodeWire(wire.WalRecord, { mark: { regency, writes, proposed, synced, height } })
    }
  }
}

/** Decodes a record. Returns `undefined` if it is malformed, or of a kind that this release does not know. */
export function decodeLogRecord(bytes: Uint8Array): LogRecord | undefined {
  const carried = decodeWire(wire.WalRecord, bytes)
  if (carried === undefined) return undefined
  if (carried.batch) return { kind: 'batch', bytes: carried.batch }
  if (carried.view) return decodeView(carried.view - 1, carried.height as number | null)
  if (carried.regency) return { kind: 'regency', regency: carried.regency }
  if (carried.stop) return { kind: 'stop', regency: carried.stop }
  if (carried.accept) return decodeAccept(carried.accept)
  if (carried.lost) return decodeLost(carried.lost)
  if (carried.mark) return decodeMark(carried.mark)
  return undefined
}

function decodeView(view: ViewId, height: number | null): LogRecord | undefined {
  if (!isCount(height ?? 0)) return undefined
  return { kind: 'view', view, ...(height ? { height } : {}) }
}

function decodeAccept(carried: wire.WalAccept.$Properties): LogRecord | undefined {
  const prepared = preparedFromWire(carried.prepared)
  const header = toDigest(carried.header ?? new Uint8Array())
  const previous = toDigest(carried.previous ?? new Uint8Array())
  if (prepared === undefined || header === undefined) return undefined
  const below = previous === undefined ? {} : { previous }
  return { kind: 'accept', prepared, value: carried.value ?? new Uint8Array(), header, ...below }
}

function decodeLost(carried: wire.WalLost.$Properties): LogRecord | undefined {
  if (carried.bounded !== true) return { kind: 'lost' }
  const { view = 0, height = 0, regency = 0 } = carried as { view?: number; height?: number; regency?: number }
  return isCount(height) && isCount(regency) ? { kind: 'lost', bounds: { view, height, regency } } : undefined
}

function decodeMark(carried: wire.WalMark.$Properties): LogRecord | undefined {
  const { regency = 0, proposed = 0, height = 0 } = carried as { regency?: number; proposed?: number; height?: number }
  const writes = (carried.writes ?? []).map(({ height, digest }) => ({
    height: (height as number | null) ?? 0,
    digest: toDigest(digest ?? new Uint8Array()) ?? '',
  }))
  if (writes.some(({ digest }) => digest === '') || ![regency, proposed, height].every(isCount)) return undefined
  const tip = height === 0 ? {} : { height }
  return { kind: 'mark', regency, writes, proposed, synced: carried.synced ?? false, ...tip }
}
