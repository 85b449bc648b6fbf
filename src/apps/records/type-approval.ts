import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'

/**
 * A type approval whose status is unknown. An instrument's proof names its approval, but does not show whether it was
 * withdrawn.
 */
export interface UncheckedApproval {
  readonly approval: string
  readonly status: 'not-checked'
}

/** The part of an offline verdict that concerns the instrument's type. It never affects the verdict. */
export interface ApprovalNotice {
  /** Present if the instrument's proof names a type approval. The `typeApproval` query of `pki` returns its status. */
  readonly typeApproval?: UncheckedApproval
}

export const approvalNotice = (record: InstrumentRecord | undefined): ApprovalNotice =>
  record?.approval ? { typeApproval: { approval: record.approval, status: 'not-checked' } } : {}
