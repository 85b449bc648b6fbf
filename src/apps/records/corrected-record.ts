import { readCorrected } from '../../metrology/formats/corrections.ts'
import { anyRecordReader } from '../../metrology/rules/pki/any-record.ts'
import type { RecordReader } from '../../metrology/rules/pki/signed-record.ts'

/**
 * Parses a record in any format, using the parsers that include later bug fixes. Do not use it in contracts, which must
 * keep their frozen parsers so that old blocks replay with the same results.
 */
export const readCorrectedRecord: RecordReader = anyRecordReader(readCorrected)
