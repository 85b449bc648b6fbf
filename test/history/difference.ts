import { isDeepStrictEqual } from 'node:util'
import { decodeWire, wire } from '../../src/protocol/codec/wire.ts'
import { type Binary, fromBinary, type Outcome, type Step } from './steps.ts'

const SHOWN_LENGTH_MAX = 600

/** Returns a readable account of the first difference between two outcomes of a step, or `undefined`. */
export function difference(step: Step, released: Outcome, own: Outcome): string | undefined {
  if (isDeepStrictEqual(released, own)) return undefined
  if ('genesis' in step) return ['genesis', ...members(released, own)].join('\n')
  if ('undo' in step) return ['rollback', ...members(released, own)].join('\n')
  if ('query' in step) {
    const call = `query ${step.query} at height ${step.height}: ${cut(JSON.stringify(step.args))}`
    return [call, ...members(released.answer ?? released, own.answer ?? own)].join('\n')
  }
  const block = `block ${step.height} at ${step.timeMs} ms`
  for (const [index, bytes] of step.transactions.entries()) {
    const [a, b] = [released.transactions?.[index], own.transactions?.[index]]
    if (a === undefined || b === undefined || isDeepStrictEqual(a, b)) continue
    const receipts = [`  released receipt: ${cut(JSON.stringify(a))}`, `  this receipt:     ${cut(JSON.stringify(b))}`]
    return [`${block}, transaction ${index}: ${callOf(bytes)}`, ...receipts, ...members(a, b)].join('\n')
  }
  const calls = step.transactions.slice(0, 8).map((bytes, index) => `  transaction ${index}: ${callOf(bytes)}`)
  const flat = ({ changes = [], transactions: _, ...rest }: Outcome) => ({ ...Object.fromEntries(changes), ...rest })
  return [block, ...calls, ...members(flat(released), flat(own))].join('\n')
}

function callOf(bytes: Binary): string {
  const envelope = decodeWire(wire.Transaction, fromBinary(bytes))
  const body = envelope && decodeWire(wire.TransactionBody, envelope.body)
  if (body === undefined) return cut(JSON.stringify(bytes))
  return `${body.contract}.${body.method} by ${body.organization} with ${cut(Buffer.from(body.args).toString())}`
}

/** Shows each member that differs, from shortly before the first character that differs. */
function members(released: object, own: object): string[] {
  const [a, b] = [released, own] as [Record<string, unknown>, Record<string, unknown>]
  const names = Object.keys({ ...a, ...b }).filter((name) => !isDeepStrictEqual(a[name], b[name]))
  return names.slice(0, 8).flatMap((name) => {
    const [x = '', y = ''] = [a[name], b[name]].map((it) => (typeof it === 'string' ? it : `${JSON.stringify(it)}`))
    let same = 0
    while (same < x.length && x[same] === y[same]) same += 1
    const shown = (it: string): string => cut(same > 120 ? `…${it.slice(same - 100)}` : it)
    return [`  ${name} differs`, `    released:   ${shown(x)}`, `    this build: ${shown(y)}`]
  })
}

const cut = (text: string): string => (text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}…` : text)
