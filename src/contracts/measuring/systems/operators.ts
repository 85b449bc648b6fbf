import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { operatesSince } from '../../../metrology/rules/pki/legal-life.ts'
import type { StateView } from '../../engine/contract.ts'
import { instruments } from '../../pki/model.ts'
import type { SystemRecord } from './records.ts'

/** Compares a system's operator with the current and former operators of its instrument, as recorded in `pki`. */

/** Returns the system's instrument, or `undefined` if it has none. `pki` never deletes an instrument. */
export const instrumentOf = (pki: StateView, { instrument }: SystemRecord): InstrumentRecord | undefined =>
  instrument === undefined ? undefined : instruments.expect(pki, instrument)

/** Returns whether an organization operates the system or its instrument, or has ever operated the instrument. */
export function hasOperated(pki: StateView, system: SystemRecord, organization: string): boolean {
  const instrument = instrumentOf(pki, system)
  return organization === system.operator || (instrument !== undefined && operatesSince(instrument, organization, 0))
}

/**
 * Returns why a system may no longer record results, or `undefined` if it may. Transferring an instrument blocks the
 * systems that its former operator operates, and those that the former operator registered for others. To let the
 * operator of a blocked system record results again, the instrument's current operator can register a new system for
 * that organization.
 */
export function formerOperatorProblem(pki: StateView, system: SystemRecord): string | undefined {
  const instrument = instrumentOf(pki, system)
  if (instrument === undefined || [system.operator, system.organization].includes(instrument.operator)) return undefined
  const isFormer = (organization: string): boolean => operatesSince(instrument, organization, 0)
  // A system is not blocked merely because the manufacturer registered it. The manufacturer is the first operator by
  // default, but may register systems for its customers at any time.
  const isFormersDelegate = system.organization !== instrument.organization && isFormer(system.organization)
  if (!isFormer(system.operator) && !isFormersDelegate) return undefined
  return `${instrument.instrument} was transferred to ${instrument.operator}, which needs a system of its own`
}
