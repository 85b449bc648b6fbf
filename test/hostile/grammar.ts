import type { Random } from '../../src/base/random.ts'

/** A grammar of ill-behaved JavaScript. `«rule»` stands for one of the lines of that rule. */

const lines = (text: TemplateStringsArray): readonly string[] => text.raw.join('').trim().split(/\n\s*/)
const words = (text: TemplateStringsArray): readonly string[] => text.raw.join('').trim().split(/\s+/)

const RULES: Readonly<Record<string, readonly string[]>> = {
  /** The limits of the host, of the sandbox and of QuickJS. */
  limit: words`0 1 2 7 31 32 60 64 100 120 230 250 256 506 512 4096 20000 65536 262144 1048576 3145728 9000000`,
  size: words`«limit» «limit» «limit»+1 «limit»-1 «limit»-2`,
  small: words`0 1 2 3 5 17 33 64 65`,
  number: words`«size» «small» «small» -«size» 2**31 2**32 2**53 -0 0.1 1e21 5e-324 1e308 8.64e15 NaN Infinity -Infinity
    Math.«math»(«number»,«number») («number»)%(«number») («number»)/(«number»)`,
  math: words`sqrt cbrt pow exp log log1p sin tan acos atanh atan2 hypot fround f16round round min imul`,
  unit: words`a ä 😀 \ud800 \0 \n \\ \u202e \uffff İ ß 9 / %`,
  text: lines`'«unit»«unit»'
    '«unit»'.repeat(«size»)
    '«word»'
    «nested»
    String(«value»)
    JSON.stringify(«value»)
    («text») + («text»)
    new Error().stack
    («number»).toString(2 + «small» % 35)
    («number»).toLocaleString()
    new Date(«number»).«date»()
    («text»).«casing»()`,
  word: words`__proto__ constructor toString length then toJSON 0 ../governance/x governance identity lanes probe/x NFKD
    2026-03-29T02:30 organizations/maker`,
  date: words`toString toISOString toLocaleString toLocaleTimeString getTimezoneOffset getDay`,
  casing: words`toUpperCase toLocaleLowerCase normalize toWellFormed`,
  nested: lines`nest('[', '1', ']', «size»)
    nest('{"a":', '1', '}', «size»)
    nest('(', '1', ')', «size»)
    nest('(?:', 'a', ')*', «size»)
    nest('(?=', 'a', ')', «size»)
    nest('«opening»', '1', '', «size»)
    nest('{', '', '}', «size»)
    nest('function f(){', '', '}', «size»)
    nest('class A{static{', '', '}}', «size»)
    nest('\x60\x24{', '1', '}\x60', «size»)
    'var ' + nest('[', 'a', ']', «size») + '=[]'
    'Math.max(' + '1,'.repeat(«size») + ')'`,
  opening: words`! - a=> 1+ 1?1: a= 2** if(1) new\x20 async()=> a?.`,
  regexp: lines`/(a+)+$/
    /(?<=(a*)*)b|\1/gy
    /[\p{L}--\p{Lu}]{2,}/iv
    /(?<n>.)\k<n>|/dgsu
    new RegExp('(a{' + («size») + '}){' + («size») + '}')
    new RegExp(«text», '«flags»')`,
  flags: words`g iu v y`,
  big: lines`BigInt(«size»)
    (-7n) ** BigInt(«size»)
    1n << BigInt(«size»)
    BigInt('9'.repeat(«size»))
    («big») * («big»)
    («big») / («big»)
    BigInt.asIntN(«size», «big»)`,
  typed: words`Uint8Array Uint8ClampedArray Int32Array Float16Array Float32Array Float64Array BigInt64Array`,
  list: lines`[«value», «value», «value»]
    new Array(«size»)
    Array.from({ length: «size» }, «function»)
    new Array(«size»).fill(«value»)
    new «typed»(«size»)
    new «typed»(buffer)
    new Uint8Array(Float64Array.of(«number», «number»).buffer)
    new Uint8Array(new Float32Array(new Float64Array(new Int32Array([«number», -1]).buffer)).buffer)
    («list»).«visit»(«function»)
    [...«iterator»]`,
  visit: words`sort toSorted map flatMap filter reduce findLast fill concat copyWithin join includes with flat`,
  iterator: lines`(function* g() { yield «value»; yield* g() })()
    (function* () { try { for (;;) yield «value» } finally { «statement» } })()
    { [Symbol.iterator]() { return this }, next: «function», return: «function» }
    («text»).matchAll(«regexp»)
    chain(«size», (it) => it.map(«function»), [1, 2].values())`,
  function: lines`() => «value»
    (a, b) => { «statement»; return «value» }
    function f(n) { return f(n) + 1 }
    function f() { try { f() } finally { f() } }
    async function f() { await «value»; «statement»; f() }
    class extends («function») { constructor() { super(); «statement» } }
    chain(«size», (f) => f.bind(), «function»)
    new Function(«text»)
    builtIn(«any»)
    host`,
  trap: words`get set has ownKeys getPrototypeOf getOwnPropertyDescriptor defineProperty apply construct`,
  hook: words`toString valueOf toJSON then length constructor stack [Symbol.toPrimitive] [Symbol.iterator] [Symbol.species] 0`,
  object: lines`{ b: «value», a: «value», [«text»]: «value» }
    { «hook»: «function» }
    { get «hook»() { «statement»; return «value» } }
    { «hook»() { return «coercion»(this) } }
    new Proxy(«object», { «trap»: «function» })
    chain(«size», (it) => «wrapper», {})
    ((it) => (it.it = it))({})
    new Map([[«value», «value»]])
    new WeakMap([[kept, «value»]])
    new WeakRef(«object»)
    new Promise(«function»)
    new Date(«value»)
    new AggregateError(«list», «text»)
    «list»
    «regexp»
    «function»
    «iterator»
    kept
    buffer
    globalThis`,
  wrapper: lines`[it]
    ({ it })
    new Proxy(it, {})
    Object.create(it)
    () => it
    new Map([[it, it]])
    Promise.resolve(it).then(() => it)`,
  coercion: words`String JSON.stringify host Number Promise.resolve`,
  value: lines`«number»
    «text»
    «big»
    («object»)
    («object»)
    «plain»
    Symbol(«small»)
    undefined
    «request»
    «reflection»
    «reflection»
    eval(«text»)
    JSON.parse(«text», «function»)
    («text»).replace(«regexp», «value»)
    Object.getOwnPropertyNames(«object»)
    «ambient»`,
  ambient: words`Date.now() Math.random() typeof(process) typeof(Intl) typeof(Atomics) import('node:fs') request
    new.target Function('return\x20this')().require`,
  reflection: lines`Reflect.apply(builtIn(«any»), «value», [«value», «value»])
    Reflect.construct(builtIn(«any»), [«value», «value»])
    member(«object», «any», «value», «value»)
    member(«list», «any», «value», «number»)
    member(«text», «any», «value», «value»)`,
  /** What JSON can carry. */
  plain: lines`«small»
    «number»
    null
    '«unit»'.repeat(«size»)
    [«plain», «plain»]
    ({ z: «plain», '«word»': «plain», 1: true })
    chain(«small», (it) => [it], 1)
    new Array(«size»).fill({})`,
  key: lines`'k' + «small»
    'k' + «small»
    '«word»'
    '«unit»'.repeat(«size»)`,
  bytes: lines`new Array(«small»).fill(«small»)
    new Array(«size»).fill(255)
    [2, ...new Array(32).fill(«small»)]
    «plain»`,
  curve: words`p256 p384 p521 secp256k1 brainpoolP512r1 secp192k1 «word»`,
  fact: words`network parameters caller height timeMs transaction «word»`,
  code: words`NAME/it NAME/it governance/view runtime/invalid-arguments NAME/«unit»`,
  request: lines`ask('get', «key»)
    ask('get', «key», '«word»')
    ask('set', «key», «plain»)
    ask('set', «key», «value»)
    ask('delete', «key»)
    ask('emit', '«code»', «plain»)
    ask('fact', '«fact»')
    ask('sha256', «bytes»)
    ask('«verify»', «bytes», «bytes», «bytes», { curve: '«curve»', hash: 'sha256', encoding: 'compact' })
    ask(«plain», «plain», «plain»)
    host('["set","k1",' + («nested») + ']')
    host(«value»)`,
  verify: words`verifyEd25519 verifyP256 verifyEcdsa`,
  prototype: words`Object Array String Function Error Promise RegExp Number`,
  statement: lines`note(() => «value»)
    note(() => «value»)
    note(() => «reflection»)
    note(() => «request»)
    note(() => «request»)
    kept = Object(«value»)
    for (let i = 0; i < «size»; i++) { «statement» }
    for (let i = 0; i < «size»; i++) ask('set', 'k' + i, «plain»)
    for (;;) try { «statement» } catch {}
    for (const all = []; ; ) all.push(«value»)
    for (let i = 0; i < wide.length; i += 4096) wide[i] = 1
    try { «statement» } finally { «statement» }
    (function down(n) { if (n > 0) down(n - 1); else { «statement» } })(«size»)
    Object.defineProperty(«prototype».prototype, Reflect.ownKeys({ «hook»: 1 })[0], { get: «function», set: «function» })
    Object.setPrototypeOf(«prototype».prototype, «object»)
    Object.freeze(«object»)
    «global» = «value»
    buffer.resize(«small»)
    buffer.transfer()
    new FinalizationRegistry(«function»).register(«object», 1)
    Promise.resolve().then(«function»)
    throw «value»`,
  global: words`JSON.stringify JSON.parse String Error.prototype.toString RegExp.prototype.exec eval etalon
    String.prototype.slice String.prototype.toWellFormed`,
  /** The last message of a call. */
  answer: lines`encode(['done', notes])
    encode(['done', «plain»])
    encode(['done', [{ key: «key», value: «plain» }, «plain»].slice(0, «small»)])
    encode(['done', Array.from({ length: «size» }, (_, i) => ({ key: 'k' + i, value: i }))])
    encode(['refused', '«code»', «text»])
    encode(['invalid', «text»])
    encode(['list', «key», «number», «plain»])
    encode(['list', '', 100])
    '["done",' + («nested») + ']'
    «value»`,
}

/** Below this depth a rule takes its first line, which always leads to an end. */
const DEPTH_MAX = 5

/** Replaces each rule in a text. `«any»` is any number. */
export function expand(random: Random, text: string, depth = 0): string {
  return text.replace(/«(\w+)»/g, (_, rule: string) => {
    if (rule === 'any') return String(random.below(10_000))
    const options = RULES[rule] as readonly string[]
    const isWord = !options[0]?.includes('«')
    const line = depth < DEPTH_MAX || (isWord && depth < 2 * DEPTH_MAX) ? random.pick(options) : options[0]
    return expand(random, line as string, depth + 1)
  })
}

/** What the rules use. `builtIn` and `member` reach every function of the engine, also those that no rule names. */
export const TOOLS = `
var host, request, kept = {}, notes = [], buffer = new ArrayBuffer(64, { maxByteLength: 4096 })
var encode = JSON.stringify, ask = (...message) => host(encode(message))
var nest = (before, core, behind, n) => before.repeat(n) + core + behind.repeat(n)
var chain = (n, wrap, it) => { while (n-- > 0) it = wrap(it); return it }
var functionsOf = (it) => Reflect.ownKeys(it)
  .map((key) => Reflect.getOwnPropertyDescriptor(it, key).value).filter((value) => typeof value === 'function')
var builtIns = [globalThis, Math, Reflect, JSON, ...functionsOf(globalThis).flatMap((it) => [it, it.prototype ?? {}])]
  .flatMap(functionsOf)
var builtIn = (n) => builtIns[n % builtIns.length]
function member(it, n, ...args) {
  const own = Object.getPrototypeOf(it), all = [own, Object.getPrototypeOf(own) ?? {}].flatMap(functionsOf)
  return all[n % all.length].apply(it, args)
}
function note(run) {
  let text
  try { text = String(run()) } catch (error) { text = 'threw ' + error?.message }
  notes[notes.length % 8] = text.length + ' ' + text.slice(0, 200).toWellFormed()
}
`
