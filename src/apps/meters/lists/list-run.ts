import { EtalonError } from '../../../base/errors.ts'
import { refusalText, timeText } from '../../../base/time-text.ts'
import { type Delivery, IN_FLIGHT_MAX, type Sender } from '../../../client/calls/sender.ts'
import { PAGE_MAX } from '../../../contracts/engine/argument-types.ts'
import { remedyOf } from '../../../contracts/remedies.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { Row } from '../../tables/index.ts'
import {
  type AnyAction,
  type AnyRequest,
  type Located,
  type Refusal,
  type Skipped,
  type Submitter,
  subjectOf,
} from './action.ts'
import { DryRun } from './dry-run.ts'
import type { Registry } from './registry.ts'
import { whyOtherInstrument } from './serials.ts'
import { type Outcome, type Tally, UNKNOWN } from './tally.ts'

/**
 * Compares a list's rows with the network's state, and submits those that are not applied yet. It needs no local
 * progress file.
 */

/** Number of rows that are looked up together. Their instruments usually fit in one response. */
const GROUP_ROWS = 64
/**
 * A history has several rows per subject, so its group grows until it has this many subjects, each of which may take
 * two ids in the lookup, or else this many rows.
 */
const HISTORY_GROUP = { subjects: PAGE_MAX / 2, rows: 256 } as const
/** Maximum number of rows in progress: enough to fill the sender's window while the next ones are looked up. */
const ROWS_IN_PROGRESS_MAX = 1.5 * IN_FLIGHT_MAX

/** Refusals that concern the submitter, so every further row would get them too. */
const OF_SUBMITTER =
  /^(?:identity\/|api\/unauthorized$|runtime\/(?:signature-required|unknown-method)$|transaction\/(?:bad-signature|over-cost))/
/**
 * Refusals that can mean that a row was applied after its lookup, either by another run or by a transaction whose
 * response was lost.
 */
const OVERTAKEN = /^pki\/(?:already-|not-suspended$|suspension-reserved$|wrong-state$)/

/** Explanations to prepend to the refusals whose message does not state the cause. */
const CAUSES: Readonly<Record<string, string>> = {
  'pki/bad-validity': 'valid-until has passed; ',
  'pki/invalid-since-in-future': 'the time is in the future; ',
}

export interface ReadRow {
  readonly row: Row
  readonly read: AnyRequest | Refusal | Skipped
}

export interface RunModules {
  readonly action: AnyAction
  readonly submitter: Submitter
  readonly registry: Registry
  readonly sender: Sender | DryRun
  readonly tally: Tally
  /** Aborted with the error that ends the run early. */
  readonly stop: AbortController
  /** Returns why the network's version of the contract cannot take these arguments. */
  whyTooOld?(args: object): Promise<Refusal | undefined>
  /** Receives the instrument's record before a row is sent, also in a dry run. */
  beforeSend?(record: InstrumentRecord | null): Promise<void>
  /** Receives the refused rows in the order of the list. */
  onRefused(rows: readonly (readonly [Row, Refusal])[]): void
}

/** Resolves when every row has its outcome, or the run has stopped and nothing is in flight. Never rejects. */
export async function runList(rows: AsyncIterable<ReadRow>, modules: RunModules): Promise<void> {
  const { stop, onRefused } = modules
  const groups: { readonly rows: number; readonly refused: Promise<readonly (readonly [Row, Refusal])[]> }[] = []
  const fail = (error: unknown): void => stop.abort(error)
  const finishOldest = () => groups.shift()?.refused.then(onRefused).catch(fail)
  let group: ReadRow[] = []
  let subjects = 0
  const start = (): void => {
    groups.push({ rows: group.length, refused: runGroup(group, modules) })
    group = []
    subjects = 0
  }
  try {
    for await (const row of rows) {
      if (stop.signal.aborted) break
      // A subject's rows stay in one group, which can then tell their joint result.
      if (!isSameSubject(row, group.at(-1))) {
        if (group.length >= GROUP_ROWS && (subjects >= HISTORY_GROUP.subjects || group.length >= HISTORY_GROUP.rows)) {
          start()
          while (groups.reduce((sum, { rows }) => sum + rows, 0) >= ROWS_IN_PROGRESS_MAX) await finishOldest()
        }
        subjects += 1
      }
      group.push(row)
    }
    start()
  } catch (error) {
    fail(error)
  }
  while (groups.length > 0) await finishOldest()
}

const isSameSubject = ({ read }: ReadRow, other: ReadRow | undefined): boolean =>
  other !== undefined && 'args' in read && 'args' in other.read && subjectOf(read) === subjectOf(other.read)

type AnyLocated = Located<object, AnyRequest['args']>

async function locate(requests: readonly AnyRequest[], { action, registry }: RunModules) {
  if (action.locate !== undefined) return await action.locate(requests)
  const records = await registry.records(requests.map(subjectOf))
  return requests.map((request, i): AnyLocated => ({ request, record: records[i] ?? null }))
}

async function runGroup(group: readonly ReadRow[], modules: RunModules): Promise<(readonly [Row, Refusal])[]> {
  const { action, submitter, tally, stop } = modules
  const requests = group.flatMap(({ read }) => ('args' in read ? [read] : []))
  const located = locate(requests, modules)
  const applied: AnyLocated[] = []
  const changed = new Set<string>()
  const settle = async ({ read }: ReadRow): Promise<Outcome> => {
    if (!('args' in read)) return read
    const found = (await located)[requests.indexOf(read)] as AnyLocated | Refusal
    if ('code' in found) return found
    const { request, record } = found
    const outcome = whyOtherInstrument(request, record) ?? (await runRow(request, record, modules))
    if (outcome !== 'done' && outcome !== 'already') return outcome
    if (record !== null && action.staysSuspended?.(request, record, submitter)) tally.stillSuspended += 1
    applied.push(found)
    if (outcome === 'already') return outcome
    changed.add(subjectOf(request))
    action.onDone?.(found)
    return outcome
  }
  const refused = await Promise.all(
    group.map(async (it) => {
      const outcome = await settle(it).catch((error: unknown) => {
        stop.abort(error)
        return 'unsent' as const
      })
      tally.count(outcome, it.row.line)
      return typeof outcome === 'string' || 'skipped' in outcome ? [] : [[it.row, outcome] as const]
    }),
  )
  await announce(applied, [...changed], modules).catch((error: unknown) => stop.abort(error))
  return refused.flat()
}

async function announce(rows: readonly AnyLocated[], changed: readonly string[], modules: RunModules): Promise<void> {
  if (modules.action.onApplied === undefined) return
  const records = new Map((await recordsNow(changed, modules)).map((it) => [it?.instrument, it]))
  modules.action.onApplied(rows.map((it) => ({ ...it, record: records.get(subjectOf(it.request)) ?? it.record })))
}

/** Returns the records with the changes of this run, also if it is a dry run. */
export async function recordsNow(
  ids: readonly string[],
  { registry, sender }: Pick<RunModules, 'registry' | 'sender'>,
): Promise<readonly (InstrumentRecord | null)[]> {
  const records = await registry.records(ids, registry.latestHeight)
  return sender instanceof DryRun ? ids.map((id, i) => sender.record(id) ?? records[i] ?? null) : records
}

/** Applies one request, unless the record shows that it is applied or cannot be. */
export async function runRow(
  request: AnyRequest,
  record: InstrumentRecord | null,
  modules: RunModules,
): Promise<Outcome> {
  const { action, submitter, registry, sender, stop } = modules
  const plan = action.plan(request, record, submitter)
  if (plan === 'already' || !('send' in plan)) return plan
  const tooOld = await modules.whyTooOld?.(plan.send)
  if (tooOld !== undefined) return tooOld
  // The approval of an instrument without keys is only text.
  const missing = action.method === 'enter' ? undefined : await registry.missing(plan.send)
  if (missing !== undefined) return missing
  // A rejection vouches for nothing.
  if (!('passed' in plan.send && plan.send.passed === false)) await modules.beforeSend?.(record)
  const delivery = await (sender instanceof DryRun
    ? sender.deliver(plan.send, subjectOf(request), record)
    : sender.deliver(plan.send, (it) => stopIfBarred(it, stop)))
  stopIfBarred(delivery, stop)
  if (delivery.kind === 'unsent') return 'unsent'
  if (delivery.kind === 'unknown') {
    const { id, validUntilMs } = delivery.transaction
    return {
      code: UNKNOWN,
      reason: `transaction ${id} may have been executed, or may be until ${timeText(validUntilMs)}`,
    }
  }
  const { code, detail } = delivery
  if (delivery.kind === 'final') registry.sawHeight(delivery.height)
  if (code === '') return 'done'
  if (OF_SUBMITTER.test(code)) return 'unsent'
  const refusal = { code, reason: `${CAUSES[code] ?? ''}${refusalText(detail)}` }
  if (delivery.kind !== 'final' || !OVERTAKEN.test(code)) return refusal
  const [now] = await registry.records([subjectOf(request)], delivery.height).catch(() => [])
  const again = now === undefined ? refusal : action.plan(request, now, submitter)
  if (again === 'already' || !('send' in again)) return again
  // A licence is not read again, and the contract compares all that its term grants.
  return code === 'pki/already-recorded' && action.method === 'license' ? 'already' : refusal
}

function stopIfBarred(delivery: Delivery, stop: AbortController): void {
  if (!('code' in delivery) || !OF_SUBMITTER.test(delivery.code)) return
  const { code, detail } = delivery
  stop.abort(EtalonError.reported(code, detail, remedyOf(code) ?? 'Check the key or the token of the submitter.'))
}
