import { inFile, quoted } from '../../../apps/common/table/records.js'
import { titleList } from '../../../apps/common/table/table.js'
import type { Action } from '../../../apps/meters/index.js'
import {
  cellsReader,
  type Defaults,
  DryRun,
  type ListFile,
  METHODS,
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
} from '../../../apps/meters/index.js'
import { nativeSuite } from '../../../base/crypto/native.js'
import { EtalonError } from '../../../base/errors.js'
import { TIMER_MS_MAX } from '../../../base/units.js'
import { Sender } from '../../../client/calls/sender.js'
import { dialersOf } from '../../../client/transport/failover.js'
import { refuseExisting } from '../../../node/files/new-file.js'
import { CheckFailed, EXIT, printResult, readDuration, say, sayError, usage, WaitText } from '../../output.js'
import { readerOf, submittingClient } from '../../submit/submit-call.js'
import { listWarner } from './approval-warnings.js'
import type { ListOptions } from './list-options.js'
import { grouped, ShownTally } from './shown-tally.js'

/** Interval between progress lines in milliseconds, on a terminal and elsewhere. */
const PROGRESS_MS = { terminal: 200, plain: 10_000 } as const

/**
 * Submits a list, and prints the result. The list is read twice: first to find duplicates, then to send the rows.
 * @throws CheckFailed unless every row succeeds. An error while the rows are being sent stops the run, and is printed
 * instead of thrown.
 */
export async function submitList(
  path: string,
  action: Action,
  defaults: Defaults,
  options: ListOptions,
): Promise<void> {
  const timeoutMs = readDuration(options.timeout ?? '1m')
  const submitting = submittingClient(options)
  const { organization } = submitting.submitter.identity
  refuseExisting(options.report)
  const list = await openList(path, action.fields, options.column, options).catch(inFile(path))
  requireFields(list, action, defaults)
  const read = readerFor(action, cellsReader(list, defaults, options))
  sayColumns(list)
  const [stop, abandon] = [new AbortController(), new AbortController()]
  const client = readerOf(options, submitting.submitter)
  const height = await client.height()
  const registry = new Registry(client, height, stop.signal)
  const { roles, signed } = METHODS[action.method]
  const submitter = { organization, roles: await registry.demandRole(organization, roles) }
  if (signed === true && submitting.submitter.token !== undefined) {
    throw usage(`${action.method} needs a member's signature`, 'Use --key FILE instead of the token.')
  }

  const isDry = options.dryRun === true
  const tally = new ShownTally(action.done, isDry)
  const hide = showing(() => `${grouped(tally.rows)} rows checked`)
  const duplicates = await survey(list, read, tally).catch(inFile(path)).finally(hide)
  const prepared = await action.prepare?.(rowsWithRecords(rowsToRun(list, read, duplicates), registry), submitter)
  const sender = isDry
    ? await DryRun.of(submitting.client, submitting.genesis, action.method, registry)
    : senderOf(submitting, action, stop.signal, abandon.signal)
  const sending = sender instanceof Sender ? sender : undefined
  const report = options.report === undefined ? undefined : new Report(options.report, list)
  const unwatch = watch({ tally, stop, abandon, timeoutMs, obstacle: () => sending?.obstacle })
  await runList(rowsToRun(list, read, duplicates), {
    ...{ action: prepared ?? action, submitter, registry, sender, tally, stop },
    beforeSend: listWarner(client, action.method, height),
    onRefused(rows) {
      for (const [{ line }, refusal] of rows) tally.list(line, refusal)
      report?.add(rows)
    },
  })
  unwatch()
  sending?.close()

  const { json, text } = tally.result(path, report?.close(), stop.signal.reason)
  printResult(options.json, json, text)
  if (stop.signal.aborted) sayError(stop.signal.reason)
  if (tally.unknown > 0) throw new CheckFailed(EXIT.unknown)
  if (tally.done + tally.already < tally.rows) throw new CheckFailed()
}

/** Prints which columns are used and which are ignored, because most of a registration cannot be corrected later. */
function sayColumns({ columns, titles }: ListFile): void {
  const used = [...columns].map(([field, i]) =>
    titles[i] === field ? field : `${quoted(titles[i] ?? '')} as ${field}`,
  )
  const indexes = new Set(columns.values())
  const ignored = titles.filter((title, i) => !indexes.has(i) && title !== '' && !REPORT_TITLES.includes(title))
  say(`columns: ${used.join(', ')}${ignored.length === 0 ? '' : `; ignored: ${titleList(ignored)}`}`)
}

function senderOf(
  { client, submitter, urls }: ReturnType<typeof submittingClient>,
  { method }: Action,
  stopping: AbortSignal,
  abandoned: AbortSignal,
): Sender {
  const replicas = dialersOf({ urls, suite: nativeSuite, ...submitter }, client.light)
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
  obstacle(): string | undefined
}

/** Shows progress, and stops the run on a signal or if it stalls. Returns a function that stops watching. */
function watch({ tally, stop, abandon, timeoutMs, obstacle }: Watched): () => void {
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
    idle = tally.settled === settled ? idle + 1 : 0
    settled = tally.settled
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
