import { type Pump, type PumpPlan, planPumps } from '../../../apps/meters/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { refusalText } from '../../../base/time-text.ts'
import type { Fact } from '../../../metrology/rules/pki/condition.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { type Findings, idsRow } from './shown-tally.ts'
import type { Session } from './submit-list.ts'

/** Records the inspections of dispensers in `fuel` too, for their pumps. */

export interface PumpResult extends Pump {
  readonly outcome: 'failed' | 'passed' | 'already' | 'waiting' | 'superseded' | 'unsupported' | 'unrecorded'
  /** Why a pump is `waiting`, `unsupported` or `unrecorded`. */
  readonly reason?: string
}

export const nameOf = ({ station, pump }: Pump): string => `pump ${pump} of ${station}`

async function obstacleOf({ client, submitter }: Session): Promise<string | undefined> {
  if (!submitter.roles.some((it) => it === 'nmi' || it === 'surveillance'))
    return 'only market surveillance or an NMI can record that, with `etalon fuel inspect`'
  return (await runsVersion(client, 'fuel', '1.3.0')) ? undefined : 'that needs fuel 1.3.0'
}

/**
 * @param recordsOf returns instruments' records with the changes of this run
 * @param withdrawn an entry whose inspection of the pumps was withdrawn
 */
export async function recordPumps(
  pumps: readonly Pump[],
  session: Session,
  recordsOf: (ids: readonly string[]) => Promise<readonly (InstrumentRecord | null)[]>,
  isDry = false,
  withdrawn?: Fact,
): Promise<readonly PumpResult[]> {
  let obstacle: Promise<string | undefined> | undefined
  const record = async (plan: PumpPlan): Promise<PumpResult> => {
    const { station, pump } = plan
    if ('waitsFor' in plan) return { station, pump, outcome: 'waiting', reason: plan.waitsFor.join(', ') }
    if ('skipped' in plan) return { station, pump, outcome: plan.skipped }
    obstacle ??= obstacleOf(session)
    const reason = await obstacle
    if (reason !== undefined) return { station, pump, outcome: 'unsupported', reason }
    const receipt = isDry ? undefined : await session.submitting.client.submit('fuel', 'inspectStation', plan)
    if (receipt?.status === 'refused')
      return { station, pump, outcome: 'unrecorded', reason: `${receipt.code}: ${refusalText(receipt.detail)}` }
    return { station, pump, outcome: plan.passed ? 'passed' : 'failed' }
  }
  const results: PumpResult[] = []
  try {
    for await (const plans of planPumps(pumps, session.registry, recordsOf, withdrawn)) {
      const outcomes = await Promise.allSettled(plans.map(record))
      results.push(...outcomes.flatMap((it) => (it.status === 'fulfilled' ? it.value : [])))
      for (const it of outcomes) if (it.status === 'rejected') throw it.reason
    }
  } catch (error) {
    // The instruments' inspections are recorded by now, so their result must still be shown.
    if (!(error instanceof EtalonError)) throw error
    const settled = new Set(results.map(nameOf))
    for (const it of pumps)
      if (!settled.has(nameOf(it))) results.push({ ...it, outcome: 'unrecorded', reason: error.message })
  }
  return results
}

export const AGAIN = 'run the command again to complete it'

export function pumpText({ outcome, reason, ...pump }: PumpResult): string {
  const texts: Readonly<Record<PumpResult['outcome'], string>> = {
    failed: 'is recorded as failed',
    passed: 'is recorded as passed, because all its instruments have passed',
    already: 'already has this result',
    waiting: `has not passed yet; it waits for ${reason}`,
    superseded: 'keeps its record, because of a later inspection or a new owner',
    unsupported: `is not recorded, because ${reason}`,
    unrecorded: `may NOT be recorded (${reason}); ${AGAIN}`,
  }
  return `${nameOf(pump)} ${texts[outcome]}`
}

export function pumpFindings(pumps: readonly PumpResult[]): Findings {
  const row = (outcome: PumpResult['outcome'], label: string, more: (reason?: string) => string = () => '') => {
    const some = pumps.filter((it) => it.outcome === outcome)
    return idsRow(label, some.map(nameOf), more(some[0]?.reason))
  }
  return {
    json: { pumps },
    rows: [
      ...row('failed', 'pumps failed'),
      ...row('passed', 'pumps passed'),
      ...row('waiting', 'pumps waiting', () => ', until all their instruments have passed'),
      ...row('unsupported', 'pumps skipped', (reason) => `, because ${reason}`),
      ...row('unrecorded', 'pumps not recorded', (reason) => `: ${reason}; ${AGAIN}`),
    ],
    isIncomplete: pumps.some(({ outcome }) => outcome === 'unrecorded'),
  }
}
