import { describe, expect, it } from 'vitest'
import { uploadCalls } from '../../src/contracts/code/store.ts'
import { encodeCanonical } from '../../src/contracts/engine/canonical.ts'
import { foundingVersions, runAlgorithm, TestNetwork } from '../../src/contracts/index.ts'
import { rawDataStatement } from '../../src/entries/client.ts'
import { answering, Bench, BRAKE, EMPTY, fileOf, KEY, LOAD, NET } from './measuring-bench.ts'
import { MEASURING_CASES } from './measuring-cases.ts'
import { testKey } from './pki-support.ts'
import { genesisOf, hashOf } from './support.ts'

/** Version 1.1.0: algorithms as code, and raw data that an instrument signs. */

describe('an algorithm deployed as code', () => {
  it('runs only once it is approved, and its result includes its code hash', async () => {
    const bench = new Bench()
    const proposed = bench.proposeCode(NET)
    bench.register('plain', 'scale')
    expect(bench.code('plain', LOAD).value).toMatchObject({ outcome: 'refused-version', reason: 'not-approved' })
    bench.approve(proposed, 'inmetro')
    bench.approve(proposed, 'body')
    bench.evict()
    const { value, events } = bench.code('plain', LOAD)
    const finding = { algorithm: 'code:own', codeHash: hashOf(NET), values: [{ value: '500' }], verdict: 'none' }
    expect(value).toMatchObject({ finding, origin: 'operator', signed: null })
    expect(events).toMatchObject([{ name: 'measuring/measured', data: { origin: 'operator', counter: 3 } }])
    expect(await bench.chain.ask('measuring.code', { code: hashOf(NET) })).toEqual({ ok: true, value: NET })
    expect(await bench.chain.ask('measuring.identify', { system: 'plain', height: 99 })).toMatchObject({
      value: { versions: [{ status: 'in-force' }] },
    })
  })

  it('cannot be run through the cheaper `measure` method or through a query', async () => {
    const bench = new Bench().withCode(fileOf('for (;;);'))
    expect(bench.measure('plain', '1.0.0', BRAKE).code).toBe('measuring/other-method')
    const hashes = { inputHash: hashOf(''), findingHash: hashOf('') }
    const asked = await bench.chain.ask('measuring.reevaluate', {
      software: 'scale',
      version: '1.0.0',
      inputs: {},
      ...hashes,
    })
    expect(asked).toMatchObject({ code: 'measuring/other-code', detail: expect.stringContaining('is code') })
    expect(bench.chain.faults).toEqual([])
    const { code, receipt } = bench.code('plain', LOAD)
    expect([code, receipt.detail]).toEqual(['runtime/contract-fault', expect.stringContaining('ran out of fuel')])
    expect(bench.chain.changes).toEqual([])
  })

  it('does not run if it was approved under measuring 1.0.0, which does not store code', () => {
    const bench = new Bench()
    bench.proposeCode(NET)
    bench.register('plain', 'scale')
    const key = 'software/scale/1.0.0'
    bench.plant(key, { ...(bench.value(key) as object), approved: { height: 1, timeMs: 1 } })
    expect(bench.code('plain', LOAD).value).toMatchObject({ reason: 'code-changed' })
  })

  it("can be evicted before it is approved, and does not count toward the manufacturer's quota until then", () => {
    const bench = new Bench()
    const proposed = bench.proposeCode(NET)
    expect(bench.value('kept-code/maker')).toBeUndefined()
    bench.evict()
    expect(bench.approve(proposed, 'inmetro').code).toBe('measuring/unknown-code')
  })

  it('has a budget of 9.8 million fuel', () => {
    const file = fileOf(`for (let n = JSON.parse(request)[0].n; n > 0; n--); return '["problem","none"]'`)
    const fuelOf = (n: number): number => runAlgorithm(file, { n }, {}).fuel
    const perTurn = (fuelOf(20_000) - fuelOf(10_000)) / 10_000
    const turnsFor = (fuel: number): number => 10_000 + Math.round((fuel - fuelOf(10_000)) / perTurn)
    expect(fuelOf(turnsFor(9_799_000))).toBeGreaterThan(9_798_000)
    expect(() => fuelOf(turnsFor(9_801_000))).toThrow('ran out of fuel')
  })

  it('receives the same raw data regardless of JSON key order', () => {
    const file = fileOf('return JSON.stringify(["problem", request])')
    expect(runAlgorithm(file, { b: 1, a: 2 }, {})).toMatchObject({ problem: '[{"a":2,"b":1},{}]' })
  })

  it('is charged fuel for loading its code, and uses the same fuel in runAlgorithm as in a test network', () => {
    const file = `${answering(EMPTY)}\nfor (let i = 0; i < 20000; i++);`
    const { fuel } = runAlgorithm(file, {}, {})
    expect(fuel).toBeGreaterThan(runAlgorithm(answering(EMPTY), {}, {}).fuel + 20_000)
    const network = new TestNetwork([])
    const version = { software: 'scale', version: '1.0.0', codeHash: hashOf(file) }
    for (const part of uploadCalls(file, version.codeHash)) network.submit('maker', 'measuring', 'upload', part)
    const proposed = network.submit('maker', 'measuring', 'proposeCode', {
      ...version,
      parameters: '{}',
      certificate: 'X',
    })
    const { parametersHash } = proposed.result as { parametersHash: string }
    network.submit('notified', 'measuring', 'approve', { ...version, parametersHash })
    network.submit('maker', 'measuring', 'register', { system: 's', software: 'scale' })
    expect(
      network.submit('maker', 'measuring', 'measureCode', { system: 's', version: '1.0.0', inputs: '{}' }),
    ).toMatchObject({ status: 'done', fuel })
  })

  const check = { rule: 'a', demand: 'b', holds: true }
  it('may return 32 checks with text of the maximum length', () => {
    const result = { ...EMPTY, checks: Array.from({ length: 32 }, () => ({ ...check, demand: 'a'.repeat(256) })) }
    expect(runAlgorithm(answering(result), {}, {})).toMatchObject(result)
  })

  it.each<[string, unknown]>([
    ['null', null],
    ['its own verdict', { ...EMPTY, verdict: 'conforming' }],
    ['its own code hash', { ...EMPTY, codeHash: '' }],
    ['a value as a number instead of a string', { ...EMPTY, values: [{ name: 'a', value: 1, unit: 'b' }] }],
    ['a value that is not a decimal', { ...EMPTY, values: [{ name: 'a', value: 'NaN', unit: 'b' }] }],
    ['a value with the reserved name "raw data"', { ...EMPTY, values: [{ name: 'raw data', value: '1', unit: 'b' }] }],
    ['a line feed', { ...EMPTY, checks: [{ ...check, demand: 'a\nb' }] }],
    ['a text direction override', { ...EMPTY, checks: [{ ...check, demand: '\u202e' }] }],
    ['a lone surrogate', { ...EMPTY, checks: [{ ...check, demand: '\ud800' }] }],
    ['a string of 257 characters', { ...EMPTY, checks: [{ ...check, demand: 'a'.repeat(257) }] }],
    ['too many checks', { ...EMPTY, checks: Array.from({ length: 33 }, () => check) }],
  ])('may not return %s', (_, result) => {
    expect(() => runAlgorithm(answering(result), {}, {})).toThrow('its answer is malformed')
  })

  it.each(['{"gram":1,"gram":900}', '{"gram":900.5}', '[]', '{'])('is not run on the invalid raw data %s', (inputs) => {
    expect(new Bench().withCode().code('plain', {}, { inputs }).code).toBe('measuring/bad-input')
  })

  it('cannot access the ledger', () => {
    expect(() => runAlgorithm(fileOf('return host("[]")'), {}, {})).toThrow('cannot use the ledger')
  })

  it("counts toward the manufacturer's quota even if no approval is needed, and only once if several versions share it", () => {
    const bench = new Bench({ parameters: { ...genesisOf().parameters, endorsements: 0 } })
    bench.plant('kept-code/maker', 255)
    expect(bench.proposeCode(NET).value).toMatchObject({ status: 'approved' })
    expect(bench.proposeCode(NET, { version: '1.0.1' }).code).toBe('')
    expect(bench.proposeCode(answering(EMPTY), { version: '1.0.2' }).code).toBe('measuring/too-much-code')
    expect(bench.value(`code/${hashOf(NET)}`)).toMatchObject({ isApproved: true })
  })
})

describe.each(['scale', 'brake'])('for the "%s" system, signed raw data', (system) => {
  const inputs = system === 'scale' ? LOAD : BRAKE

  it('gives a result that identifies the instrument and reports how many counters were skipped', () => {
    const bench = new Bench().withInstrument()
    const first = { origin: 'instrument', signed: { instrument: 'meter', key: 1, counter: 5, gap: 0 } }
    expect(bench.signed(system, 5)).toMatchObject({ value: first, events: [{ data: first }] })
    expect(bench.signed(system, 8).value).toMatchObject({ signed: { gap: 2 } })
  })

  it('cannot reuse a counter, even with another system, version or key', () => {
    const bench = new Bench({ contracts: { ...foundingVersions(), measuring: '1.2.0' } }).withInstrument()
    expect(bench.signed(system, 5, { version: '9.0.0' }).value).toMatchObject({ outcome: 'refused-version' })
    expect(bench.signed(system, 5).value).toMatchObject({ outcome: 'measured' })
    const other = system === 'scale' ? 'brake' : 'scale'
    const next = testKey('ed25519', 2)
    bench.approved('brake-1', '2.0.0')
    const again = [bench.signed(system, 5), bench.signed(system, 4), bench.signed(other, 5)]
    again.push(bench.signed('brake', 5, { version: '2.0.0' }))
    bench.chain.rotate('meter', KEY, next)
    again.push(bench.signed(system, 5, { signed: bench.sign(system, 5, inputs, {}, next) }))
    expect(new Set(again.map(({ code }) => code))).toEqual(new Set(['measuring/counter-used']))
    expect(bench.signed(system, 6).code).toBe('measuring/bad-signature')
  })

  it('gives a result that identifies the signing key', () => {
    const bench = new Bench().withInstrument()
    const next = testKey('ed25519', 2)
    bench.chain.rotate('meter', KEY, next)
    const { value } = bench.signed(system, 1, { signed: bench.sign(system, 1, inputs, {}, next) })
    expect(value).toMatchObject({ signed: { key: 2 } })
  })

  it('is refused if the signature covers another network, instrument, system, counter or input', () => {
    const bench = new Bench().withInstrument()
    for (const changes of [
      { network: hashOf('') },
      { instrument: 'b' },
      { system: 'b' },
      { counter: 2 },
      { inputs: {} },
    ])
      expect(bench.signed(system, 1, { signed: bench.sign(system, 1, inputs, changes) }).code).toBe(
        'measuring/bad-signature',
      )
  })

  it('is refused if the signing key is suspended', () => {
    const bench = new Bench().withInstrument()
    bench.chain.suspend('meter')
    expect(bench.signed(system, 1).code).toBe('measuring/key-not-valid')
  })

  it('is required, so measure and measureCode both refuse unsigned data', () => {
    const bench = new Bench().withInstrument()
    expect(bench.measure(system, '1.0.0', BRAKE).code).toBe('measuring/unsigned')
    expect(bench.code(system, inputs).code).toBe('measuring/unsigned')
  })
})

it('the raw data statement that an instrument signs has six lines: header, network, instrument, system, counter and inputs', () => {
  const statement = rawDataStatement({
    network: 'ab',
    instrument: 'i',
    system: 's',
    counter: 7,
    inputs: { b: 'é', a: [1] },
  })
  expect(statement).toBe('etalon measuring raw data 1\nab\ni\ns\n7\n{"a":[1],"b":"é"}')
})

it('the raw data statement uses the same canonical JSON as the contracts', () => {
  const inputs = { 10: [{ z: null, y: -1 }], 9: true, '\uffff': '"\n', '\u{1f600}': {} }
  const statement = rawDataStatement({ network: 'ab', instrument: 'i', system: 's', counter: 7, inputs })
  expect(statement.split('\n').slice(5)).toEqual([encodeCanonical(inputs)])
})

it("measuring 1.0.0 supports neither deployed algorithms nor signing instruments, and does not report the data's origin", () => {
  const bench = new Bench({ contracts: { ...foundingVersions(), measuring: '1.0.0' } })
  bench.approved('brake-2', '1.0.0')
  expect(bench.register('b', 'brake', { instrument: 'meter' }).code).toBe('runtime/invalid-arguments')
  bench.register('b', 'brake')
  expect(bench.code('b', LOAD).code).toBe('runtime/unknown-method')
  const { value } = bench.measure('b', '1.0.0', BRAKE)
  expect([value.outcome, value.origin]).toEqual(['measured', undefined])
})

it.each(Object.entries(MEASURING_CASES))(
  'the latest measuring version gives the same refusal as 1.0.0: %s',
  async (name, produce) => {
    expect(await produce(new Bench().chain)).toBe(name.split(' ')[1])
  },
)
