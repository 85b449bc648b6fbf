import { possessionStatement, rotationStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { CAR } from '../../contracts/measuring-support.ts'
import type { Call, Driver } from '../driver.ts'
import {
  approval,
  approveVersion,
  INSTRUMENT_KEY,
  installSystems,
  measureSigned,
  proposeCode,
  runAlgorithms,
  signedBy,
  switchMeasuring,
} from '../generate/algorithms.ts'
import { algorithmFile, contractFile, uploads } from '../generate/code.ts'
import { call, keyAt } from '../generate/network.ts'
import { sha256, World } from '../generate/world.ts'

/** What measuring has from version 1.1.0 on. Each part expects the systems of `installSystems`. */

const LOAD = { gram: 700 }
const BRAKE = { brake: CAR }
const EMPTY = { values: [], checks: [], amounts: [] }
const KINDS = [
  ['scale', LOAD],
  ['brake', BRAKE],
] as const

const upload = (file: string, parts?: number): Call[] => uploads('measuring', 'maker', file, parts)
const measurePlain = (version: string, inputs = JSON.stringify(LOAD)): Call =>
  call('measuring.measureCode', 'grid', { system: 'plain', version, inputs })
const evict = (): Call[] => ['w', 'x', 'y', 'z'].flatMap((name) => upload(algorithmFile(name)))

async function proposals(driver: Driver): Promise<void> {
  const file = algorithmFile('next')
  await driver.tryEach([
    ...upload(contractFile('probe', '1.0.0')),
    ...upload(file, 2).slice(1),
    ...uploads('measuring', 'grid', file),
    proposeCode(file, '2.0.0'),
  ])
  await driver.ask('measuring.code', { code: sha256(file) })
  await driver.must(...upload(file, 2))
  const padded = (length: number): string => '{}'.padEnd(length)
  await driver.tryEach([
    ...['[]', '{', '{"a":1.5}', '{"a":1,"a":2}', padded(8_192), padded(8_193)].map((parameters) =>
      proposeCode(file, '2.0.0', { parameters }),
    ),
    proposeCode(file, '1.0.0'),
    proposeCode(file, '2.0.0', { supersedes: '9.0.0' }),
    { ...proposeCode(file, '2.0.0'), from: 'rival' },
  ])
  await driver.must(proposeCode(file, '2.0.0', { supersedes: '1.0.0' }))
  await driver.aside(() => driver.block([measurePlain('2.0.0'), ...evict(), approval(driver, 'scale', '2.0.0')]))
  await driver.must(approval(driver, 'scale', '2.0.0'), ...evict(), measurePlain('1.0.0'), measurePlain('2.0.0'))
  await driver.block([proposeCode(file, '3.0.0', { supersedes: '1.0.0' })])
  await driver.ask('measuring.identify', { system: 'plain', height: driver.height })
  const hashes = { inputHash: sha256(''), findingHash: sha256('') }
  await driver.ask('measuring.reevaluate', { software: 'scale', version: '2.0.0', inputs: {}, ...hashes })
}

/** Answers at the limits of a result, and code that fails. */
async function answers(driver: Driver): Promise<void> {
  const check = { rule: 'a', demand: 'b', holds: true }
  const value = { name: 'a', value: '-0.5', unit: 'b' }
  const results = [
    ...[null, EMPTY, { ...EMPTY, verdict: 'conforming' }],
    ...[32, 33].map((length) => ({ ...EMPTY, checks: Array.from({ length }, () => check) })),
    ...['', 'a'.repeat(256), 'a'.repeat(257), 'a\nb', '\u202e', '\ud800', 'ß'].map((demand) => ({
      ...EMPTY,
      checks: [{ ...check, demand }],
    })),
    ...['01', '1.', '1e3', '9'.repeat(40), '9'.repeat(41)].map((it) => ({
      ...EMPTY,
      values: [{ ...value, value: it }],
    })),
    { ...EMPTY, values: [{ ...value, uncertainty: '1', coverageFactor: '2', distribution: 'normal' }] },
    ...['EUR', 'eur'].map((currency) => ({ ...EMPTY, amounts: [{ name: 'fare', amount: '1.50', currency }] })),
  ]
  const bodies = [
    ...results.map((result) => `return ${JSON.stringify(JSON.stringify(['done', result]))}`),
    ...['return JSON.stringify(["problem", request])', 'return host("[]")', 'throw new Error("no")', 'for (;;);'],
  ]
  for (const body of bodies) {
    const file = algorithmFile('odd', body)
    await driver.aside(async () => {
      await approveVersion(driver, ...upload(file), proposeCode(file, '2.0.0'))
      await driver.block([measurePlain('2.0.0', '{"b":1,"a":2}')])
    })
  }
  const padded = [40_000, 40_001].map((length) => JSON.stringify(LOAD).padEnd(length))
  await driver.block(['{"gram":1}', '{"gram":900.5}', '[]', '{', ...padded].map((it) => measurePlain('1.0.0', it)))
}

/** Bisects to the longest loop that the fuel of a measurement pays for. */
async function fuel(driver: Driver): Promise<void> {
  const done = JSON.stringify(JSON.stringify(['done', EMPTY]))
  const file = algorithmFile('loop', `for (let n = JSON.parse(request)[0].n; n > 0; n--); return ${done}`)
  await approveVersion(driver, ...upload(file), proposeCode(file, '2.0.0'))
  let [paid, unpaid] = [1, 2 ** 20]
  while (unpaid - paid > 1) {
    const n = (paid + unpaid) >> 1
    const { transactions: [executed] = [] } = await driver.block([measurePlain('2.0.0', JSON.stringify({ n }))])
    if (executed !== undefined && 'code' in executed && executed.code === '') paid = n
    else unpaid = n
  }
}

async function instruments(driver: Driver): Promise<void> {
  const register = (from: string, instrument: string): Call =>
    call('measuring.register', from, { system: 'other', software: 'scale', instrument })
  await driver.tryEach([register('grid', 'none'), register('oil', 'sensor'), register('maker', 'sensor')])
  await driver.must(call('measuring.register', 'grid', { system: 'lane', software: 'brake' }))
  for (const [system, inputs] of KINDS) {
    const measure = (counter: number, more?: object): Call => measureSigned(driver, system, counter, inputs, more)
    await driver.tryEach([
      ...['none', 'plain', 'lane'].map((other) => measure(1, { system: other })),
      measureSigned(driver, system === 'scale' ? 'brake' : 'scale', 1, inputs),
      measureSigned(
        driver,
        system,
        1,
        system === 'scale' ? { gram: 1 } : { brake: { ...CAR, axles: [{ ...CAR.axles[0], weightNewton: 0 }] } },
      ),
      measure(1, { signed: undefined }),
      measure(1, { signed: signedBy(driver, system, 1, {}, INSTRUMENT_KEY) }),
      { ...measure(1), from: 'oil' },
    ])
    await driver.aside(() =>
      driver.block([measure(5, { version: '9.0.0' }), ...[5, 5, 4, 6, 9].map((it) => measure(it))]),
    )
    for (const first of [
      call('pki.suspend', 'inmetro', { instrument: 'sensor', reason: 'test' }),
      call('measuring.retire', 'grid', { system, reason: 'old' }),
    ])
      await driver.aside(() => driver.block([first, measure(1)]))
  }
  await driver.tryEach(
    ['plain', 'brake'].map((system) => call('measuring.measure', 'grid', { system, version: '1.0.0', inputs: BRAKE })),
  )
}

/** A result names the key that signed, and a new key does not let a counter count again. */
async function rotation(driver: Driver): Promise<void> {
  const [instrument, next] = ['sensor', keyAt('p256', 4_101)]
  const proofs = {
    possession: next.sign(possessionStatement('maker', instrument, next.key)),
    coSignature: INSTRUMENT_KEY.sign(rotationStatement(instrument, next.key)),
  }
  await driver.must(
    measureSigned(driver, 'scale', 5, LOAD),
    call('pki.rotate', 'maker', { instrument, publicKey: next.key, curve: 'p256', ...proofs }),
  )
  const withNext = (counter: number): Call =>
    measureSigned(driver, 'scale', counter, LOAD, { signed: signedBy(driver, 'scale', counter, LOAD, next) })
  await driver.block([measureSigned(driver, 'scale', 6, LOAD), withNext(5), withNext(6)])
}

async function mostFiles(driver: Driver): Promise<void> {
  const fileOf = (i: number): string => algorithmFile(`a${i}`, '')
  const proposed = (i: number): Call[] => [...upload(fileOf(i)), proposeCode(fileOf(i), `2.${i}.0`)]
  for (let i = 1; i < 255; i++) await approveVersion(driver, ...proposed(i))
  await driver.must(...proposed(255), ...proposed(256))
  await driver.block([
    ...[255, 256].map((i) => approval(driver, 'scale', `2.${i}.0`)),
    ...proposed(257),
    proposeCode(fileOf(1), '3.0.0'),
  ])
}

/** Version 1.0.0 can approve code, but does not keep it, so that code never runs. */
async function earlierVersion(driver: Driver): Promise<void> {
  const file = algorithmFile('next')
  await driver.must(...upload(file), proposeCode(file, '2.0.0'))
  await switchMeasuring(driver, '1.0.0')
  await driver.block([approval(driver, 'scale', '2.0.0'), measurePlain('1.0.0')])
  await switchMeasuring(driver)
  await driver.must(measurePlain('1.0.0'), measurePlain('2.0.0'))
  await driver.ask('measuring.identify', { system: 'plain', height: driver.height })
}

export async function measuringCodeScenario(driver: Driver): Promise<void> {
  await driver.aside(() => runAlgorithms(new World(driver, 1), 20))
  await installSystems(driver)
  for (const part of [proposals, answers, fuel, instruments, rotation, mostFiles, earlierVersion])
    await driver.aside(() => part(driver))
}
