import { Random } from '../../src/base/random.ts'
import { formatCodeFile } from '../../src/contracts/code/code-file.ts'
import type { Json } from '../../src/contracts/index.ts'
import { expand, TOOLS } from './grammar.ts'

export interface Call {
  readonly contract: string
  readonly name: string
  readonly args: Json
}

/** A file that the organizations upload and vote for, a block of calls, or a query. */
export type Step = { readonly deploy: string } | { readonly block: readonly Call[] } | { readonly query: Call }

/** A result with this text shows that a call has seen an earlier one. */
export const LEAK = 'an earlier call was here'
/** The memory of a file with this comment is damaged once it is loaded, as by a bug of QuickJS. */
export const DAMAGED = '// damaged'

const NAMES = ['probe', 'probe-2']
const HANDLERS = ['a', 'b', 'c', 'd', 'e', 'f']
const ARGS = {
  type: 'object',
  properties: { it: { anyOf: [{ type: 'string', maxLength: 99, pattern: '^(a+)+$' }, { const: 1 }] } },
  additionalProperties: false,
}
const VALUES = [null, 1, -1, 2 ** 53 - 1, 'aä😀', 'x'.repeat(501), 'object', [], [[]], {}, { toString: 1 }, ARGS]

const several = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i))

function handlerOf(random: Random, name: string): string {
  const statement = (): string => (random.chance(0.8) ? 'try { «statement» } catch {}' : '«statement»;')
  const statements = several(1 + random.below(3), statement).join(' ')
  const answer = random.chance(0.6) ? "encode(['done', notes])" : '«answer»'
  return expand(random, `(function () { ${statements} return ${answer} })`).replaceAll('NAME', name)
}

function scriptOf(random: Random, name: string): string {
  // Each handler is compiled when it is called, so that an error of syntax spoils only that one.
  const handlers = Object.fromEntries([...HANDLERS, 'genesis'].map((id) => [id, handlerOf(random, name)]))
  if (random.chance(0.5)) handlers.genesis = expand(random, '() => «answer»').replaceAll('NAME', name)
  const script = `${TOOLS}
    const handlers = ${JSON.stringify(handlers, undefined, 2)}
    var wide = new Uint8Array(${random.pick([0, 0, 0, 2.5e6, 8e6])})${random.chance(0.2) ? '.fill(1, -2e6)' : ''}
    var etalon = (text, hostFunction) => {
      const [kind, id] = JSON.parse(text)
      if (kind === 'page') return notes[0] = text.slice(0, 99).toWellFormed()
      if (kind !== 'next' && request !== undefined) throw '${LEAK}'
      if (kind !== 'next') request = kind === 'genesis' ? kind : id
      host = hostFunction
      return (0, eval)(handlers[request])()
    }
    ${random.chance(0.1) ? expand(random, ';«statement»') : ''}`
  // The damage can set the variable that shows an earlier call.
  return random.chance(0.15) ? `${script.replace(LEAK, 'damage')}\n${DAMAGED}` : script
}

/** Replaces a random part of a JSON value. */
function changed(random: Random, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || random.chance(0.15)) return random.pick(VALUES)
  const key = random.pick([...Object.keys(value), ...(Array.isArray(value) ? [] : ['anyOf', 'required', 'items'])])
  const copy = structuredClone(value) as Record<string, unknown>
  return Object.assign(copy, { [key ?? 0]: changed(random, copy[key]) })
}

function fileOf(random: Random, name: string, version: number): string {
  const calls = HANDLERS.map((id) => ({ name: id, summary: '', args: ARGS, refusals: [] }))
  const declaration = {
    engine: 1,
    kind: 'contract',
    name,
    version: `1.${version}.0`,
    summary: '',
    reads: ['identity', 'governance', 'lanes', ...NAMES],
    genesis: random.chance(0.5),
    methods: calls.map((call) => ({
      ...call,
      signed: false,
      cost: random.pick([1, 10, 50, 50, 100, 500]),
      events: [],
    })),
    queries: calls,
    refusals: [],
    events: [],
  }
  const declared = random.chance(0.1) ? changed(random, declaration) : declaration
  const file = formatCodeFile(declared as never, scriptOf(random, name))
  if (!random.chance(0.05)) return file
  const at = random.below(file.indexOf('*/') + 4)
  const bytes = several(random.below(4), () => String.fromCharCode(32 + random.below(96)))
  return file.slice(0, at) + bytes.join('') + file.slice(at + random.below(4))
}

/** Returns the history of a seed. Two contracts are deployed, called and asked, and one of them is replaced. */
export function stepsOf(seed: number): readonly Step[] {
  const random = new Random(seed)
  const call = (): Call => ({
    contract: random.pick(NAMES),
    name: random.pick(HANDLERS),
    args: random.chance(0.2) ? { it: random.pick(VALUES) } : {},
  })
  const use = (): Step => (random.chance(0.3) ? { query: call() } : { block: several(1 + random.below(4), call) })
  return [
    ...NAMES.map((name) => ({ deploy: fileOf(random, name, 0) })),
    ...several(5, use),
    { deploy: fileOf(random, random.pick(NAMES), 1) },
    ...several(4, use),
  ]
}
