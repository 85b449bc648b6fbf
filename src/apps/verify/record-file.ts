import { EtalonError } from '../../base/errors.js'
import { parseBilled } from '../../client/series/bill.js'
import { isTooLarge, readContainer } from '../../metrology/formats/containers/container.js'
import { recordFileText } from '../../metrology/formats/containers/file-text.js'
import { isProblem } from '../../metrology/formats/frozen/problem.js'
import {
  type ChargeDetailVerdict,
  compareChargeDetails,
  compareRecords,
  type RecordsBill,
} from './bill/records-bill.js'
import { checkAll, formatOf, type GivenKey, type OfflineVerdict, withQuality } from './records.js'

/** The verdict on a file with one signed record, or a container of them. */
export interface RecordsVerdict {
  /** There is a record, and every signature is good. Findings on quality and the bill do not count. */
  readonly valid: boolean
  readonly records: readonly OfflineVerdict[]
  /** Present with the option `billed`. */
  readonly bill?: RecordsBill
  /** Present if the file has charge detail records of OCPI. Each is compared with its signed values. */
  readonly chargeDetails?: readonly ChargeDetailVerdict[]
}

/** Returns why a file is not one of signed records. @throws EtalonError `receipt/not-a-receipt` beyond a limit */
export function recordsProblem(bytes: Uint8Array, name: string): string | undefined {
  const text = recordFileText(bytes)
  const contained = readContainer(text)
  if (contained !== undefined && !isProblem(contained)) return undefined
  if (formatOf(text) !== undefined) return undefined
  if (isTooLarge(contained)) {
    const remedy = 'Split the file, and keep the records of each transaction together.'
    throw new EtalonError('receipt/not-a-receipt', `${name} is too large: ${contained?.problem}`, { remedy })
  }
  return contained?.problem ?? 'no reader recognizes its content'
}

/**
 * Verifies the records of a file with the given key, or else with the keys that the file states.
 * @param billed amount to compare with their transactions, such as `30 kWh`
 */
export function verifyRecords(bytes: Uint8Array, given: GivenKey | undefined, billed?: string): RecordsVerdict {
  const text = recordFileText(bytes)
  const checked = checkAll(text, given)
  const records = withQuality(checked)
  const valid = records.length > 0 && records.every(({ cryptographic }) => cryptographic.verdict === 'good')
  const bill = billed === undefined ? {} : { bill: compareRecords(parseBilled(billed), checked) }
  const chargeDetails = compareChargeDetails(checked, text)
  return { valid, records, ...bill, ...(chargeDetails.length === 0 ? {} : { chargeDetails }) }
}
