import type { LicenceRecord } from '../../../metrology/rules/pki/licences.ts'
import { table } from '../../engine/table.ts'

/** Repairers' licences, by the issuer's prefix and the repairer's mark. */
export const licences = table<LicenceRecord>('licences')
