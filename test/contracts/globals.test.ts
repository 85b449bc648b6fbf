import { execFileSync } from 'node:child_process'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { defineContract, TestNetwork } from '../../src/contracts/index.ts'

/** Classifies every global of Node: either it reads nothing from the machine, or the determinism check stops its use. */

const words = (text: string): string[] => text.trim().split(/\s+/)

/**
 * These compute only from their inputs. Streams, responses and `crypto.subtle` give their results through promises,
 * which a method cannot await, and some classes have no instances besides those listed in `READS`.
 */
const HARMLESS = words(`
  AbortController AggregateError ArrayBuffer AsyncDisposableStack BigInt64Array BigUint64Array Blob Boolean
  ByteLengthQueuingStrategy CompressionStream CountQueuingStrategy Crypto CryptoKey DOMException DataView
  DecompressionStream DisposableStack Error EvalError EventTarget Float16Array Float32Array Float64Array FormData
  Function Headers Infinity Int16Array Int32Array Int8Array Iterator JSON Map MessagePort NaN Navigator Object
  Performance PerformanceObserverEntryList Promise Proxy QuotaExceededError RangeError ReadableByteStreamController
  ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController
  ReadableStreamDefaultReader ReferenceError Reflect RegExp Request Response Set SharedArrayBuffer Storage SubtleCrypto
  SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream
  TransformStreamDefaultController TypeError URIError URLPattern URLSearchParams Uint16Array Uint32Array Uint8Array
  Uint8ClampedArray WeakMap WeakSet WebAssembly WritableStream WritableStreamDefaultController
  WritableStreamDefaultWriter atob btoa clearImmediate clearInterval clearTimeout console decodeURI decodeURIComponent
  encodeURI encodeURIComponent escape eval global globalThis isFinite isNaN parseFloat parseInt structuredClone
  undefined unescape`)

/** These read the machine only as instances of another class. */
const SUBCLASSES = {
  Event: words('CloseEvent CustomEvent ErrorEvent MessageEvent'),
  PerformanceEntry: words('PerformanceMark PerformanceMeasure PerformanceResourceTiming'),
}

const [CLOCK, ZONE, LOCALE, RANDOM] = ['the clock', 'the time zone', 'the locale', 'random numbers']
const [HOST, MEMORY, BACKGROUND] = [
  'a property of the machine',
  'uninitialized memory or garbage',
  'a timer, the network',
]
const ENVIRONMENT = 'a variable of the environment'

const instant = Temporal.Instant.fromEpochMilliseconds(0)
const zoned = instant.toZonedDateTimeISO('UTC')
const years = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' })
const kept = new WeakRef(years)
const nothing = () => undefined

// Reading `localStorage` without a file prints a warning.
const warning = vi.spyOn(process, 'emitWarning').mockImplementation(nothing)
afterAll(() => warning.mockRestore())

/** Handlers by the global that they use. Most give the same result twice, so that only a shifted run reveals them. */
const READS: Record<string, [cause: string, handler: () => unknown][]> = {
  AbortSignal: [[BACKGROUND, () => AbortSignal.timeout(1).aborted]],
  Array: [[LOCALE, () => [1234].toLocaleString()]],
  Atomics: [
    [HOST, () => Atomics.isLockFree(8)],
    [BACKGROUND, () => Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 1).async],
  ],
  BigInt: [[LOCALE, () => 5n.toLocaleString()]],
  BroadcastChannel: [[BACKGROUND, () => new BroadcastChannel('probe').close()]],
  Buffer: [
    [MEMORY, () => Buffer.allocUnsafe(64).every((it) => it === 0xff)],
    [MEMORY, () => Buffer.allocUnsafeSlow(64).every((it) => it === 0xff)],
  ],
  Date: [
    [CLOCK, () => Date().slice(11, 15)],
    [CLOCK, () => new new Date(0).constructor().getUTCFullYear()],
    [ZONE, () => Date.parse('2026-01-01T00:00')],
    [ZONE, () => new Date('2026/1/1').getTime()],
    [ZONE, () => new Date(0).getYear()],
    [ZONE, () => new Date(0).setMinutes(0)],
    [ZONE, () => `${new Date(0)}`],
    [ZONE, () => new Date(0).toLocaleTimeString('en')],
    [LOCALE, () => new Date(0).toLocaleDateString(undefined, { timeZone: 'UTC' })],
    [LOCALE, () => new Date(0).toLocaleTimeString([], { timeZone: 'UTC' })],
  ],
  Event: [[CLOCK, () => new CustomEvent('probe').timeStamp > 1e12]],
  File: [[CLOCK, () => new File([], 'probe').lastModified > 1e12]],
  FinalizationRegistry: [[BACKGROUND, () => new FinalizationRegistry(nothing).register({}, 1)]],
  Intl: [
    [CLOCK, () => years.format()],
    [CLOCK, () => years.formatToParts()],
    [ZONE, () => Intl.DateTimeFormat().resolvedOptions().timeZone],
    [LOCALE, () => new Intl.NumberFormat('zz').format(5)],
    [LOCALE, () => new Intl.PluralRules().select(2)],
    [HOST, () => Intl.supportedValuesOf('timeZone').length],
  ],
  Math: [[RANDOM, () => Math.random() < 1e-9]],
  MessageChannel: [[BACKGROUND, () => new MessageChannel().port1.close()]],
  Number: [[LOCALE, () => (5).toLocaleString()]],
  PerformanceEntry: [
    [CLOCK, () => new PerformanceMark('probe').startTime > 1e12],
    [CLOCK, () => performance.measure('probe').duration > 1e12],
  ],
  PerformanceObserver: [[BACKGROUND, () => new PerformanceObserver(nothing).disconnect()]],
  String: [
    [LOCALE, () => 'ä'.localeCompare('z')],
    [LOCALE, () => 'i'.toLocaleUpperCase()],
    [LOCALE, () => 'I'.toLocaleLowerCase()],
  ],
  Temporal: [
    [CLOCK, () => Temporal.Now.instant().epochMilliseconds > 1e12],
    [CLOCK, () => Temporal.Now.plainDateISO('UTC').year],
    [CLOCK, () => Temporal.Now.plainDateTimeISO('UTC').year],
    [CLOCK, () => Temporal.Now.plainTimeISO('UTC').hour],
    [CLOCK, () => Temporal.Now.zonedDateTimeISO('UTC').year],
    [ZONE, () => Temporal.Now.timeZoneId()],
    [ZONE, () => Temporal.Now.zonedDateTimeISO().timeZoneId],
    [ZONE, () => instant.toLocaleString('en')],
  ],
  URL: [['something outside the ledger', () => URL.createObjectURL(new Blob([]))]],
  WeakRef: [[MEMORY, () => kept.deref() === undefined]],
  WebSocket: [[BACKGROUND, () => refuses(() => new WebSocket('no URL'))]],
  crypto: [
    [RANDOM, () => crypto.getRandomValues(new Uint32Array(2)).every((it) => it === 0)],
    [RANDOM, () => crypto.randomUUID().startsWith('ffffffff')],
  ],
  fetch: [[BACKGROUND, () => void fetch('data:,').catch(nothing)]],
  localStorage: [[BACKGROUND, () => typeof localStorage]],
  navigator: [
    [HOST, () => navigator.hardwareConcurrency > 4_096],
    [HOST, () => navigator.language.startsWith('de')],
    [HOST, () => navigator.languages.join()],
    [HOST, () => navigator.userAgent],
  ],
  performance: [
    [CLOCK, () => Math.trunc(performance.timeOrigin)],
    [HOST, () => Math.trunc(performance.nodeTiming.nodeStart)],
    [CLOCK, () => performance.eventLoopUtilization().active > 1e12],
  ],
  process: [
    [CLOCK, () => process.hrtime()[0] > 1e9],
    [ENVIRONMENT, () => 'PROBE_RATE' in process.env],
    [ENVIRONMENT, () => Object.hasOwn(process.env, 'PROBE_RATE')],
    [ENVIRONMENT, () => Reflect.ownKeys(process.env).length],
    [HOST, () => process.pid % 2],
    [HOST, () => process.platform === 'win32'],
    [HOST, () => process.cwd()],
    [HOST, () => process.argv.length],
    [HOST, () => JSON.stringify(process.versions)],
    [HOST, () => process.memoryUsage().heapUsed > 1e12],
    [HOST, () => process.memoryUsage.rss() > 1e12],
    [BACKGROUND, () => process.nextTick(nothing)],
  ],
  queueMicrotask: [[BACKGROUND, () => queueMicrotask(nothing)]],
  sessionStorage: [[BACKGROUND, () => sessionStorage.getItem('probe')]],
  setImmediate: [[BACKGROUND, () => clearImmediate(setImmediate(nothing))]],
  setInterval: [[BACKGROUND, () => clearInterval(setInterval(nothing))]],
  setTimeout: [[BACKGROUND, () => clearTimeout(setTimeout(nothing))]],
}

function refuses(code: () => unknown): string | undefined {
  try {
    code()
  } catch (error) {
    return error.name
  }
}

const call = (handler: () => unknown) =>
  new TestNetwork([defineContract({ name: 'probe', methods: { call: { handler } } })]).submit(
    'maker',
    'probe',
    'call',
    {},
  )

describe("Node's globals", () => {
  it('are all classified. Add a new one to a source in src/base/surroundings, unless it is harmless', () => {
    // Ask a new process, because the test runner adds globals.
    const input = 'console.log(Object.getOwnPropertyNames(globalThis).join(" "))'
    const url = `data:text/javascript,${encodeURIComponent(`${input};process.exit()`)}`
    const names = words(execFileSync(process.execPath, ['--import', url, '-'], { encoding: 'utf8', input: '' }))
    expect(names.sort()).toEqual([...HARMLESS, ...Object.keys(READS), ...Object.values(SUBCLASSES).flat()].sort())
    for (const [base, classes] of Object.entries(SUBCLASSES))
      for (const name of classes) expect(globalThis[name].prototype).toBeInstanceOf(globalThis[base])
  })

  it('have no unknown way to read the time or randomness', () => {
    const membersOf = (owner: object) => Object.getOwnPropertyNames(owner).sort()
    expect(membersOf(Temporal.Now)).toEqual(
      words('instant plainDateISO plainDateTimeISO plainTimeISO timeZoneId zonedDateTimeISO'),
    )
    expect(membersOf(Crypto.prototype)).toEqual(words('constructor getRandomValues randomUUID subtle'))
  })
})

describe('the determinism check', () => {
  const services = Object.getOwnPropertyNames(Intl).filter((name) => 'supportedLocalesOf' in Intl[name])
  const date = zoned.toPlainDate()
  const temporals = {
    Duration: Temporal.Duration.from({ days: 2 }),
    Instant: instant,
    PlainDate: date,
    PlainDateTime: zoned.toPlainDateTime(),
    PlainMonthDay: date.withCalendar('gregory').toPlainMonthDay(),
    PlainTime: zoned.toPlainTime(),
    PlainYearMonth: date.withCalendar('gregory').toPlainYearMonth(),
    ZonedDateTime: zoned,
  }

  it.each(Object.values(READS).flatMap((all) => all.map(([cause, handler]) => [`${handler}`, cause, handler])))(
    'stops %s',
    (_, cause, handler) => expect(call(handler).fault?.message).toContain(`depends on ${cause}`),
  )

  it.each(services)('stops Intl.%s with the default locale', (name) => {
    const options = name === 'DisplayNames' ? { type: 'region' } : {}
    expect(call(() => new Intl[name](undefined, options).resolvedOptions().locale).fault?.message).toContain(LOCALE)
  })

  it.each(Object.getOwnPropertyNames(Temporal).filter((name) => name !== 'Now'))(
    'stops Temporal.%s with the default locale',
    (name) => {
      const options = name === 'Instant' ? { timeZone: 'UTC' } : {}
      expect(call(() => temporals[name].toLocaleString(undefined, options)).fault?.message).toContain(LOCALE)
    },
  )

  it.each(
    [
      () => Temporal.PlainDate.from('2026-01-31').add({ months: 1 }).toString(),
      () => instant.toZonedDateTimeISO('Europe/Berlin').startOfDay().until(zoned).total('minutes'),
      () => zoned.toLocaleString('de-DE'),
      () => new Intl.DateTimeFormat('de', { timeZone: 'UTC' }).format(0),
      () => [new Intl.NumberFormat('en').format(1234), 'ä'.localeCompare('z', 'de'), 'i'.toLocaleUpperCase('en')],
      () => ['2026-01-01', '2026-01-01T00:00Z', '2026-01-01T00:00:00.5-01:00'].map((it) => new Date(it).getTime()),
      () => [Date.parse('Thu, 01 Jan 2026 00:00:00 GMT'), Date.UTC(2026, 0)],
      () => new Date(0).setMinutes(new Date(0).getMinutes() + 5),
      () => [new Date(0) instanceof Date, new Date(0).constructor === Date, structuredClone(new Date(5)).getTime()],
      () => new File([], 'probe', { lastModified: 5 }).lastModified,
      () => Buffer.allocUnsafe(4).fill(1).toString('hex') + Buffer.from('pooled').toString('hex'),
      () => void `${process.pid} ${process.versions.node.split('.')} ${navigator.language} ${Temporal.Now.instant()}`,
      () => process.getBuiltinModule('node:crypto').hash('sha256', 'probe'),
    ].map((handler) => [`${handler}`, handler]),
  )('accepts %s, and does not change its result', (_, handler) => {
    const { status, result } = call(handler)
    expect([status, result ?? null]).toEqual(['done', handler() ?? null])
  })

  it('restores every built-in', () => {
    const owners = [globalThis, Intl, Temporal.Now, Date, Date.prototype, String.prototype, crypto, performance, Buffer]
    const describeAll = () => owners.map((owner) => Object.getOwnPropertyDescriptors(owner))
    call(() => null)
    const before = describeAll()
    call(() => [Date.now(), process.pid, 'i'.toLocaleUpperCase()].length)
    for (const [i, after] of describeAll().entries()) {
      expect(Object.keys(after)).toEqual(Object.keys(before[i]))
      const changed = Object.keys(after).filter((name) =>
        ['value', 'get', 'set', 'enumerable'].some((part) => !Object.is(after[name][part], before[i][name][part])),
      )
      expect(changed).toEqual([])
    }
  })
})
