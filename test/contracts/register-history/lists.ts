import { writeFileSync } from 'node:fs'
import { expect } from 'vitest'
import {
  cellsReader,
  checkColumns,
  INSPECTION_FIELDS,
  inspecting,
  OptionUse,
  openList,
  readerFor,
} from '../../../src/apps/meters/index.ts'
import { day } from '../pki-register-chain.ts'
import { isSpotCheck, type Visit } from './model.ts'
import type { Office } from './office.ts'

/** Loads a list of inspections, some of which repeat or correct earlier ones. Each row must have the model's outcome. */

const HEADER = 'instrument,date,order,result,kind,last-valid-day,deadline,seal'
const dateOf = (timeMs?: number): string => (timeMs === undefined ? '' : new Date(timeMs).toISOString().slice(0, 10))

function rowOf(visit: Visit): string {
  const { order, result, kind, endMs, dueMs, seals } = visit
  const ends = [endMs, dueMs].map((it) => dateOf(it && it - 1))
  return [dateOf(day(visit.day)), order, result === 'passed' ? 'pass' : 'fail', kind, ...ends, seals].join()
}

function expectedOutcome(office: Office, visit: Visit): string {
  const isOwn = (it: Visit) => it.by === visit.by && it.result === visit.result
  // An entry without a kind says nothing against its row's.
  const isEqual = (it: Visit) =>
    isOwn(it) &&
    isSpotCheck(it) === isSpotCheck(visit) &&
    rowOf({ ...it, kind: it.kind ?? visit.kind }) === rowOf(visit)
  if (office.standing.some(isEqual)) return 'already'
  if (office.withdrawn.some(isEqual)) return 'skipped'
  const isSameTurn = (it: Visit) => isOwn(it) && it.day === visit.day && it.order === visit.order
  return office.standing.some(isSameTurn) ? 'list/conflict' : 'recorded'
}

/** @returns the outcomes of its rows */
export async function loadList(office: Office, path: string): Promise<string[]> {
  const { random, chain, instrument, isOld } = office
  // Long histories drop details, which the model does not know.
  if (isOld || office.record.history.length > 80) return []
  const isListed = (it: Visit) =>
    it.by === 'watch' && (it.result === 'rejected' || isSpotCheck(it) || (it.result === 'passed' && it.endMs))
  const known = [...office.standing, ...office.withdrawn].filter(isListed).filter(() => random.chance(0.5))
  const corrected = known.map((it) =>
    random.pick([it, { ...it, seals: ['S-0'] }, it.result === 'rejected' ? { ...it, dueMs: day(it.day + 30) } : it]),
  )
  const visits = [...corrected, ...[office.draw(), office.draw()].filter(isListed)].map((it) => ({ ...it, isOld }))
  if (visits.length === 0) return []
  writeFileSync(path, [HEADER, ...visits.map((it) => `${instrument},${rowOf(it)}`)].join('\n'))
  const list = await checkColumns(await openList(path, INSPECTION_FIELDS), INSPECTION_FIELDS, {})
  const action = inspecting(list, undefined, { organization: 'watch', hasKinds: true })
  const read = readerFor(action, cellsReader(list, {}, { zone: 'UTC' }, new OptionUse({}, {})))
  const requests = await Array.fromAsync(list.rows(), read)
  return visits.map((visit, i) => {
    expect(requests[i]).toHaveProperty('args')
    const plan = action.plan(requests[i], office.record, { organization: 'watch', roles: ['surveillance'] })
    const outcome = plan === 'already' ? plan : (plan.code ?? (plan.skipped ? 'skipped' : 'recorded'))
    expect(outcome, `the row ${rowOf(visit)}`).toBe(expectedOutcome(office, visit))
    if (outcome === 'recorded') office.note(visit, chain.must('inspect', { ...plan.send }).value.entry)
    return outcome
  })
}
