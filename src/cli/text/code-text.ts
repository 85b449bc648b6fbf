import type { CodeFile } from '../../apps/code/index.ts'
import type { Declaration, DeclaredMethod } from '../../contracts/code/code-file.ts'
import { quantityText } from '../../metrology/formats/quantity-text.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { card } from '../table.ts'

/** Formats a code file's declaration for its author and for voters. */

type Row = readonly [string, string]

/** Formats who may call a method. */
export function callersText({ roles, kinds, signed }: Pick<DeclaredMethod, 'roles' | 'kinds' | 'signed'>): string {
  const organization = roles === undefined ? 'any organization' : `an organization with the role ${roles.join(' or ')}`
  const member = kinds === undefined ? '' : `, by its ${kinds.join(' or ')}`
  return `called by ${organization}${member}${signed ? ", with the member's own signature" : ''}`
}

export function codeRows({ text, hash, declaration }: CodeFile): readonly Row[] {
  const rows: Row[] = [
    ['hash', hash],
    ['size', `${text.length} bytes`],
  ]
  if (declaration.kind !== 'contract') return rows
  const { methods, queries, reads } = declaration
  for (const method of methods) rows.push(['method', `${method.name}: cost ${method.cost}, ${callersText(method)}`])
  if (queries.length > 0) rows.push(['queries', queries.map(({ name }) => name).join(', ')])
  if (reads.length > 0) rows.push(['reads', reads.join(', ')])
  return rows
}

const titleOf = (it: Declaration): string => `${it.kind} ${it.name}${it.kind === 'contract' ? ` ${it.version}` : ''}`

export const codeCard = (file: CodeFile, ...more: readonly Row[]): string =>
  card(titleOf(file.declaration), [...codeRows(file), ...more])

/** Returns the JSON description of a code file, without its source. */
export const codeDocument = ({ text, hash, declaration }: CodeFile): object => ({
  ...declaration,
  hash,
  bytes: text.length,
})

/** Formats what a measuring algorithm has computed. */
export const resultRows = ({ values, checks, amounts }: Computed): readonly Row[] => [
  ...values.map(({ name, ...text }): Row => [name, quantityText(text)]),
  ...checks.map(({ rule, demand, holds }): Row => [holds ? 'holds' : 'VIOLATED', `${rule}: ${demand}`]),
  ...amounts.map(({ name, amount, currency }): Row => [name, `${amount} ${currency}`]),
]
