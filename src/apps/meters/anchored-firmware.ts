import { EtalonError } from '../../base/errors.ts'
import { CoreClient, type VerifiedReceipt } from '../../client/index.ts'
import {
  changesInSignedOrder,
  FIRMWARE_FORMATS,
  type FirmwareChange,
  type FirmwareRecord,
} from '../../metrology/formats/firmware.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import type { RecordFormat } from '../../metrology/rules/pki/signed-record.ts'
import type { JudgedRecord } from '../records/index.ts'
import { readCorrectedRecord, recordChain } from '../records/index.ts'

/** Compares the firmware versions in anchored records. Only a transaction's content has them, not its receipt. */

/** The first round is small, because it also finds out whether the caller may read any content. */
const FIRST_READS = 16
const READS_AT_ONCE = 100

export interface AnchoredFirmware {
  /** Oldest first, each with the transaction of the first record that has the new version. */
  readonly changes: readonly (FirmwareChange & { readonly transaction: string })[]
  /** Number of records whose content could not be read. */
  readonly notCompared: number
}

type Anchored = FirmwareRecord & { readonly transaction: string }

/** @param records records of the instrument, newest first */
export async function anchoredFirmware(
  client: CoreClient,
  instrument: string,
  records: readonly JudgedRecord[],
): Promise<AnchoredFirmware> {
  const wanted = records.filter(({ data }) => FIRMWARE_FORMATS.includes(String(data.format)))
  if (wanted.length < 2) return { changes: [], notCompared: 0 }
  // Every replica would refuse an anonymous reader, one after the other.
  const { identity, token } = CoreClient.partsOf(client).options
  if (identity === undefined && token === undefined) return { changes: [], notCompared: wanted.length }
  const read: Anchored[] = []
  for (let start = 0, end = FIRST_READS; start < wanted.length; start = end, end += READS_AT_ONCE) {
    const part = wanted.slice(start, end).map(({ receipt }) => readAnchored(client, instrument, receipt.transaction))
    read.push(...(await Promise.all(part)).filter((it) => it !== undefined))
    // The newest records are the last to be pruned. If none of them can be read, the older ones cannot be either.
    if (read.length === 0) break
  }
  return { changes: changesOf(read.toReversed()), notCompared: wanted.length - read.length }
}

/** A record that the caller has just anchored. */
export interface SentRecord {
  readonly record: FirmwareRecord['record']
  readonly receipt: VerifiedReceipt
}

/** Compares new records with each other, and with the one before them, if the caller may read that. */
export async function newFirmware(
  client: CoreClient,
  instrument: string,
  sent: readonly SentRecord[],
): Promise<AnchoredFirmware> {
  const own = sent.flatMap(({ record, receipt }) => parsed(instrument, record, receipt.transaction) ?? [])
  const [place] = sent[0]?.receipt.events.flatMap((it) => placeIn(instrument, it) ?? []) ?? []
  const before = own.length > 0 && place?.previous ? await readAnchored(client, instrument, place.previous) : undefined
  return { changes: changesOf(before === undefined ? own : [before, ...own]), notCompared: 0 }
}

const placeIn = (instrument: string, { name, data }: VerifiedReceipt['events'][number]) =>
  recordChain(instrument).place(name, data as Readonly<Record<string, unknown>>)

/** @param records oldest first */
const changesOf = (records: readonly Anchored[]): AnchoredFirmware['changes'] =>
  changesInSignedOrder(records).map(([{ transaction }, change]) => ({ ...change, transaction }))

function parsed(
  instrument: string,
  { format, message }: SentRecord['record'],
  transaction: string,
): Anchored | undefined {
  if (!FIRMWARE_FORMATS.includes(format)) return undefined
  // Any curve will do, because the contract has already verified the signature.
  const signed = readCorrectedRecord('p256', { format: format as RecordFormat, message, instrument })
  return isProblem(signed) ? undefined : { record: { format, message }, signed, transaction }
}

async function readAnchored(
  client: CoreClient,
  instrument: string,
  transaction: string,
): Promise<Anchored | undefined> {
  try {
    const { args } = await client.content(transaction)
    const { format, message } = (args ?? {}) as { readonly format: string; readonly message?: unknown }
    return typeof message === 'string' ? parsed(instrument, { format, message }, transaction) : undefined
  } catch (error) {
    // The content may be pruned, or closed to this reader. The records are listed or anchored anyway.
    if (error instanceof EtalonError) return undefined
    throw error
  }
}
