import { anyRecordReader } from '../domain/pki/any-record.js'
import type { RecordReader } from '../domain/pki/signed-record.js'
import { readCorrected } from '../formats/corrections.js'

/** Reads a record in any format for a verdict that no contract gives. */
export const readCorrectedRecord: RecordReader = anyRecordReader(readCorrected)
