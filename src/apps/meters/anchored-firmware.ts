import { EtalonError } from '../../base/errors.js'
import type { CoreClient } from '../../client/index.js'
import {
  changesInSignedOrder,
  FIRMWARE_FORMATS,
  type FirmwareChange,
  type FirmwareRecord,
} from '../../metrology/formats/firmware.js'
import { isProblem } from '../../metrology/formats/frozen/problem.js'
import type { RecordFormat } from '../../metrology/rules/pki/signed-record.js'
import type { JudgedRecord } from '../records/index.js'
import { readCorrectedRecord } from '../records/index.js'

/** Compares the firmware versions in anchored records. Only a transaction's content has them, not its receipt. */

const READS_AT_ONCE = 16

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
  const read: Anchored[] = []
  for (let start = 0; start < wanted.length; start += READS_AT_ONCE) {
    const part = wanted.slice(start, start + READS_AT_ONCE).map((it) => readAnchored(client, instrument, it))
    read.push(...(await Promise.all(part)).filter((it) => it !== undefined))
    // The newest records are the last to be pruned. If none of them can be read, the older ones cannot be either.
    if (read.length === 0) break
  }
  const changes = changesInSignedOrder(read.toReversed()).map(([{ transaction }, change]) => ({
    ...change,
    transaction,
  }))
  return { changes, notCompared: wanted.length - read.length }
}

async function readAnchored(
  client: CoreClient,
  instrument: string,
  { data, receipt: { transaction } }: JudgedRecord,
): Promise<Anchored | undefined> {
  try {
    const { message } = (await client.content(transaction)).args as { readonly message?: unknown }
    if (typeof message !== 'string') return undefined
    const record = { format: data.format as RecordFormat, message }
    // Any curve will do, because the contract has already verified the signature.
    const signed = readCorrectedRecord('p256', { ...record, instrument })
    return isProblem(signed) ? undefined : { record, signed, transaction }
  } catch (error) {
    // The content may be pruned, or closed to this reader. The records are listed anyway.
    if (error instanceof EtalonError) return undefined
    throw error
  }
}
