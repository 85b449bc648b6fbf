import type { FuelReport } from '../../../apps/fuel/index.ts'
import {
  dispenserReport,
  type FuelEvidence,
  fuelEvidenceOf,
  fuelPage,
  groupReport,
  noEvidenceReport,
  stationReport,
} from '../../../apps/fuel/index.ts'
import { approvalText } from '../../../apps/meters/index.ts'
import { approvalNotice } from '../../../apps/records/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { timeText } from '../../../base/time-text.ts'
import { instrumentStateKey, readStateFile } from '../../../entries/client.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import { writeNewFile } from '../../../platform/new-file.ts'
import type { Check } from '../../check.ts'
import { printResult, say, usage } from '../../output.ts'
import { escaped, indent } from '../../table.ts'
import { fuelText } from '../../text/fuel-text.ts'
import { valueText } from '../../text/value-text.ts'
import { standingText } from '../meter/instrument-text.ts'
import type { VerifyOptions } from './options.ts'

/**
 * Verifies a state proof, and prints its value or the fuel verdict in it. @throws EtalonError if the proof is invalid
 */
export function printState(check: Check, text: string, { json, page }: VerifyOptions): void {
  const state = readStateFile(check.light, nativeSuite.sha256, text)
  const { key, value, height, provenAtMs } = state
  const present = value !== undefined
  const fuel = fuelEvidenceOf(nativeSuite.sha256, state, text)
  if (fuel === undefined && page !== undefined) {
    throw usage(
      `--page does not apply to a proof of ${key}`,
      'Omit it, or pass a file written by `etalon fuel verdict --out`.',
    )
  }
  const record = key.startsWith(instrumentStateKey('')) ? (value as InstrumentRecord | undefined) : undefined
  const notice = approvalNotice(record)
  const legalStatus = record && legalStatusOf(record, provenAtMs)
  const result = {
    valid: true,
    key,
    present,
    ...(present ? { value } : {}),
    height,
    provenAtMs,
    fuel,
    legalStatus,
    ...notice,
    ...check.finish(),
  }
  if (fuel === undefined) {
    const title = `valid\n  ${escaped(key)} ${present ? 'had this value' : 'was absent'} at height ${height}`
    const status =
      legalStatus &&
      `legal status at ${timeText(legalStatus.timeMs)}, the time of that block: ${standingText(legalStatus)}`
    const details = [present && valueText(value), status].flatMap((it) => (it ? indent(it) : []))
    printResult(json, result, [title, ...details].join('\n'))
    if (notice.typeApproval !== undefined) say(`type approval ${approvalText(notice.typeApproval)}`)
    return
  }
  const own = reportOf(fuel)
  const asOf = `${timeText(fuel.timeMs)}, the time of block ${height}; later events are not covered`
  const report: FuelReport = { ...own, summary: [...own.summary, ['as of', asOf]] }
  if (page !== undefined) {
    writeNewFile(page, fuelPage(report, check.light))
    say(`page written to ${page}`)
  }
  printResult(json, result, `valid\n${fuelText(report)}`)
}

const legalStatusOf = (record: InstrumentRecord, timeMs: number) => ({ timeMs, ...legalStatusAt(record, timeMs) })

function reportOf(fuel: FuelEvidence): FuelReport {
  if (fuel.kind === 'station') {
    return fuel.judged === null ? noEvidenceReport(fuel.station) : stationReport(fuel.judged, fuel.timeMs)
  }
  const { region, findings } = fuel
  const asked = findings.find(({ dispenser }) => dispenser === fuel.dispenser)
  return asked === undefined ? groupReport(region, findings) : dispenserReport(region, asked, findings)
}
