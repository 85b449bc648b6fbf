import { nativeSuite } from '../../base/crypto/native.ts'
import { changesInSignedOrder, firmwareText } from '../../metrology/formats/firmware.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import type { GivenKeys } from '../records/index.ts'
import {
  type Checked,
  check,
  checkAll,
  fileKeysOf,
  isContainer,
  type OfflineVerdict,
  qualitiesOf,
} from '../records/index.ts'
import { type Undecided, unconfirmedKeys } from '../verdicts/index.ts'

/** The verdicts on signed records, with the findings on their quality. */

/** Verifies all records in a container. Returns `undefined` if the text is not a container. */
export const verifyContainer = (text: string, given: GivenKeys | undefined): readonly OfflineVerdict[] | undefined =>
  isContainer(text) ? withQuality(checkAll(nativeSuite, text, given)) : undefined

/** Verifies a record with the given key, or else with the key that the record states. */
export const verifyOffline = (record: BareRecord, given: GivenKeys | undefined): OfflineVerdict =>
  withQuality([check(nativeSuite, record, given)])[0] as OfflineVerdict

/** Records are valid if there is at least one, every signature is good, and no key comes only from the file. */
export function validityOf(
  records: readonly OfflineVerdict[],
  trustFileKey: boolean | undefined,
): { readonly valid: boolean; readonly undecided?: Undecided } {
  const areGood = records.length > 0 && records.every(({ cryptographic }) => cryptographic.verdict === 'good')
  const keys = areGood && trustFileKey !== true ? fileKeysOf(records) : []
  return keys.length === 0 ? { valid: areGood } : { valid: false, undecided: unconfirmedKeys('meter', keys) }
}

export function withQuality(checked: readonly Checked[]): readonly OfflineVerdict[] {
  const records = checked.flatMap(({ record }) => record ?? [])
  const qualities = qualitiesOf(records, Date.now())
  const firmware = firmwareNotes(records)
  return checked.map(({ verdict, record }) => {
    const { findings = [], notes = [] } = (record && qualities.get(record)) ?? {}
    const all = [...verdict.quality.notes, ...notes, ...((record && firmware.get(record)) ?? [])]
    return { ...verdict, quality: { ...verdict.quality, findings, notes: all } }
  })
}

type ParsedRecord = NonNullable<Checked['record']>

/** Returns notes for each record whose firmware differs from that in the previous record signed by the same key. */
function firmwareNotes(records: readonly ParsedRecord[]): ReadonlyMap<ParsedRecord, readonly string[]> {
  const notes = new Map<ParsedRecord, readonly string[]>()
  const good = records.filter(({ signer }) => signer !== undefined)
  for (const ofKey of Map.groupBy(good, ({ signer }) => signer).values()) {
    const compared = ofKey.map((parsed) => ({ record: parsed.bare, signed: parsed.signed, parsed }))
    for (const [{ parsed }, change] of changesInSignedOrder(compared))
      notes.set(parsed, [...(notes.get(parsed) ?? []), firmwareText(change)])
  }
  return notes
}
