import { readCorrected } from '../../metrology/formats/corrections.js'
import { anyRecordReader } from '../../metrology/rules/pki/any-record.js'
import type { RecordReader } from '../../metrology/rules/pki/signed-record.js'

/** Reads a record in any format. For verdicts that are computed outside contracts. */
export const readCorrectedRecord: RecordReader = anyRecordReader(readCorrected)
