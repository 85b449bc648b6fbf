import type { Statement } from '../../../apps/operations/index.ts'
import { printResult } from '../../output.ts'
import { card } from '../../table.ts'

/** Formats a recovery statement as rows for display. */
function statementRows({ document, old, signatures, needed, digest }: Statement) {
  const { base, newView, reason, time, oldView } = document
  const left = old.replicas.filter(({ id }) => !newView.replicas.some((replica) => replica.id === id))
  const signers = signatures.map(({ organization }) => organization)
  return [
    ['ends', `view ${oldView} above height ${base.height}`],
    ['base', `block ${base.height}, header ${base.hash}`],
    ['begins', `view ${newView.id}`],
    ...newView.replicas.map(
      ({ id, organization, consensusKey }) =>
        ['replica', `${id} of ${organization}, key ${consensusKey.slice(0, 16)}…`] as const,
    ),
    ...left.map(({ id, organization }) => ['without', `replica ${id} of ${organization}`] as const),
    ['reason', reason],
    ['created', time],
    ['signed for', `${signers.length === 0 ? 'no organization' : signers.join(', ')}; ${needed} needed`],
    ['statement', digest],
  ] as const
}

/** Prints a recovery statement. @param more extra fields for the JSON result */
export function printStatement(
  json: boolean | undefined,
  statement: Statement,
  title: string,
  more: object,
  rows: readonly (readonly [string, string])[] = [],
): void {
  const { document, signatures, needed, digest } = statement
  const { oldView, base, newView, reason, time } = document
  const signed = signatures.map(({ organization }) => organization)
  const result = { statement: digest, oldView, view: newView.id, base, reason, time, signed, needed, ...more }
  printResult(json, result, card(title, [...statementRows(statement), ...rows]))
}
