import { ed25519 } from '@noble/curves/ed25519.js'
import { p256 } from '@noble/curves/nist.js'
import { ECDSA_CURVES } from '../../../src/base/crypto/curve-names.js'
import { goodSignature } from '../../../src/base/crypto/known-answers.js'
import { type Json, TestNetwork } from '../../../src/contracts/index.js'
import { type Step, stepsOf } from '../../hostile/steps.js'
import { built, handWritten } from '../../support/built-code.js'

/** The steps of the history of an engine. Only its recording reads this file. */

const call = (contract: string, name: string, args: Json = {}): Step => ({ block: [{ contract, name, args }] })
const query = (contract: string, name: string, args: Json = {}): Step => ({ query: { contract, name, args } })

/** Fits a line to readings, and computes with floating-point numbers and big integers. */
const ARITHMETIC = `
  const fits = table('fits')
  const readings = Type.Array(Type.Integer({ minimum: -1e9, maximum: 1e9 }), { minItems: 2, maxItems: 500 })
  const sum = (list) => list.reduce((a, b) => a + b, 0)
  function fit(ys) {
    const [meanX, meanY] = [(ys.length - 1) / 2, sum(ys) / ys.length]
    const slope = sum(ys.map((y, x) => (x - meanX) * (y - meanY))) / sum(ys.map((_, x) => (x - meanX) ** 2))
    const deviation = Math.sqrt(sum(ys.map((y, x) => (y - meanY - slope * (x - meanX)) ** 2)) / ys.length)
    const functions = ['exp', 'log', 'sin', 'tan', 'atan', 'cbrt', 'sinh'].map((name) => String(Math[name](slope / 7)))
    const product = ys.reduce((all, y) => (all * BigInt(y) + 1n) % (2n ** 521n - 1n), 1n)
    const median = ys.toSorted((a, b) => a - b)[ys.length >> 1]
    return { slope: slope.toPrecision(17), deviation: deviation.toFixed(9), functions, product: String(product), median }
  }
  export default defineContract({
    name: 'lines',
    methods: { fit: { args: { id: Name, readings }, cost: 100, handler(ctx, { id, readings }) {
      fits.needFree(ctx, id, 'lines/exists')
      fits.set(ctx.state, id, fit(readings))
      ctx.emit('lines/fitted', { id, by: ctx.caller.organization, day: new Date(ctx.timeMs).toISOString() })
      return [...ctx.crypto.sha256(new TextEncoder().encode(id + ' in °C'))]
    } } },
    queries: { all: { handler: (ctx) => fits.list(ctx) } },
  })`

async function builtFiles(): Promise<readonly Step[]> {
  const line = (id: string, length: number): Step =>
    call('lines', 'fit', { id, readings: Array.from({ length }, (_, x) => 37 * x + ((x * 7_919) % 101)) })
  return [
    { deploy: await built(ARITHMETIC) },
    ...[line('short', 2), line('day', 96), line('day', 3), line('long', 500), line('none', 0), line('no name', 2)],
    query('lines', 'all'),
  ]
}

const ARGS = { type: 'object', properties: { it: { type: 'string', maxLength: 9_999 } }, additionalProperties: false }
const DECLARED = { summary: '', args: ARGS, refusals: [] }

/** Answers with the value of the source that it is sent. The member `message` of a value is sent as it is. */
const EVALUATING = handWritten(
  `const [kind, first, args] = JSON.parse(request)
  if (kind === 'genesis') return JSON.stringify(['done', [{ key: 'network', value: first.network }]])
  if (kind === 'page') globalThis.answer = ['done', first]
  const ask = (...message) => host(JSON.stringify(message))
  if (args) globalThis.answer = ((value) => value?.message ?? ['done', value])(eval(args.it))
  return JSON.stringify(answer)`,
  {
    genesis: true,
    reads: ['identity'],
    methods: [{ ...DECLARED, name: 'call', signed: false, cost: 500, events: [] }],
    queries: [{ ...DECLARED, name: 'ask' }],
  },
)

/** Each of them reaches a limit as `N` grows. */
const LIMITS = [
  'let i = 0; while (i < N) i++',
  'const f = (n) => (n ? f(n - 1) + 1 : 0); f(N)',
  'JSON.parse("[".repeat(N) + "]".repeat(N)).length',
  'eval("(".repeat(N) + 1 + ")".repeat(N))',
  'eval("(function f(n) { return n && f(" + "n - 1,".repeat(3000) + ") + 1 })")(N)',
  'new Uint8Array(N).length',
  '"x".repeat(N)',
  'ask("set", "long", "x".repeat(N))',
  'ask("set", "k".repeat(N), 1)',
  'for (let i = 0; i < N; i++) ask("set", "many/" + i, i)',
  'for (let i = 0; i < N; i++) ask("emit", "probe/it", i)',
  'JSON.parse("[".repeat(N) + "]".repeat(N))',
  '({ message: ["refused", "probe/no", "x".repeat(N)] })',
]

/** Returns a source with the last size that works, and with the first one that is a fault. */
function atLimit(network: TestNetwork, source: string): readonly string[] {
  const sized = (n: number): string => source.replace(/\bN\b/g, String(n).padStart(8))
  let [good, bad] = [1, 2 ** 24]
  while (bad - good > 1) {
    const middle = (good + bad) >> 1
    if (network.submit('maker', 'probe', 'call', { it: sized(middle) }).fault === undefined) good = middle
    else bad = middle
  }
  return [sized(good), sized(bad)]
}

function signatures(): readonly string[] {
  const secret = new Uint8Array(32).fill(7)
  const requests = [
    ['verifyEd25519', ed25519.getPublicKey(secret), secret, ed25519.sign(secret, secret)] as const,
    ['verifyP256', p256.getPublicKey(secret), secret, p256.sign(secret, secret)] as const,
    ...ECDSA_CURVES.map(goodSignature).map(
      (it) => ['verifyEcdsa', it.key, it.message, it.signature, it.scheme] as const,
    ),
  ]
  return requests.map(([name, key, message, signature, scheme]) => {
    const rest = `[${signature}], ${JSON.stringify(scheme)}`
    return `[[${message}], [1]].map((message) => ask('${name}', [${key}], message, ${rest}))`
  })
}

/** Methods and queries both run each of them. */
const SOURCES = [
  ...['network', 'parameters', 'caller', 'height', 'timeMs', 'transaction', 'none'].map((it) => `ask('fact', '${it}')`),
  '[ask("get", "network"), ask("get", "none"), ask("get", "organizations/maker", "identity")]',
  'ask("get", "proposals/1", "governance")',
  'ask("set", "ä😀", { b: [null, true], a: -1 })',
  'ask("delete", "long")',
  'ask("emit", "probe/it", "ß")',
  'ask("sha256", [1, 2, 3])',
  'ask("unknown")',
  'host("x".repeat(1048576))',
  'host()',
  'for (;;);',
  'throw new TypeError("no")',
  'Date.now()',
  'Math.random()',
  '0.5',
  '({ message: ["invalid", "why"] })',
  '({ message: ["list", "many/", 100, "many/2"] })',
  '({ message: ["list", "", 101] })',
  '[String(new Date(2026, 2, 29, 2, 30)), "İß".toUpperCase().normalize("NFD"), /(?<n>\\p{Lu})+/v.exec("aÄÖ")]',
  '[...new Uint8Array(Float64Array.of(Math.sqrt(-args.it.length), Infinity - Infinity).buffer)]',
  'Object.getOwnPropertyNames(globalThis)',
]

function handWrittenFiles(): readonly Step[] {
  const network = new TestNetwork([EVALUATING])
  const sizes = LIMITS.flatMap((source) => atLimit(network, source))
  const loading = ['for (;;);', 'var big = new Uint8Array(3.2e6).fill(1)', 'var big = new Uint8Array(3e6).fill(1)', '(']
  return [
    { deploy: EVALUATING },
    ...[...sizes, ...signatures()].map((it) => call('probe', 'call', { it })),
    ...SOURCES.flatMap((it) => [query('probe', 'ask', { it }), call('probe', 'call', { it })]),
    ...loading.flatMap((top, n) => [
      { deploy: `${handWritten('return \'["done",1]\'', { version: `2.${n}.0` })}; ${top}` },
      call('probe', 'call'),
    ]),
  ]
}

/** Returns the steps of each network, by its name. */
export async function codeScenarios(): Promise<Readonly<Record<string, readonly Step[]>>> {
  const generated = [11, 12, 13, 14].map((seed) => [`seed ${seed}`, stepsOf(seed)])
  return { built: await builtFiles(), 'hand-written': handWrittenFiles(), ...Object.fromEntries(generated) }
}
