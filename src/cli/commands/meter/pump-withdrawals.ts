import { type KeptInspection, type Pump, planWithdrawal, pumpsSince } from '../../../apps/meters/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { refusalText, timeText } from '../../../base/time-text.ts'
import type { StationInspection } from '../../../contracts/fuel/model.ts'
import type { Fact } from '../../../metrology/rules/pki/condition.ts'
import { isInspection } from '../../../metrology/rules/pki/inspections.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { AGAIN, nameOf, pumpText, recordPumps } from './pump-results.ts'
import type { Session } from './submit-list.ts'

/** Withdraws from `fuel` what a dispenser's withdrawn inspection recorded for its pump. */

export interface PumpWithdrawal {
  /** What this run changed in `fuel`, one sentence each. */
  readonly changes: string[]
  /** What stays in `fuel`. */
  readonly notes: string[]
  /** Whether a call failed, so that the command must be run again. */
  isIncomplete: boolean
}

const outcomeOf = ({ passed }: StationInspection): string => (passed ? 'passed' : 'failed')
const inspectionText = (it: StationInspection): string =>
  `${outcomeOf(it)}, ${timeText(it.at.timeMs)}, height ${it.at.height}`

function keptText(pump: Pump, { inspection, why }: KeptInspection, canWithdraw: boolean): string {
  const command = `etalon fuel inspect ${pump.station} --pump ${pump.pump}`
  const stays = `${nameOf(pump)} stays recorded as ${outcomeOf(inspection)}, and its earlier evidence stays set aside`
  const later = `${stays}, because of a later inspection (${inspectionText(inspection)})`
  const obstacle = canWithdraw
    ? 'that inspection is final, as are all from before fuel 1.4.0'
    : 'withdrawing it needs fuel 1.4.0'
  const texts: Readonly<Record<KeptInspection['why'], string>> = {
    final: `${stays}, because ${obstacle}; record the right result with \`${command}\``,
    foreign: `${stays}, until ${inspection.organization} runs \`${command} --withdraw ${inspection.at.height} --reason TEXT\``,
    covering: `${later}; the one from this entry stays too, because only a pump's newest can be withdrawn`,
    later,
  }
  return texts[why]
}

/** @param record the instrument's record, in which the entry at `position` is withdrawn */
export async function withdrawForPumps(
  record: InstrumentRecord,
  position: number,
  reason: string,
  session: Session,
): Promise<PumpWithdrawal> {
  const done: PumpWithdrawal = { changes: [], notes: [], isIncomplete: false }
  const entry = record.history[position]
  if (entry === undefined || !isInspection(entry)) return done
  const fact = { ...entry, position }
  for (const pump of pumpsSince(record, fact)) {
    try {
      await withdrawForPump(pump, { record, fact, reason }, session, done)
    } catch (error) {
      // The instrument's entry is withdrawn by now, so that result must still be shown.
      if (!(error instanceof EtalonError)) throw error
      done.notes.push(`${nameOf(pump)} may still have its inspection (${error.message}); ${AGAIN}`)
      done.isIncomplete = true
    }
  }
  return done
}

async function withdrawForPump(
  pump: Pump,
  { record, fact, reason }: { readonly record: InstrumentRecord; readonly fact: Fact; readonly reason: string },
  session: Session,
  done: PumpWithdrawal,
): Promise<void> {
  const { client, registry, submitter, submitting } = session
  const canWithdraw = await runsVersion(client, 'fuel', '1.4.0')
  const plan = await planWithdrawal(pump, record, fact, canWithdraw ? submitter.organization : undefined, registry)
  for (const inspection of plan.withdrawals) {
    const args = { ...pump, height: inspection.at.height, reason }
    const receipt = await submitting.client.submit('fuel', 'withdrawInspection', args)
    if (receipt.status === 'refused') {
      done.notes.push(
        `${nameOf(pump)} keeps its inspection (${receipt.code}: ${refusalText(receipt.detail)}); ${AGAIN}`,
      )
      done.isIncomplete = true
      return
    }
    registry.sawHeight(receipt.height)
    done.changes.push(
      `${nameOf(pump)} is judged as if its inspection (${inspectionText(inspection)}) had never been recorded`,
    )
  }
  if (plan.kept !== undefined) done.notes.push(keptText(pump, plan.kept, canWithdraw))
  if (plan.earliest === undefined) return
  // The withdrawn inspection may have stood for another instrument's as well, or have held back a pass.
  const recordsOf = (ids: readonly string[]) => registry.records(ids, registry.latestHeight)
  for (const result of await recordPumps([pump], session, recordsOf, false, plan.earliest)) {
    if (result.outcome === 'passed' || result.outcome === 'failed') done.changes.push(pumpText(result))
    if (result.outcome !== 'unrecorded') continue
    done.notes.push(pumpText(result))
    done.isIncomplete = true
  }
}
