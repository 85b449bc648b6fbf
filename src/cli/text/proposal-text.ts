import type { CodeFile } from '../../apps/code/index.ts'
import type { ProposalDescription } from '../../apps/proposals/index.ts'
import { phraseText } from '../../apps/proposals/index.ts'
import { timeText } from '../../base/time-text.ts'
import type { ProposalRecord, ViewRecord } from '../../contracts/governance/model.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { card } from '../table.ts'
import { codeRows } from './code-text.ts'

type Row = readonly [string, string]

/** A proposal with all that is shown about it. */
export interface ShownProposal {
  readonly record: ProposalRecord
  readonly description: ProposalDescription
  /** Whether it still accepts votes. */
  readonly isOpen: boolean
  /** The code files that it would deploy, while it is open. */
  readonly files: readonly CodeFile[]
}

/** Formats a proposal for the listing and for a voter. Its warnings are left to `warningLines`. */
export function proposalCard(shown: ShownProposal, { replicas }: ViewRecord): string {
  const { record, description, isOpen, files } = shown
  const { votes } = quorumOf(replicas.length)
  const heading = description.changes.map(({ summary }) => phraseText(summary)).join('; ')
  const changes = description.changes.flatMap(({ summary, details }, at): readonly Row[] => {
    const change = record.changes[at]
    const file = change?.kind === 'code' ? files.find(({ hash }) => hash === change.code) : undefined
    const code: readonly Row[] =
      file === undefined ? [] : [...codeRows(file), ['read it', readCommand(record.id, file)]]
    // The rows of a file begin with its hash.
    const rest = details.filter(({ key }) => file === undefined || key !== 'hash')
    return [['change', phraseText(summary)], ...rest.map((it): Row => ['', `  ${phraseText(it)}`]), ...code]
  })
  const title: Row = ['title', `${JSON.stringify(record.title)} (the proposer's own words)`]
  const names = (list: readonly string[]): string => (list.length === 0 ? 'none' : list.join(', '))
  return card(`proposal ${record.id}: ${heading}`, [
    ['status', statusText(shown, votes)],
    ['proposed', `by ${record.organization} at height ${record.proposed.height}, ${timeText(record.proposed.timeMs)}`],
    ...(record.title === heading ? [] : [title]),
    ...changes,
    ...(description.quorum === undefined ? [] : [['quorum', phraseText(description.quorum)] as const]),
    ['for', names(record.approvals) + (isOpen ? ` (${votes} needed)` : '')],
    ['against', names(record.rejections)],
  ])
}

export const warningLines = ({ description }: ShownProposal): readonly string[] =>
  description.warnings.map((warning) => `warning: ${phraseText(warning)}`)

function statusText(
  { record: { approvals, changes, expiresMs, status }, isOpen }: ShownProposal,
  votes: number,
): string {
  if (status !== 'open') return status
  if (!isOpen) return `expired at ${timeText(expiresMs)}`
  const added = changes.flatMap((change) => {
    if (change.kind === 'add') return [change.replica.id]
    return change.kind === 'rotate' ? [change.replica] : []
  })
  const waiting = approvals.length >= votes && added.length > 0 ? `, ${waitsText(added)}` : ''
  return `open until ${timeText(expiresMs)}${waiting}`
}

export const waitsText = (replicas: readonly number[]): string =>
  `waiting for replica ${replicas.join(', ')} to run with its proposed key and catch up`

const readCommand = (proposal: number, { declaration }: CodeFile): string =>
  `etalon code show ${declaration.name} --proposal ${proposal} --out FILE`
