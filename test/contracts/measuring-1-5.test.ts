import { describe, expect, it } from 'vitest'
import { answering, BRAKE, EMPTY, LOAD } from './measuring-bench.ts'
import { DeviceBench, GAIN, OFFSET } from './measuring-devices.ts'
import type { Result } from './support.ts'

/** Version 1.5.0: no result ignores a stored value unless its version retires it, and a change names its counter. */

const outcomeOf = ({ code, receipt }: Result) => `${code} ${receipt.detail}`.trim()
const RETIRING = { retiredParameters: ['gainPpm'] }

/** Both systems have gainPpm 10 from the factory. */
function calibrated(version = '1.5.0'): DeviceBench {
  const bench = new DeviceBench().switchTo(version).withDevice()
  for (const system of ['flat', 'metered']) expect(bench.calibrate({ gainPpm: 10 }, 'maker', { system }).code).toBe('')
  return bench
}

type Terms = { readonly software: string; readonly version: string }
const program = (bench: DeviceBench, terms: Terms) => bench.proposeProgram({ parameters: '{"base":7}', ...terms })
const shipped = (bench: DeviceBench, terms: Terms) => bench.propose('brake-2', terms.version, terms)
const code = (bench: DeviceBench, terms: Terms) => bench.proposeCode(answering(EMPTY), terms)

/** Approves version 2.0.0, which has no device parameters. */
function update(
  bench: DeviceBench,
  propose: typeof program,
  retiring = {},
  terms: object = { supersedes: '1.0.0' },
): DeviceBench {
  const proposed = propose(bench, { software: 'heat', version: '2.0.0', ...terms, ...retiring })
  for (const from of ['inmetro', 'body']) expect(bench.approve(proposed, from, retiring).code).toBe('')
  return bench
}

describe('an update that drops a device parameter', () => {
  const version = '2.0.0'
  const METHODS = [
    ['measureAttested', program, (bench: DeviceBench) => bench.recordWith({}, version)],
    ['measure', shipped, (bench: DeviceBench) => bench.measure('flat', version, BRAKE)],
    ['measureSigned', shipped, (bench: DeviceBench) => bench.signed('metered', 1, { version })],
    ['measureCode', code, (bench: DeviceBench) => bench.code('flat', LOAD, { version })],
  ] as const

  it.each(METHODS)('gets results from %s only if it was approved as retiring it', (_, propose, measure) => {
    expect(outcomeOf(measure(update(calibrated(), propose)))).toMatch(
      /^measuring\/not-calibrated 2.0.0 ignores the device value gainPpm.*--retire-parameter/,
    )
    expect(measure(update(calibrated(), propose, RETIRING)).value.outcome).toBe('measured')
  })

  it('stops measuring calibrated systems when the network switches from 1.4.0', () => {
    const bench = update(calibrated('1.4.0'), shipped)
    expect(bench.measure('flat', version, BRAKE).code).toBe('')
    expect(bench.switchTo('1.5.0').measure('flat', version, BRAKE).code).toBe('measuring/not-calibrated')
    bench.register('new', 'heat')
    expect(bench.measure('new', version, BRAKE).code).toBe('')
    bench.withdrawAs('body', version)
    expect(bench.measure('flat', version, BRAKE).value.outcome).toBe('refused-version')
  })

  it('is not excused by retiring another parameter', () => {
    const bench = update(calibrated(), shipped, { retiredParameters: ['offset'] })
    expect(bench.measure('flat', version, BRAKE).code).toBe('measuring/not-calibrated')
  })

  it('gives the operator no choice while a version that applies the value is in force', () => {
    const bench = update(calibrated(), shipped, RETIRING, {})
    expect(outcomeOf(bench.measure('flat', version, BRAKE))).toContain('which 1.0.0 applies')
  })

  it('needs approvals that cite exactly the retired parameters', () => {
    const bench = calibrated()
    const proposed = shipped(bench, { software: 'heat', version, ...RETIRING })
    expect(proposed.value).toMatchObject(RETIRING)
    for (const cited of [{}, { retiredParameters: ['gainPpm', 'offset'] }])
      expect(bench.approve(proposed, 'body', cited).code).toBe('measuring/other-parameters')
  })

  it('cannot retire a parameter that it declares', () => {
    expect(calibrated().proposeDeclaring([GAIN], { version, ...RETIRING }).code).toBe('measuring/bad-parameters')
  })
})

describe('a first value for a version that is not in force yet', () => {
  function prepared(blocksAhead: number): DeviceBench {
    const bench = calibrated()
    const allowedFrom = bench.chain.height + blocksAhead
    bench.approveDeclaring([GAIN, OFFSET], { version: '3.0.0', allowedFrom })
    return bench
  }

  it('does not stop the current version', () => {
    const bench = prepared(1_000_000)
    expect(bench.calibrate({ offset: 3 }, 'maker', { version: '3.0.0' }).code).toBe('')
    expect(bench.recordWith({ gainPpm: 10 }).code).toBe('')
  })

  it("counts from that version's first height, even if the version is withdrawn afterwards", () => {
    const bench = prepared(20)
    expect(bench.calibrate({ offset: 3 }, 'maker', { version: '3.0.0' }).code).toBe('')
    for (let i = 0; i < 20; i++) bench.recordWith({ gainPpm: 10 })
    bench.withdrawAs('body', '3.0.0')
    expect(outcomeOf(bench.recordWith({ gainPpm: 10 }))).toContain('ignores the device value offset;')
  })

  it('counts at once if the current version applies it too', () => {
    const bench = prepared(1_000_000)
    bench.register('new', 'heat')
    expect(bench.calibrate({ gainPpm: 1 }, 'maker', { system: 'new', version: '3.0.0' }).code).toBe('')
    expect(update(bench, shipped).measure('new', '2.0.0', BRAKE).code).toBe('measuring/not-calibrated')
  })
})

it("a change of an instrument's values needs its counter, unlike first values and systems without an instrument", () => {
  const bench = calibrated()
  expect(outcomeOf(bench.calibrateMeter({ gainPpm: 20 }, 'body'))).toMatch(/^measuring\/no-counter .*--from-counter/)
  expect(bench.calibrateMeter({ gainPpm: 20 }, 'maker').code).toBe('measuring/sealed')
  expect(bench.calibrateMeter({ gainPpm: 20 }, 'body', { fromCounter: 5 }).value.revision).toBe(2)
  expect(bench.recordSignedWith(4, { gainPpm: 10 }).code).toBe('')
  expect(bench.calibrate({ gainPpm: 20 }, 'body').code).toBe('')
})
