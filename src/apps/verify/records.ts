import { nativeSuite } from '../../base/crypto/native.js'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.js'
import { qualitiesOf } from './compare-records.js'
import { type Checked, check, checkAll, type GivenKey, isContainer, type OfflineVerdict } from './signatures.js'

/** The verdicts on signed records, with the findings on their quality. */

/** Verifies all records in a container. Returns `undefined` if the text is not a container. */
export const verifyContainer = (text: string, given: GivenKey | undefined): readonly OfflineVerdict[] | undefined =>
  isContainer(text) ? withQuality(checkAll(nativeSuite, text, given)) : undefined

/** Verifies a record with the given key, or else with the key that the record states. */
export const verifyOffline = (record: BareRecord, given: GivenKey | undefined): OfflineVerdict =>
  withQuality([check(nativeSuite, record, given)])[0] as OfflineVerdict

export function withQuality(checked: readonly Checked[]): readonly OfflineVerdict[] {
  const records = checked.flatMap(({ record }) => record ?? [])
  const qualities = qualitiesOf(records, Date.now())
  return checked.map(({ verdict, record }) => {
    const { findings = [], notes = [] } = (record && qualities.get(record)) ?? {}
    return { ...verdict, quality: { ...verdict.quality, findings, notes: [...verdict.quality.notes, ...notes] } }
  })
}
