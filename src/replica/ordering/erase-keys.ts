import { type CandidatesRecord, governanceKeys } from '../../contracts/index.ts'
import { tipRecord } from '../common/tip-record.ts'
import type { Dependencies } from './dependencies.ts'

type KeyParts = Pick<Dependencies, 'context' | 'keys' | 'ledger'>

/** Erases the keys of the views that have ended (rule V3). */
export function eraseOldKeys({ context, keys, ledger }: KeyParts): void {
  const candidates = tipRecord<CandidatesRecord>(ledger, governanceKeys.candidates)() ?? []
  const proposed = candidates.filter(({ replica }) => replica.id === context.self)
  keys.retain(
    context.views.keysOf(context.self),
    proposed.map(({ replica }) => replica.consensusKey),
  )
}
