import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import { parseBilled } from '../../client/series/bill.js'
import type { BillLine } from '../../client/series/sources.js'
import { checkSession } from '../../client/series/verdict.js'
import type { ChargeDetail } from '../../metrology/formats/containers/charge-detail.js'
import { isTooLarge, readContainer } from '../../metrology/formats/containers/container.js'
import { recordFileText } from '../../metrology/formats/containers/file-text.js'
import { isProblem } from '../../metrology/formats/frozen/problem.js'
import { type ChargeDetailVerdict, compareChargeDetails } from './bill/charge-details.js'
import { billOf, energiesIn, type RecordsBill } from './bill/records-bill.js'
import { withQuality } from './records.js'
import { checkAll, formatOf, type GivenKey, type OfflineVerdict } from './signatures.js'

/** The verdict on a file that holds one signed record or a container of records. */
export interface RecordsVerdict {
  /**
   * Whether there is at least one record and every signature is good. Quality findings and the bill do not affect it.
   */
  readonly valid: boolean
  readonly records: readonly OfflineVerdict[]
  /** Present if the `billed` option was given. */
  readonly bill?: RecordsBill
  /** Present if the file contains OCPI or OICP charge detail records. Each is compared with its signed values. */
  readonly chargeDetails?: readonly ChargeDetailVerdict[]
}

/**
 * Returns why a file does not hold signed records, or `undefined` if it does.
 * @throws EtalonError `receipt/not-a-receipt` if the file exceeds a limit
 */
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
 * Verifies the records in a file with the given key, or else with the keys that the file states.
 * @param line a bill line. Its `billed` amount, such as `30 kWh`, is compared with the charges that it selects.
 */
export function verifyRecords(
  bytes: Uint8Array,
  given: GivenKey | undefined,
  line: BillLine & { readonly billed?: string | undefined } = {},
): RecordsVerdict {
  checkSession(line.session)
  const text = recordFileText(bytes)
  const details = new Set<ChargeDetail>()
  const checked = checkAll(nativeSuite, text, given, details)
  const records = withQuality(checked)
  const valid = records.length > 0 && records.every(({ cryptographic }) => cryptographic.verdict === 'good')
  const billed = line.billed === undefined ? undefined : parseBilled(line.billed)
  const bill = billed === undefined ? {} : { bill: billOf(billed, energiesIn(checked, line, billed)) }
  const chargeDetails = compareChargeDetails(details, checked)
  return { valid, records, ...bill, ...(chargeDetails.length === 0 ? {} : { chargeDetails }) }
}
