import type { Action, AnyAction, ListMethod, Reader, Refusal, RunModules } from '../../../apps/meters/index.ts'
import {
  cellsReader,
  type Defaults,
  DryRun,
  historyRows,
  type ListFile,
  OptionUse,
  openList,
  REPORT_TITLES,
  Registry,
  Report,
  readerFor,
  requireFields,
  rowsToRun,
  rowsWithRecords,
  runList,
  survey,
} from '../../../apps/meters/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { inFile, quoted, titleList } from '../../../apps/tables/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { TIMER_MS_MAX } from '../../../base/units.ts'
import { Sender } from '../../../client/calls/sender.ts'
import { bulkDialersOf } from '../../../client/transport/failover.ts'
import { newestPki } from '../../../contracts/pki/index.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import type { SubmitOptions } from '../../command.ts'
import { CheckFailed, EXIT, printResult, readDuration, say, sayError, usage, WaitText } from '../../output.ts'
import { readerOf, submittingClient } from '../../submit/submit-call.ts'
import { listWarner } from './approval-warnings.ts'
import type { ListOptions } from './list-options.ts'
import { type Findings, grouped, ShownTally } from './shown-tally.ts'

/** Interval between progress lines in milliseconds, on a terminal and elsewhere. */
const PROGRESS_MS = { terminal: 200, plain: 10_000 } as const

/** A submitter's connection for one run. */
export type Session = Awaited<ReturnType<typeof openSession>>

/** @throws EtalonError `identity/not-authorized` or `cli/usage` unless the submitter may call the method */
export async function openSession(method: ListMethod, options: SubmitOptions, submitting = submittingClient(options)) {
  const { organization } = submitting.submitter.identity
  const stop = new AbortController()
  const client = readerOf(options, submitting.submitter)
  const height = await client.height()
  const registry = new Registry(client, height, stop.signal)
  const { roles, signed } = newestPki.methods[method]
  const submitter = { organization, roles: await registry.demandRole(organization, roles) }
  if (signed === true && submitting.submitter.token !== undefined) {
    throw usage(`${method} needs a member's signature`, 'Use --key FILE instead of the token.')
  }
  return { submitting, client, height, registry, submitter, stop }
}

/** Submits a list, and prints the result. @throws CheckFailed unless every row succeeds */
export async function submitList(
  path: string,
  action: Action,
  defaults: Defaults,
  options: ListOptions,
): Promise<void> {
  const submitting = submittingClient(options)
  refuseExisting(options.report)
  const list = await openList(path, action.fields, options.column, options).catch(inFile(path))
  const submission = submissionOf(list, action, defaults, options)
  await submitRows(await openSession(action.method, options, submitting), submission, options)
}

/** Checks that a list has what an action needs, and says how it is read. */
export function submissionOf(list: ListFile, action: AnyAction, defaults: Defaults, options: ListOptions): Submission {
  requireFields(list, action, defaults)
  const use = new OptionUse(defaults, options)
  const read = readerFor(action, cellsReader(list, defaults, options, use))
  sayColumns(list)
  return { list, action, read, use }
}

export interface Submission {
  readonly list: ListFile
  readonly action: AnyAction
  readonly read: Reader
  readonly use: OptionUse
  /** Runs after the last row, unless the run has stopped. Its findings are added to the result. */
  finish?(modules: RunModules): Promise<Findings>
}

/**
 * Sends a list's rows, and prints the result. The list is read first to find duplicates, and then to send the rows.
 * @throws CheckFailed unless every row succeeds. An error while the rows are being sent stops the run, and is printed
 * instead of thrown.
 */
export async function submitRows(
  { submitting, client, height, registry, submitter, stop }: Session,
  { list, action, read, use, finish }: Submission,
  options: ListOptions,
): Promise<void> {
  const { path } = list
  const timeoutMs = readDuration(options.timeout ?? '1m')
  const abandon = new AbortController()
  const isDry = options.dryRun === true
  const tally = new ShownTally(action.done, isDry)
  const hide = showing(() => `${grouped(tally.rows)} rows checked`)
  const duplicates = await survey(list, read, tally, action).catch(inFile(path)).finally(hide)
  for (const types of tally.spellings.similar)
    say(`${titleList(types)} count as different types, also for licences; if they are one, spell it the same`)
  const prepared = await action.prepare?.(rowsWithRecords(rowsToRun(list, read, duplicates), registry), submitter)
  const sender = isDry
    ? await DryRun.of(submitting.client, submitting.genesis, action.method, registry)
    : senderOf(submitting, action, stop.signal, abandon.signal)
  const sending = sender instanceof Sender ? sender : undefined
  const report = options.report === undefined ? undefined : new Report(options.report, list)
  let isFinishing = false
  const progress = (): number => tally.settled + (isFinishing ? registry.answers : 0)
  const unwatch = watch({ tally, stop, abandon, timeoutMs, progress, obstacle: () => sending?.obstacle })
  const modules: RunModules = {
    ...{ action: prepared ?? action, submitter, registry, sender, tally, stop },
    whyTooOld: versionCheck(client),
    beforeSend: listWarner(client, action.method, height),
    onRefused(rows) {
      for (const [{ line }, refusal] of rows) tally.list(line, refusal)
      report?.add(rows)
    },
  }
  const { history: rules } = action
  await runList(
    rules ? historyRows({ list, read, duplicates, rules }, tally.rows) : rowsToRun(list, read, duplicates),
    modules,
  )
  isFinishing = true
  const findings = stop.signal.aborted ? undefined : await finish?.(modules).catch((it) => void stop.abort(it))
  unwatch()
  sending?.close()

  // A row that is refused may not get as far as an option.
  if (!stop.signal.aborted && tally.complete > 0) tally.unusedOptions = use.unused
  const { json, text } = tally.result(path, report?.close(), stop.signal.reason, findings)
  printResult(options.json, json, text)
  if (stop.signal.aborted) sayError(stop.signal.reason)
  if (tally.unknown > 0) throw new CheckFailed(EXIT.unknown)
  const isUnfinished = finish !== undefined && (findings === undefined || findings.isIncomplete === true)
  if (tally.complete < tally.rows || isUnfinished) throw new CheckFailed()
}

/** Returns a check for the rows that need pki 2.5.0. It asks for the network's version once the first one does. */
function versionCheck(client: Session['client']): (args: object) => Promise<Refusal | undefined> {
  let isCurrent: Promise<boolean> | undefined
  return async (args) => {
    const text = Object.values(args)
      .flat()
      .find((it) => typeof it === 'string' && it.includes('"'))
    if (text === undefined) return undefined
    isCurrent ??= runsVersion(client, 'pki', '2.5.0')
    if (await isCurrent) return undefined
    const reason = `the quotation marks in ${text} need pki 2.5.0, but the network runs an older version; write ' or ″ instead`
    return { code: 'runtime/invalid-arguments', reason }
  }
}

/** Prints which columns are used and which are ignored, because most of a registration cannot be corrected later. */
function sayColumns({ columns, titles, origin }: ListFile): void {
  const used = [...columns].map(([field, i]) =>
    titles[i] === field ? field : `${quoted(titles[i] ?? '')} as ${field}`,
  )
  const indexes = new Set(columns.values())
  const ignored = titles.filter((title, i) => !indexes.has(i) && title !== '' && !REPORT_TITLES.includes(title))
  say(`columns: ${used.join(', ')}${ignored.length === 0 ? '' : `; ignored: ${titleList(ignored)}`}`)
  const past = origin.past.filter((i) => !indexes.has(i)).map((i) => titles[i] ?? '')
  if (past.length > 0) say(`etalon saved this list, so these columns describe the past: ${titleList(past)}`)
}

function senderOf(
  { client, submitter, urls }: ReturnType<typeof submittingClient>,
  { method }: AnyAction,
  stopping: AbortSignal,
  abandoned: AbortSignal,
): Sender {
  const replicas = bulkDialersOf({ urls, suite: nativeSuite, ...submitter }, client.light)
  return new Sender({
    encode: (args) => client.encode('pki', method, args),
    replicas,
    confirm: (transaction) => client.submitEncoded(transaction),
    stopping,
    abandoned,
  })
}

/** Periodically displays a status line, until the returned function is called. */
function showing(text: (isTerminal: boolean) => string): () => void {
  const wait = new WaitText()
  const isTerminal = process.stderr.isTTY === true
  const timer = setInterval(() => wait.show(text(isTerminal)), PROGRESS_MS[isTerminal ? 'terminal' : 'plain'])
  return () => {
    clearInterval(timer)
    wait.end()
  }
}

interface Watched {
  readonly tally: ShownTally
  readonly stop: AbortController
  readonly abandon: AbortController
  readonly timeoutMs: number
  /** Returns a number that grows as long as the network answers. */
  progress(): number
  obstacle(): string | undefined
}

/** Shows progress, and stops the run on a signal or if it stalls. Returns a function that stops watching. */
function watch({ tally, stop, abandon, timeoutMs, progress, obstacle }: Watched): () => void {
  const startMs = performance.now()
  const hide = showing((isTerminal) => {
    const line = tally.progress(performance.now() - startMs, isTerminal)
    return stop.signal.aborted
      ? `stopping at ${tally.settled} rows; press Ctrl-C again to stop waiting for pending rows`
      : line
  })
  // Count timer ticks instead of elapsed time, so that a paused process is not mistaken for a stalled network.
  const checks = Math.max(10, Math.ceil(timeoutMs / TIMER_MS_MAX))
  let [settled, idle] = [0, 0]
  const timer = setInterval(() => {
    idle = progress() === settled ? idle + 1 : 0
    settled = progress()
    if (idle < checks) return
    const cause = obstacle() === undefined ? '' : `; last error: ${obstacle()}`
    stop.abort(new EtalonError('list/stopped', `the network answered no row for ${timeoutMs / 1_000} s${cause}`))
    abandon.abort()
  }, timeoutMs / checks)
  const onSignal = (signal: string): void => {
    if (stop.signal.aborted) abandon.abort()
    stop.abort(new EtalonError('list/stopped', `interrupted by ${signal}`))
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  return () => {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
    clearInterval(timer)
    hide()
  }
}
