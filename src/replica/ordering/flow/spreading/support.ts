import type { Dependencies } from '../../dependencies.ts'
import type { Support } from '../sending-mode.ts'
import { codeOf } from './pieces.ts'

/** Returns how far the members' statuses allow this replica to spread (rule L11). */
export function supportOf({ context, peering }: Pick<Dependencies, 'context' | 'peering'>, nowMs: number): Support {
  const code = codeOf(context.views.current.view)
  const heard = context.views.othersThan(context.self).flatMap((peer) => peering.peers.recent(peer, nowMs) ?? [])
  if (code === undefined) return 'none'
  const present = heard.filter(({ catchingUp }) => catchingUp !== true)
  if (present.length < code.needed) return 'none'
  return present.filter(({ forwards }) => forwards).length < code.needed ? 'continuing' : 'beginning'
}
