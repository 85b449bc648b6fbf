import { toHex } from '../../base/bytes.ts'
import type { MeterRecord } from './frozen/records/record.ts'
import { fieldOf, ocmfMembers } from './user.ts'

/** Finds changes in the firmware versions that records sign. A change is a notice, and affects no verdict. */

/** A change in the firmware version that an instrument signs. It may be a lawful update. */
export interface FirmwareChange {
  /** The part of the instrument whose firmware changed. */
  readonly component: 'gateway' | 'meter' | 'controller' | 'adapter'
  readonly from: string
  readonly to: string
  /** Counter of the first record with the new version, or `null` if it has none. */
  readonly counter: number | null
  /** Time of that record, or `null` if it has no reliable time. */
  readonly timeMs: number | null
}

/** The formats that sign a firmware version or a software checksum. */
export const FIRMWARE_FORMATS: readonly string[] = ['ocmf', 'alfen', 'pcdf']

/** A record with a good signature. */
export interface FirmwareRecord {
  readonly record: { readonly format: string; readonly message: string }
  readonly signed: Pick<MeterRecord, 'seals' | 'stream' | 'counter'> & {
    readonly timeMs?: number | undefined
    readonly clock?: string | undefined
  }
}

const timeOf = ({ signed }: FirmwareRecord): number | null =>
  signed.clock === 'unknown' ? null : (signed.timeMs ?? null)

/** `device` tells components of the same kind apart, because one key may sign for several meters. */
type Firmware = readonly [component: FirmwareChange['component'], device: unknown, version: string | undefined]

function firmwareOf({ record: { format, message }, signed }: FirmwareRecord): readonly Firmware[] {
  if (format === 'ocmf') {
    // Cut off the signature section, which anyone can add members to.
    const member = ocmfMembers(message.slice(0, message.lastIndexOf('|') + 1))
    return [
      // Before OCMF 1.0, the gateway's version was named VV.
      ['gateway', member('GS'), member('GV') ?? member('VV')],
      ['meter', member('MS'), member('MF')],
      ['controller', [member('GS'), member('CI')], member('CF')],
    ]
  }
  const bytes = signed.seals[0]?.bytes
  if (format === 'alfen' && bytes !== undefined) {
    const version = `${fieldOf(bytes.subarray(10, 14)) ?? ''} checksum ${toHex(bytes.subarray(14, 16))}`
    return [['adapter', toHex(bytes.subarray(0, 10)), version.trim()]]
  }
  const checksum = format === 'pcdf' ? /\(CS:([^()]+)/.exec(message)?.[1] : undefined
  return [['meter', /\(HW:([^()]+)/.exec(message)?.[1], checksum && `checksum ${checksum}`]]
}

/**
 * Returns each change with the first record that shows it. A record that omits a version is skipped.
 * @param records the records of one instrument, oldest first
 */
export function firmwareChanges<T extends FirmwareRecord>(records: readonly T[]): (readonly [T, FirmwareChange])[] {
  const versions = new Map<string, string>()
  const changes: (readonly [T, FirmwareChange])[] = []
  for (const it of records) {
    if (!FIRMWARE_FORMATS.includes(it.record.format)) continue
    for (const [component, device, to] of firmwareOf(it)) {
      if (to === undefined) continue
      const id = JSON.stringify([component, device])
      const from = versions.get(id) ?? to
      if (from !== to)
        changes.push([it, { component, from, to, counter: it.signed.counter ?? null, timeMs: timeOf(it) }])
      versions.set(id, to)
    }
  }
  return changes
}

/**
 * Like `firmwareChanges`, for records in any order. They are sorted by their signed times. If some have no reliable
 * time, each counter sequence is compared on its own.
 */
export function changesInSignedOrder<T extends FirmwareRecord>(
  records: readonly T[],
): (readonly [T, FirmwareChange])[] {
  const byCounter = records.toSorted((a, b) => (a.signed.counter ?? 0) - (b.signed.counter ?? 0))
  if (records.every((it) => timeOf(it) !== null))
    return firmwareChanges(byCounter.sort((a, b) => (timeOf(a) ?? 0) - (timeOf(b) ?? 0)))
  return [...Map.groupBy(byCounter, ({ signed }) => signed.stream).values()].flatMap((it) => firmwareChanges(it))
}

/**
 * Maximum length of a firmware version in a notice.
 * @limit characters. Beyond the limit: The notice shows its start. Versions are compared whole.
 */
const VERSION_SHOWN_MAX = 64

/** Quotes a version for a notice. */
export const versionText = (version: string): string =>
  JSON.stringify(version.length > VERSION_SHOWN_MAX ? `${version.slice(0, VERSION_SHOWN_MAX)}…` : version)

/** Describes a change, as a sentence without a full stop. */
export const firmwareText = ({ component, from, to }: FirmwareChange): string =>
  `the signed firmware version of the ${component} changed from ${versionText(from)} to ${versionText(to)}`
