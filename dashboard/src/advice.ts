import type { NodeStatus } from '../../src/node/api/responses.ts'

type Facts = Pick<NodeStatus, 'quorum' | 'silentMembers' | 'replica' | 'observer'>

/** Selects the translated advice for a replica that reports a problem, if the status's fields tell the cause. */
export function adviceKey({ quorum, silentMembers, replica: self, observer }: Facts) {
  const own = silentMembers.find(({ replica }) => replica === self)?.why
  const has = (reason: string): boolean => silentMembers.some(({ why }) => why === reason)
  if (own === 'twin') return 'advice-twin'
  if (quorum !== 'present' && has('other-network')) return 'advice-strangers'
  if (own === 'disk-hung') return 'advice-disk'
  if (observer !== undefined && observer.lagMs === undefined) return 'advice-unheard'
  return quorum === 'present' || own !== undefined || has('twin') ? undefined : (`advice-${quorum}` as const)
}
