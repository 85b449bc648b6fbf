import type { ExportSummary } from '../../../apps/evidence/index.ts'
import { failUnless, printResult } from '../../output.ts'
import { card } from '../../table.ts'

export function printExport(json: boolean | undefined, summary: ExportSummary): void {
  const { valid, from, to, transactions, state, problem } = summary
  const stateText = state ? `${state.keys} keys at height ${state.height}` : 'none'
  const rows = [
    ['blocks', from === undefined ? 'none' : `${from} to ${to}`],
    ['transactions', String(transactions)],
    ...(state === undefined ? [] : [['state', stateText] as const]),
    ...(problem === undefined ? [] : [['problem', problem] as const]),
  ] as const
  printResult(json, summary, card(valid ? 'valid' : 'NOT VALID', rows))
  failUnless(valid)
}
