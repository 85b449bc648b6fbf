import type { Contract, Json, Method, MethodContext, Query } from '../../src/contracts/index.ts'

/**
 * Contracts of a network's own. They reach the rules of the engine that no built-in contract can reach. Their
 * declarations and results are part of recorded histories, so they must not change.
 */

const args = {
  type: 'object',
  required: ['action', 'size'],
  properties: {
    action: { type: 'string', maxLength: 32 },
    size: { type: 'integer', minimum: 0, maximum: 100_000 },
    list: { type: 'array', items: { type: 'boolean' }, maxItems: 1 },
  },
  additionalProperties: false,
}

interface Order {
  readonly action: string
  readonly size: number
  readonly list?: boolean[]
}

const nested = (levels: number): Json => (levels === 0 ? 0 : [nested(levels - 1)])

function times(count: number, action: (index: number) => void): void {
  for (let index = 0; index < count; index++) action(index)
}

/** Results that have no canonical form, except for the first ones. */
const VALUES: readonly unknown[] = [
  { b: 1, a: [true, false, null], '10': -1, '9': '', '\uffff': 0, '\u{10000}': 0, B: 0, é: 0 },
  '"\\/\u0000\b\t\n\f\r\u001f ~\u007f\u0080\u2028\u{1f600}',
  ['"', '\\', '\u001f', '\u007f', '!#[]'],
  [Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER],
  Object.create(null),
  2 ** 53,
  -0,
  0.5,
  Number.NaN,
  '\ud800',
  undefined,
  { a: undefined },
  1n,
  new Map(),
  JSON.parse('{"__proto__":1}'),
]

const ACTIONS: Readonly<Record<string, (ctx: MethodContext, size: number, order: Order) => unknown>> = {
  value: (_, size) => ({ value: VALUES[size] }),
  depth: (_, size) => nested(size),
  result: (_, size) => 'é'.repeat(size),
  events: (ctx, size) => times(size, (index) => ctx.emit('probe/seen', index)),
  event: (ctx, size) => ctx.emit('probe/seen', 'x'.repeat(size)),
  detail: (ctx, size) => ctx.refuse('probe/no', `${'x'.repeat(size)}\u{1f600}`),
  keys: (ctx, size) => times(size, (index) => ctx.state.set(`k${index}`, index)),
  delete: (ctx, size) => times(size, (index) => ctx.state.delete(`k${index}`)),
  key: (ctx, size) => ctx.state.set('x'.repeat(size), 0),
  wideKey: (ctx, size) => ctx.state.set('€'.repeat(size), 0),
  brokenKey: (ctx) => ctx.state.set('\ud800', 0),
  order: (ctx) =>
    times(6, (index) => ctx.state.set(['\u{10000}', '\uffff', '\ue000', '\ud7ff', 'ab', 'a'][index] ?? '', 0)),
  store: (ctx, size) => ctx.state.set('large', 'x'.repeat(size)),
  read: (ctx, size) => ctx.state.get(`k${size}`),
  context: (ctx) => {
    const { height, timeMs, network, transaction, parameters, caller } = ctx
    const { organization, roles, member, kind, mode } = caller
    const facts = [height, timeMs, network, transaction, parameters.window, organization, roles, member, kind, mode]
    return [...facts, ctx.settings(), ctx.producer()]
  },
  readOther: (ctx) => ctx.other('identity').get('organizations/maker'),
  readUnlisted: (ctx) => ctx.other('pki').get('anything'),
  setReadOnly: (ctx) => (ctx.other('identity') as MethodContext['state']).set('anything', 0),
  deleteReadOnly: (ctx) => (ctx.other('identity') as MethodContext['state']).delete('anything'),
  writeUnlisted: (ctx) => ctx.writable('identity').set('anything', 0),
  emitUnlisted: (ctx) => ctx.emit('probe/other', 0),
  refuseUnlisted: (ctx) => ctx.refuse('probe/other', ''),
  changeSettings: (ctx) => Object.assign(ctx.settings<{ level: number }>(), { level: 2 }),
  changeArguments: (_, size, order) => order.list?.push(true) ?? Object.assign(order, { size }),
  refuseLate(ctx) {
    ctx.state.set('lost', 0)
    ctx.emit('probe/seen', 0)
    ctx.refuse('probe/no', 'late')
  },
  catchRefusal(ctx) {
    times(2, (index) => {
      try {
        ctx.refuse('probe/no', `refusal ${index}`)
      } catch {
        ctx.state.set('lost', 0)
      }
    })
  },
  fail(ctx) {
    ctx.state.set('lost', 0)
    throw new TypeError('a bug')
  },
}

export const PROBE_ACTIONS = Object.keys(ACTIONS)
export const PROBE_VALUES = VALUES.length

function probe(name: string, version: string, more: Partial<Contract>): Contract {
  const common = { summary: 'Performs an action.', args, refusals: [`${name}/no`] }
  const act: Method = {
    ...common,
    roles: 'any',
    cost: version === '1.0.0' ? 3 : 5,
    events: [`${name}/seen`],
    handler: (ctx, order: Order) => (ACTIONS[order.action]?.(ctx, order.size, order) ?? version) as Json,
  }
  const look: Query = {
    ...common,
    handler: (ctx, order: Order) => (ACTIONS[order.action]?.(ctx as never, order.size, order) ?? version) as Json,
  }
  return {
    name,
    version,
    summary: 'Probes the engine.',
    reads: ['identity'],
    events: { [`${name}/seen`]: 'Something was seen.' },
    refusals: { [`${name}/no`]: { title: 'The action refuses', remedy: 'Choose another action.' } },
    methods: { act },
    queries: { look },
    ...more,
  }
}

const settings = {
  schema: {
    type: 'object',
    required: ['level'],
    properties: { level: { type: 'integer', minimum: 0, maximum: 9 } },
    additionalProperties: false,
  },
  defaults: { level: 1 },
}

export const PROBE_CONTRACTS: readonly Contract[] = [
  probe('probe', '1.0.0', { settings, genesis: ({ network }) => [{ key: 'network', value: network }] }),
  probe('probe', '2.0.0', { settings }),
  probe('later', '1.0.0', { byVotes: true }),
]
