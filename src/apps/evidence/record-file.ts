import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { ChargeDetail } from '../../metrology/formats/containers/charge-detail.ts'
import { isTooLarge, readContainer } from '../../metrology/formats/containers/container.ts'
import { recordFileText } from '../../metrology/formats/containers/file-text.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import type { BillLine } from '../bills/index.ts'
import {
  billOf,
  type ChargeDetailVerdict,
  checkSession,
  compareChargeDetails,
  energiesIn,
  parseBilled,
  type RecordsBill,
  withUnconfirmedKey,
} from '../bills/index.ts'
import type { GivenKeys } from '../records/index.ts'
import { checkAll, fileKeysOf, formatOf, type OfflineVerdict } from '../records/index.ts'
import type { Undecided } from '../verdicts/index.ts'
import { validityOf, withQuality } from './records.ts'

/** The verdict on a file that holds one signed record or a container of records. */
export interface RecordsVerdict {
  /**
   * Whether there is at least one record, and every signature is good and made by a key from outside the file. Quality
   * findings and the bill do not affect it.
   */
  readonly valid: boolean
  /** Present if every signature is good, but a key comes only from the file. */
  readonly undecided?: Undecided
  /**
   * Whether the file is valid, and the bill and every charge detail record that is not cancelled match. With
   * `strict: false`, a charge detail record may also be undecided. `etalon verify` exits with 0 only if this is true.
   */
  readonly accepted: boolean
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

interface RecordsQuestion extends BillLine {
  /** An amount such as `30 kWh`. It is compared with the charges that the bill line selects. */
  readonly billed?: string | undefined
  readonly trustFileKey?: boolean | undefined
  readonly strict?: boolean | undefined
}

/** Verifies the records in a file with the given keys, or else with the keys that the file states. */
export function verifyRecords(
  bytes: Uint8Array,
  given: GivenKeys | undefined,
  { trustFileKey, strict = true, ...line }: RecordsQuestion = {},
): RecordsVerdict {
  checkSession(line.session)
  const text = recordFileText(bytes)
  const details = new Set<ChargeDetail>()
  const checked = checkAll(nativeSuite, text, given, details)
  const records = withQuality(checked)
  const validity = validityOf(records, trustFileKey)
  const unconfirmed = new Set(trustFileKey === true ? [] : fileKeysOf(records))
  const billed = line.billed === undefined ? undefined : parseBilled(line.billed)
  const compared = billed && billOf(billed, energiesIn(checked, line, billed))
  const bill = compared && unconfirmed.size > 0 ? withUnconfirmedKey(compared) : compared
  const chargeDetails = compareChargeDetails(details, checked, unconfirmed)
  const passes = ({ verdict, cancelled }: ChargeDetailVerdict): boolean =>
    cancelled === true || verdict === 'matches' || (verdict === 'undecided' && !strict)
  const accepted = validity.valid && (bill === undefined || bill.verdict === 'matches') && chargeDetails.every(passes)
  return { ...validity, accepted, records, ...(bill && { bill }), ...(chargeDetails.length > 0 && { chargeDetails }) }
}
