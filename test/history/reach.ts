import type { Contract } from '../../src/contracts/index.ts'
import type { Entry } from './steps.ts'

/**
 * Facts that a history can reach, such as `method pki.revoke` (it succeeded), `method pki.revoke emits pki/revoked`,
 * `query pki.verify refuses pki/bad-record` and `runtime refuses runtime/unknown-method`.
 */

export function declaredBy({ name, methods, queries }: Contract): string[] {
  const calls = [...Object.entries(methods), ...Object.entries(queries)].flatMap(([call, definition]) => {
    const isMethod = 'events' in definition
    const prefix = `${isMethod ? 'method' : 'query'} ${name}.${call}`
    const events = isMethod ? (definition.events as string[]).map((event) => `${prefix} emits ${event}`) : []
    return [prefix, ...events, ...definition.refusals.map((code) => `${prefix} refuses ${code}`)]
  })
  return calls.sort()
}

export function reachedBy(entries: Iterable<Entry>): Set<string> {
  const reached = new Set<string>()
  const note = (call: string, code: string): void => {
    if (code === '') reached.add(call)
    else reached.add(`${call} refuses ${code}`).add(`runtime refuses ${code}`)
  }
  for (const [step, { answer, transactions = [] }] of entries) {
    if ('query' in step && answer !== undefined) note(`query ${step.query}`, 'code' in answer ? answer.code : '')
    for (const it of transactions) {
      if ('undecodable' in it) continue
      note(`method ${it.method}`, it.code)
      for (const [event] of it.events) reached.add(`method ${it.method} emits ${event}`)
    }
  }
  return reached
}
