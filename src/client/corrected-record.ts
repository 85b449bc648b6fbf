import { readCorrected } from '../metrology/formats/corrections.js'
import { anyRecordReader } from '../metrology/rules/pki/any-record.js'
import type { RecordReader } from '../metrology/rules/pki/signed-record.js'

/** Reads a record in any format for a verdict that no contract gives. */
export const readCorrectedRecord: RecordReader = anyRecordReader(readCorrected)
