import { readCorrected } from '../../metrology/formats/corrections.js'
import { anyRecordReader } from '../../metrology/rules/pki/any-record.js'
import type { RecordReader } from '../../metrology/rules/pki/signed-record.js'

/**
 * Parses a record in any format with the corrected parsers. Use it only outside contracts, which need the frozen ones.
 */
export const readCorrectedRecord: RecordReader = anyRecordReader(readCorrected)
