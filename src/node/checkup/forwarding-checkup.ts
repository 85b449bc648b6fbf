import type { ForwardingTarget } from '../../replica/index.ts'
import type { Finding } from './finding.ts'

/** Reports the voters that an observer cannot reach. Forwarding works while at least one is reachable. */
export function forwardingFindings(targets: readonly ForwardingTarget[] = []): readonly Finding[] {
  if (targets.length === 0) return []
  const what = 'forwarding'
  const problems = targets.flatMap(({ problem }) => problem ?? [])
  const reached = targets.length - problems.length
  const text = [`${reached} of ${targets.length} voters in observer.forwardTo can be reached`, ...problems].join('; ')
  if (problems.length === 0) return [{ what, isGood: true, text }]
  const remedy = 'Check the addresses, firewalls and proxy settings. Reload the replica after changing the addresses.'
  return [{ what, isGood: reached > 0, isWarning: reached > 0, text, remedy }]
}
