import { Limit } from '../../engine/argument-types.ts'
import { defineQuery, type StateView } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { findingOf } from '../dispensers/inspect.ts'
import {
  analyses,
  type DispenserFinding,
  type DispenserRecord,
  dispensers,
  FINDINGS_SIZE,
  findingGroups,
  regions,
} from '../records.ts'
import { headOf } from '../refuels/reading.ts'
import { emptyFinding } from './analyse.ts'

/**
 * Returns a dispenser's latest finding, or an empty one if it has not been analysed yet, or has been inspected since
 * the last analysis.
 */
function currentFinding(state: StateView, dispenser: DispenserRecord, epoch: number): DispenserFinding {
  const found = findingOf(findingGroups.get(state, [dispenser.region, dispenser.number]), dispenser)
  return found?.epoch === epoch ? found : emptyFinding(dispenser.dispenser, epoch)
}

/** Sorts suspects first, then by probability of conformity, e-value, shortage and id. */
function byUrgency(a: DispenserFinding, b: DispenserFinding): number {
  return (
    Number(b.verdict === 'suspect') - Number(a.verdict === 'suspect') ||
    a.conformingPpm - b.conformingPpm ||
    b.eValueMilli - a.eValueMilli ||
    (a.errorPpm ?? 0) - (b.errorPpm ?? 0) ||
    (a.dispenser < b.dispenser ? -1 : 1)
  )
}

export const verdict = defineQuery({
  summary: 'The verdict on a dispenser with its evidence, its last inspection, and the analysis.',
  args: object({ dispenser: Id }),
  refusals: ['fuel/unknown-dispenser', 'fuel/not-analysed'],
  handler(ctx, { dispenser: id }) {
    const dispenser = dispensers.need(ctx, id, 'fuel/unknown-dispenser')
    const analysis = analyses.need(ctx, dispenser.region, 'fuel/not-analysed')
    const { epoch } = headOf(ctx.state, id)
    const { station, region, status, inspection } = dispenser
    return { station, region, status, ...currentFinding(ctx.state, dispenser, epoch), inspection, analysis }
  },
})

export const ranking = defineQuery({
  summary: "A region's dispensers by inspection priority, least likely to conform first.",
  args: object({ region: Id, limit: Type.Optional(Limit) }),
  refusals: ['fuel/unknown-region', 'fuel/not-analysed'],
  handler(ctx, { region: id, limit = 20 }) {
    const region = regions.need(ctx, id, 'fuel/unknown-region')
    const analysis = analyses.need(ctx, id, 'fuel/not-analysed')
    const findings: DispenserFinding[] = []
    for (let from = 0; from < region.dispensers; from += FINDINGS_SIZE) {
      for (const finding of findingGroups.get(ctx.state, [id, from])?.findings ?? []) {
        if (finding !== null && headOf(ctx.state, finding.dispenser).epoch === finding.epoch) findings.push(finding)
      }
    }
    findings.sort(byUrgency)
    return {
      analysis,
      dispensers: findings.slice(0, limit).map((finding, i) => ({
        rank: i + 1,
        dispenser: finding.dispenser,
        verdict: finding.verdict,
        errorPpm: finding.errorPpm,
        deviationPpm: finding.deviationPpm,
        conformingPpm: finding.conformingPpm,
        eValueMilli: finding.eValueMilli,
        readings: finding.readings,
        vehicles: finding.vehicles,
        organizations: finding.organizations,
      })),
    }
  },
})
