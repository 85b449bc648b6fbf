import type { ErrorCode } from '../../base/error-catalogue.ts'
import type { Refusal } from '../interface.ts'
import { DISK_RETRY_AFTER_MS, RETRY_AFTER_MS } from './timing.ts'

/** A refusal from the replica itself rather than from a contract. Its code is in the error catalogue. */
export type OwnRefusal = Omit<Refusal, 'kind'> & { readonly code: ErrorCode }

export function stopping(): OwnRefusal {
  const detail = 'this replica is shutting down; use another one'
  return { code: 'replica/stopping', detail, retryAfterMs: RETRY_AFTER_MS }
}

export function diskFull(): OwnRefusal {
  const detail = "this replica's disk is full; use another replica"
  return { code: 'replica/disk-full', detail, retryAfterMs: DISK_RETRY_AFTER_MS }
}

export function busy(): OwnRefusal {
  return { code: 'replica/busy', detail: 'too many transactions are waiting here', retryAfterMs: RETRY_AFTER_MS }
}

export function badSignature(): OwnRefusal {
  return { code: 'transaction/bad-signature', detail: 'the signature does not match the key and the content' }
}

/**
 * Returns the refusal for clients of a halted replica. It has the longer retry delay, because resuming usually needs an
 * operator.
 */
export function halted(problem: string): OwnRefusal {
  return { code: 'replica/halted', detail: problem, retryAfterMs: DISK_RETRY_AFTER_MS }
}
