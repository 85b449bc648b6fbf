import type { NodeStatus } from '../../node/api/index.ts'
import { buildText } from '../../platform/build-identity.ts'
import { escaped } from '../table.ts'

/** Returns a line for each build that replicas report. */
export function buildLines(states: readonly NodeStatus[]): readonly string[] {
  const replicas = new Map<string, number[]>()
  for (const { build, replica } of states) {
    if (build === undefined) continue
    const text = escaped(buildText(build))
    replicas.set(text, [...(replicas.get(text) ?? []), replica])
  }
  return [...replicas].map(([text, ids]) => {
    const whose = ids.length === states.length ? '' : ` of replica${ids.length > 1 ? 's' : ''} ${ids.join(', ')}`
    return `build${whose}: ${text}`
  })
}
