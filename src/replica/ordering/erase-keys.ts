import { type CandidatesRecord, governanceKeys } from '../../contracts/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import { tipRecord } from '../common/tip-record.js'

interface KeyParts extends Pick<ReplicaModules, 'keys' | 'ledger'> {
  readonly context: ReplicaContext
}

/** Erases the keys of the views that have ended (rule V3). */
export function eraseOldKeys({ context, keys, ledger }: KeyParts): void {
  const candidates = tipRecord<CandidatesRecord>(ledger, governanceKeys.candidates)() ?? []
  const proposed = candidates.filter(({ replica }) => replica.id === context.self)
  keys.retain(
    context.views.keysOf(context.self),
    proposed.map(({ replica }) => replica.consensusKey),
  )
}
