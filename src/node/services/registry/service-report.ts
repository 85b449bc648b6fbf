import { defined } from '../../../base/defined.ts'
import type { EtalonError } from '../../../base/errors.ts'
import type { Height } from '../../../protocol/types/index.ts'
import type { CheckpointStatus } from '../types.ts'
import type { ServiceReport } from './service-slot.ts'

/** An error's own message may quote a command or the service's data, and the status is public. */
const HALT_REASONS: Readonly<Record<string, string>> = {
  'block/left-behind': 'the network lacks the block of its state',
  'block/pruned': 'its replica lacks a block that it needs',
  'checkpoint/diverged': 'its state differs from a stable checkpoint',
  'ledger/corrupt': 'a block that it needs is damaged',
}

interface ServiceFacts {
  readonly applied: Height
  readonly hasEnded: boolean
  readonly halted: EtalonError | undefined
  readonly waitsFor: string | undefined
  readonly checkpointer: { readonly isPausing: boolean; status(): CheckpointStatus } | undefined
}

export function reportOf({ applied, hasEnded, halted, waitsFor, checkpointer }: ServiceFacts): ServiceReport {
  const own = checkpointer?.status()
  const checkpoint = own && { saved: own.saved, pauseMs: own.pauseMs, missed: own.problem !== undefined }
  const common = { applied, ...defined({ checkpoint }) }
  if (halted !== undefined) {
    const reason = HALT_REASONS[halted.code] ?? 'its program or its replica failed'
    return { state: 'halted', reason, code: halted.code, ...common }
  }
  if (hasEnded) return { state: 'stopped', ...common }
  const reason = checkpointer?.isPausing ? 'it is saving a checkpoint' : waitsFor
  return reason === undefined ? { state: 'running', ...common } : { state: 'waiting', reason, ...common }
}
