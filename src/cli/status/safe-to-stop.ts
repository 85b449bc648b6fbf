import { setTimeout } from 'node:timers/promises'
import {
  areHealthy,
  type Row,
  rowDocument,
  StopCheck,
  type StopVerdict,
  statusOf,
} from '../../apps/operations/index.ts'
import { shownAddress } from '../../client/transport/connections.ts'
import { failUnless, printResult, WaitText } from '../output.ts'

const POLL_MS = 500

/**
 * Runs `status --safe-to-stop`. An unsafe verdict is retried until `waitMs` has passed. A check that is still undecided
 * by then continues until it reaches a verdict.
 */
export async function checkSafeToStop(
  urls: readonly string[],
  waitMs: number,
  json: boolean | undefined,
): Promise<void> {
  const endMs = performance.now() + waitMs
  const check = new StopCheck()
  const waiting = new WaitText()
  for (;;) {
    const askedMs = performance.now()
    const rows = await Promise.all(urls.map(statusOf))
    const verdict = check.judge(rows, askedMs)
    if (verdict.outcome === 'safe' || (verdict.outcome === 'unsafe' && performance.now() >= endMs)) {
      waiting.end()
      return report(rows, verdict, json)
    }
    waiting.show(`waiting: ${verdict.reasons.join(' ')}`)
    await setTimeout(POLL_MS)
  }
}

function report(rows: readonly Row[], { outcome, reasons }: StopVerdict, json: boolean | undefined): void {
  const safeToStop = outcome === 'safe'
  const names = [...new Set(rows.map(nameOf))]
  const isSeveral = names.length > 1
  const lines = [
    `${safeToStop ? 'Safe' : 'Not safe'} to stop ${names.join(', ')}${isSeveral ? ' together' : ''}.`,
    ...reasons,
  ]
  if (isSeveral && !safeToStop) lines.push('To check one replica, pass only its address with --url.')
  printResult(
    json,
    { safeToStop, reasons, healthy: areHealthy(rows), replicas: rows.map(rowDocument) },
    lines.join('\n'),
  )
  failUnless(safeToStop)
}

function nameOf(row: Row): string {
  if ('error' in row) return shownAddress(row.url)
  const { observer, organization, replica } = row.status
  return `${observer === undefined ? 'replica' : 'observer'} ${replica} of ${organization}`
}
