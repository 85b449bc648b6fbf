import { describe, expect, it } from 'vitest'
import { DEFAULT_PARAMETERS } from '../../src/protocol/codec/genesis.ts'
import { BRAKE } from './measuring-bench.ts'
import { DeviceBench, GAIN, OFFSET } from './measuring-devices.ts'
import { testKey } from './pki-support.ts'
import type { Result } from './support.ts'

/** Version 1.4.0: calibrations that apply from a counter, limits on operators, and findings on the instrument. */

const outcomeOf = ({ code, receipt }: Result) => `${code} ${receipt.detail}`.trim()

/** The instrument `meter` has gainPpm 10 from the factory. */
function calibrated(version = '1.4.0'): DeviceBench {
  const bench = new DeviceBench().switchTo(version).withDevice()
  expect(bench.calibrateMeter({ gainPpm: 10 }, 'maker').code).toBe('')
  return bench
}

/** Returns the one candidate for gainPpm with which the contract accepts a counter. */
const gainAt = (bench: DeviceBench, counter: number, candidates = [10, 20, 30, 40]) =>
  candidates.find((gainPpm) => bench.recordSignedWith(counter, { gainPpm }).code === '')

describe('a recalibration', () => {
  it('applies only above the highest recorded counter, so late data still uses the old values', () => {
    const bench = calibrated()
    expect([1, 3].map((counter) => gainAt(bench, counter))).toEqual([10, 10])
    const { value, events } = bench.calibrateMeter({ gainPpm: 20 }, 'body')
    expect([value.fromCounter, events[0].data.fromCounter]).toEqual([4, 4])
    expect(bench.recordSignedWith(2, { gainPpm: 20 }).code).toBe('measuring/not-attested')
    expect(bench.recordSignedWith(2, { gainPpm: 10 }).value.calibration).toMatchObject({ revision: 1, fromCounter: 0 })
    const calibration = { values: { gainPpm: 20 }, revision: 2, entry: value.entry, fromCounter: 4 }
    expect(bench.recordSignedWith(4, { gainPpm: 20 }).value.calibration).toEqual(calibration)
  })

  it('can start at a given counter, which also becomes the default start of the next recalibration', () => {
    const bench = calibrated()
    gainAt(bench, 1)
    bench.calibrateMeter({ gainPpm: 20 }, 'body', { fromCounter: 50 })
    expect(bench.calibrateMeter({ gainPpm: 30 }, 'body').value.fromCounter).toBe(50)
    expect([49, 50].map((counter) => gainAt(bench, counter))).toEqual([10, 30])
  })

  it("starts by default at the previous recalibration's counter, even if a new parameter was set in between", () => {
    const bench = calibrated()
    bench.calibrateMeter({ gainPpm: 20 }, 'body', { fromCounter: 50 })
    bench.approveDeclaring([GAIN, OFFSET], { version: '2.0.0' })
    bench.calibrateMeter({ offset: 3 }, 'maker', { version: '2.0.0' })
    expect(bench.calibrateMeter({ gainPpm: 30 }, 'body').value.fromCounter).toBe(50)
  })

  it('replaces earlier recalibrations from its counter onward, so a mistyped counter can be corrected', () => {
    const bench = calibrated()
    bench.calibrateMeter({ gainPpm: 20 }, 'body', { fromCounter: 5 })
    bench.calibrateMeter({ gainPpm: 30 }, 'body', { fromCounter: 900 })
    bench.calibrateMeter({ gainPpm: 40 }, 'body', { fromCounter: 9 })
    expect([4, 5, 8, 9, 900].map((counter) => gainAt(bench, counter))).toEqual([10, 20, 20, 40, 40])
    expect(bench.value('timelines/heat/instrument/meter/gainPpm')).toHaveLength(3)
  })

  it('changes only the parameters that it gives values for', () => {
    const bench = new DeviceBench()
    bench.approveDeclaring([GAIN, OFFSET])
    bench.withSystems().calibrateMeter({ gainPpm: 10, offset: 1 }, 'maker')
    bench.calibrateMeter({ gainPpm: 20 }, 'body', { fromCounter: 50 })
    bench.calibrateMeter({ offset: 2 }, 'body', { fromCounter: 5 })
    expect(bench.recordSignedWith(7, { gainPpm: 10, offset: 2 }).value.calibration.revision).toBe(3)
    expect(bench.recordSignedWith(4, { gainPpm: 10, offset: 1 }).value.calibration.revision).toBe(1)
  })

  it('applies at once to unsigned data', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withDevice()
    bench.calibrate({ gainPpm: 10 })
    bench.calibrate({ gainPpm: 20 }, 'body')
    expect([10, 20].map((gainPpm) => bench.recordWith({ gainPpm }).code)).toEqual(['measuring/not-attested', ''])
  })

  it("evicts a parameter's oldest value once more than 64 are stored, and data that needs the evicted value is then refused", () => {
    const bench = calibrated()
    for (let i = 1; i <= 64; i++) bench.calibrateMeter({ gainPpm: 20 }, 'body', { fromCounter: 10 * i })
    expect(outcomeOf(bench.recordSignedWith(9, { gainPpm: 10 }))).toContain('no longer has the value of gainPpm')
    expect(gainAt(bench, 10)).toBe(20)
  })

  it('keeps values from measuring 1.3.0 for late data, but replaces the values for all counters if it is made after a downgrade to 1.3.0', () => {
    const bench = calibrated('1.3.0')
    gainAt(bench, 5)
    bench.switchTo('1.4.0').calibrateMeter({ gainPpm: 20 }, 'body')
    expect(gainAt(bench, 4)).toBe(10)
    expect(gainAt(bench.switchTo('1.3.0'), 3)).toBe(20)
    bench.calibrateMeter({ gainPpm: 30 }, 'body')
    expect([2, 6].map((counter) => gainAt(bench.switchTo('1.4.0'), counter))).toEqual([30, 30])
  })
})

describe('initial device parameter values', () => {
  it('apply to every counter, even for a parameter that a later software version adds', () => {
    const bench = calibrated()
    gainAt(bench, 5)
    bench.approveDeclaring([GAIN, OFFSET], { version: '2.0.0' })
    const stated = bench.calibrateMeter({ offset: 3 }, 'maker', { version: '2.0.0', fromCounter: 9 })
    expect(outcomeOf(stated)).toBe('measuring/bad-parameters first values apply to every counter')
    bench.calibrateMeter({ offset: 3 }, 'maker', { version: '2.0.0' })
    expect(bench.recordSignedWith(4, { gainPpm: 10, offset: 3 }, 'grid', '2.0.0').code).toBe('')
  })
})

describe('an authority', () => {
  const OWN = /^measuring\/sealed body operates or has operated/

  it("cannot recalibrate an instrument that it operates, even through another operator's system", () => {
    const bench = calibrated()
    bench.transfer('body')
    expect(outcomeOf(bench.calibrateMeter({ gainPpm: 20 }, 'body'))).toMatch(OWN)
    expect(bench.calibrateMeter({ gainPpm: 20 }, 'inmetro').code).toBe('')
  })

  it('cannot recalibrate a system that it operates', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withDevice()
    bench.register('own', 'heat', { operator: 'body' })
    bench.calibrate({ gainPpm: 10 }, 'maker', { system: 'own' })
    expect(outcomeOf(bench.calibrate({ gainPpm: 20 }, 'body', { system: 'own' }))).toMatch(OWN)
  })

  it('cannot recalibrate an instrument that it used to operate', () => {
    const bench = calibrated()
    for (const operator of ['body', 'grid']) bench.transfer(operator)
    expect(outcomeOf(bench.calibrateMeter({ gainPpm: 20 }, 'body'))).toMatch(OWN)
  })

  it("cannot have another organization record its instrument's results with calibration values that the authority set itself", () => {
    const bench = calibrated()
    bench.calibrateMeter({ gainPpm: 20 }, 'body')
    bench.transfer('body')
    bench.plant('systems/metered', { ...(bench.value('systems/metered') as object), organization: 'body' })
    expect(outcomeOf(bench.recordSignedWith(1, { gainPpm: 20 }))).toContain('set by the operator body')
  })

  it.each(['1.3.0', '1.4.0'])(
    'cannot record results with values that it set itself under measuring %s, until another authority recalibrates',
    (version) => {
      const bench = calibrated(version)
      bench.calibrateMeter({ gainPpm: 20 }, 'body')
      bench.plant('systems/metered', { ...(bench.value('systems/metered') as object), operator: 'body' })
      bench.switchTo('1.4.0').transfer('body')
      expect(outcomeOf(bench.recordSignedWith(1, { gainPpm: 20 }, 'body'))).toContain('set by the operator body')
      bench.calibrateMeter({ gainPpm: 20 }, 'inmetro')
      expect(bench.recordSignedWith(1, { gainPpm: 20 }, 'body').code).toBe('')
    },
  )
})

describe('a software version that ignores a device parameter', () => {
  const IGNORES = 'measuring/not-calibrated 0.1.0 ignores the device value gainPpm, which 1.0.0 applies'

  it('is refused on systems calibrated with that parameter, as long as a version that uses the parameter is in effect', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withUncorrectedVersions()
    expect(outcomeOf(bench.measure('flat', '0.1.0', BRAKE))).toBe(IGNORES)
    bench.register('other', 'heat')
    expect(bench.measure('other', '0.1.0', BRAKE).code).toBe('')
    bench.withdrawAs('body')
    expect(bench.measure('flat', '0.1.0', BRAKE).value.outcome).toBe('measured')
  })

  it('is refused even if the version that uses the parameter has never run', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withUncorrectedVersions()
    bench.approveDeclaring([GAIN], { version: '2.0.0', supersedes: '1.0.0' })
    expect(outcomeOf(bench.measure('flat', '0.1.0', BRAKE))).toContain('which 2.0.0 applies')
  })

  it('is refused even if the version that uses the parameter needed no approval', () => {
    const bench = new DeviceBench({ parameters: { ...DEFAULT_PARAMETERS, endorsements: 0 } })
    bench.proposeDeclaring([GAIN])
    bench.propose('brake-2', '0.1.0', { software: 'heat' })
    bench.register('flat', 'heat')
    bench.calibrate({ gainPpm: 1 })
    bench.proposeDeclaring([GAIN], { version: '2.0.0', supersedes: '1.0.0' })
    expect(outcomeOf(bench.measure('flat', '0.1.0', BRAKE))).toContain('which 2.0.0 applies')
  })

  it('is refused after a contract upgrade, as soon as the version that uses the parameter records a result', () => {
    const bench = new DeviceBench().switchTo('1.3.0').withUncorrectedVersions().switchTo('1.4.0')
    expect(bench.recordWith({ gainPpm: 1 }).code).toBe('')
    expect(outcomeOf(bench.measure('flat', '0.1.0', BRAKE))).toBe(IGNORES)
  })

  it('keeps running if the version that uses the parameter is approved but not yet in effect', () => {
    const bench = calibrated()
    bench.approveDeclaring([GAIN, OFFSET], { version: '2.0.0', allowedFrom: 1_000_000 })
    expect(bench.calibrateMeter({ offset: 3 }, 'maker', { version: '2.0.0' }).code).toBe('')
    expect(gainAt(bench, 1)).toBe(10)
  })

  it('gets the usual refused-version outcome once it has been withdrawn', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withUncorrectedVersions()
    bench.withdrawAs('body', '0.1.0')
    expect(bench.measure('flat', '0.1.0', BRAKE).value.outcome).toBe('refused-version')
  })
})

describe('transferring an instrument', () => {
  it('stops the former operator from recording results of built-in algorithms, deployed algorithms and programs, until the instrument is transferred back', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withInstrument()
    bench.transfer('body')
    const refusal = 'measuring/not-operator meter was transferred to body, which needs a system of its own'
    expect(['scale', 'brake'].map((system) => outcomeOf(bench.signed(system, 1)))).toEqual([refusal, refusal])
    bench.transfer('grid')
    expect(bench.signed('scale', 1).code).toBe('')
    const program = calibrated()
    program.transfer('body')
    expect(outcomeOf(program.recordSignedWith(1, { gainPpm: 10 }))).toBe(refusal)
  })

  it('stops an organization from recording results if the former operator appointed it, but not if the manufacturer did', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withInstrument()
    bench.transfer('maker')
    const register = (system: string, from: string) =>
      bench.send('register', { system, software: 'brake', operator: 'ptb', instrument: 'meter' }, from).code
    const measure = (system: string) => {
      const args = { system, version: '1.0.0', inputs: BRAKE, signed: bench.sign(system, 1, BRAKE) }
      return bench.send('measureSigned', args, 'ptb').code
    }
    bench.transfer('grid')
    expect([register('by-grid', 'grid'), register('by-maker', 'maker')]).toEqual(['', ''])
    bench.transfer('body')
    expect(['by-grid', 'by-maker'].map(measure)).toEqual(['measuring/not-operator', ''])
  })

  it('stops the former operator from recording results, even in a system that the manufacturer registered', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withInstrument()
    const args = { system: 'delivered', software: 'brake', operator: 'grid', instrument: 'meter' }
    expect(bench.send('register', args, 'maker').code).toBe('')
    bench.transfer('body')
    expect(bench.signed('delivered', 1).code).toBe('measuring/not-operator')
  })

  it('lets the new operator appoint the former operator to run a system', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withInstrument()
    bench.transfer('body')
    const args = { system: 'service', software: 'brake', operator: 'grid', instrument: 'meter' }
    expect(bench.send('register', args, 'body').code).toBe('')
    expect(bench.signed('service', 1).code).toBe('')
  })
})

describe("a result's quality findings", () => {
  it('report an expired verification in both the result and the event, without changing findingHash', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withInstrument()
    const before = bench.signed('brake', 1).value
    expect(before.quality).toEqual({ findings: [] })
    const period = { instrument: 'meter', sinceMs: 0, untilMs: bench.chain.timeMs }
    expect(bench.chain.send('pki.setVerification', { from: 'inmetro', args: period }).code).toBe('')
    const { value, events } = bench.signed('brake', 2)
    const quality = { findings: ['verification-expired'] }
    expect([value.quality, events[0].data.quality, value.findingHash]).toEqual([quality, quality, before.findingHash])
  })

  it('report an instrument key on a weak elliptic curve', () => {
    const bench = new DeviceBench().switchTo('1.4.0').withInstrument()
    const key = testKey('secp192r1', 2)
    bench.chain.enliven('old', key, { operator: 'grid' })
    bench.register('weak', 'brake', { instrument: 'old' })
    const signed = bench.sign('weak', 1, BRAKE, { instrument: 'old' }, key)
    expect(bench.signed('weak', 1, { signed }).value.quality).toEqual({ findings: ['weak-curve'] })
  })

  it('are absent for unsigned raw data', () => {
    const { outcome, quality } = new DeviceBench().switchTo('1.4.0').withProgram().record().value
    expect([outcome, quality]).toEqual(['measured', undefined])
  })
})
