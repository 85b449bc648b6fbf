import type { Profiler } from 'node:inspector'
import { basename } from 'node:path'

/** Shares of the time in which a thread was busy, from 0 to 1. */
export interface FunctionTime {
  readonly name: string
  /** In the function, and in native code that it calls directly. */
  readonly own: number
  /** With all functions that it calls. */
  readonly total: number
}

/** Returns the functions of a profile of V8, in descending order of their own time. */
export function summarize({ nodes }: Pick<Profiler.Profile, 'nodes'>): readonly FunctionTime[] {
  const byId = new Map(nodes.map((node) => [node.id, node]))
  const samples = new Map<string, { own: number; total: number }>()
  function visit(id: number, callers: readonly string[]): number {
    const { callFrame, hitCount = 0, children = [] } = byId.get(id) as Profiler.ProfileNode
    const { functionName, url, lineNumber } = callFrame
    if (functionName === '(idle)') return 0
    // V8 gives all functions of native add-ons the same name, so their callers tell more.
    const place = `${basename(url)}:${lineNumber + 1}`
    const name = url === '' ? (callers.at(-1) ?? functionName) : `${functionName || '(anonymous)'} ${place}`
    const total = children.reduce((sum, child) => sum + visit(child, [...callers, name]), hitCount)
    const known = samples.get(name) ?? { own: 0, total: 0 }
    samples.set(name, { own: known.own + hitCount, total: known.total + (callers.includes(name) ? 0 : total) })
    return total
  }
  const busy = (nodes[0]?.children ?? []).reduce((sum, child) => sum + visit(child, []), 0)
  return [...samples]
    .map(([name, { own, total }]) => ({ name, own: own / busy, total: total / busy }))
    .sort((a, b) => b.own - a.own)
}
