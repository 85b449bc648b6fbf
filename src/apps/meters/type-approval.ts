import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import type { CoreClient } from '../../client/index.ts'
import type { ApprovalRecord } from '../../contracts/pki/model.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import type { UncheckedApproval } from '../records/index.ts'

/** Reads the status of a type approval. It is only a notice, because installed instruments stay valid. */

export interface CheckedApproval extends Pick<ApprovalRecord, 'approval' | 'validUntilMs' | 'withdrawn'> {
  readonly status: 'valid' | 'expired' | 'withdrawn'
  readonly grantedBy: string
  readonly grantedMs: TimeMs
}

export type ApprovalStatus = CheckedApproval | UncheckedApproval

export interface ApprovalQuestion {
  /** The time at which expiry is judged. Defaults to now. */
  readonly timeMs?: TimeMs | undefined
  /** A withdrawal above this height is ignored. */
  readonly knownAtHeight?: Height | undefined
  /** Minimum height of the read, so that a lagging replica cannot hide a withdrawal. */
  readonly minHeight?: Height | undefined
}

export const approvalStateKey = (approval: string): string => `pki/approvals/${approval}`

/** A withdrawal is reported even if it came after `timeMs`, because its reason may concern earlier readings. */
export function approvalStatus(
  record: ApprovalRecord,
  { timeMs = Date.now(), knownAtHeight = Number.POSITIVE_INFINITY }: ApprovalQuestion = {},
): CheckedApproval {
  const { approval, organization, granted, validUntilMs } = record
  const withdrawn = record.withdrawn !== null && record.withdrawn.height <= knownAtHeight ? record.withdrawn : null
  const isExpired = validUntilMs !== null && timeMs >= validUntilMs
  const status = withdrawn !== null ? 'withdrawn' : isExpired ? 'expired' : 'valid'
  return { approval, status, grantedBy: organization, grantedMs: granted.timeMs, validUntilMs, withdrawn }
}

/**
 * Reads an approval with its proof. Returns `undefined` if it does not exist. A failed read gives `not-checked`,
 * because a notice must not make a command fail.
 */
export async function readApproval(
  client: Pick<CoreClient, 'state'>,
  approval: string | null | undefined,
  question: ApprovalQuestion = {},
): Promise<ApprovalStatus | undefined> {
  if (approval === null || approval === undefined) return undefined
  try {
    const { value } = await client.state(approvalStateKey(approval), { minHeight: question.minHeight ?? 0 })
    const record = value as ApprovalRecord | undefined
    if (record === undefined || record.granted.height > (question.knownAtHeight ?? record.granted.height))
      return undefined
    return approvalStatus(record, question)
  } catch (error) {
    if (error instanceof EtalonError) return { approval, status: 'not-checked' }
    throw error
  }
}

/** Formats an approval's id and status, with date and reason. */
export function approvalText(it: ApprovalStatus): string {
  if (it.status === 'not-checked')
    return `${it.approval}, not checked for a withdrawal; \`etalon meter show\` checks it online`
  const { approval, status, withdrawn, validUntilMs } = it
  if (withdrawn !== null)
    return `${approval}, WITHDRAWN by ${withdrawn.by} at ${timeText(withdrawn.timeMs)}: ${withdrawn.reason}`
  const granted = `granted by ${it.grantedBy} at ${timeText(it.grantedMs)}`
  if (validUntilMs === null) return `${approval}, valid, ${granted}`
  return `${approval}, ${status === 'expired' ? 'EXPIRED at' : 'valid until'} ${timeText(validUntilMs)}, ${granted}`
}

export const approvalRows = (it: ApprovalStatus | undefined): readonly (readonly [string, string])[] =>
  it === undefined ? [] : [['approval', approvalText(it)]]
