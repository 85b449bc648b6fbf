import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Random } from '../../src/base/random.ts'
import { parametersHash } from '../../src/contracts/engine/settings.ts'
import { resultWith, wasiProgram } from '../support/wasi-program.ts'
import { DeviceBench, GAIN, OFFSET } from './measuring-devices.ts'
import { RESULT, sha256, VECTOR, voter } from './measuring-programs.ts'
import type { Result } from './support.ts'

/** Version 1.3.0: counters in any order, independent attesters, pending files and device parameters. */

const USED = 'measuring/counter-used'
const outcomeOf = ({ code, receipt }: Result) => `${code} ${receipt.detail}`.trim()
const placeOf = ({ code, value }: Result) => {
  const { gap, fillsGap } = (value?.signed ?? {}) as { gap?: number; fillsGap?: boolean }
  return code === '' ? [gap, fillsGap] : code
}

describe("an instrument's counters", () => {
  const places = (bench: DeviceBench, counters: readonly number[]) =>
    counters.map((it) => placeOf(bench.recordSigned(it)))

  it('can each be used for only one result, in any order, and a late result is marked as filling a gap', () => {
    expect(places(new DeviceBench().withProgram(), [5, 8, 6, 6, 8, 5, 2, 3, 0, 0])).toEqual([
      ...[
        [0, false],
        [2, false],
        [0, true],
      ],
      ...[USED, USED, USED],
      ...[[2, false], [0, true], [1, false], USED],
    ])
  })

  it('give gap reports that add up to the number of missing results, even if results arrive in random order and with duplicates', () => {
    const bench = new DeviceBench().withProgram()
    const random = new Random(7)
    const used = new Set<number>()
    let missing = 0
    for (let i = 0; i < 60; i++) {
      const counter = random.below(50)
      const place = placeOf(bench.recordSigned(counter))
      expect(place === USED).toBe(used.has(counter))
      used.add(counter)
      if (typeof place !== 'string') missing += Number(place[0]) - Number(place[1])
      expect(missing).toBe(Math.max(...used) - Math.min(...used) + 1 - used.size)
    }
  })

  it('are accepted if at most 4,096 below the highest recorded one, and are treated as used if lower', () => {
    const top = Number.MAX_SAFE_INTEGER
    const bench = new DeviceBench().withProgram()
    expect(places(bench, [1, top, top - 4_097, top - 4_096, top - 4_096, 1]).slice(2)).toEqual([
      USED,
      [0, true],
      USED,
      USED,
    ])
  })

  it('cannot be reused after a contract upgrade or a vote to downgrade', () => {
    const bench = new DeviceBench().switchTo('1.2.0').withProgram()
    expect(places(bench, [3, 5])).toEqual([
      [0, undefined],
      [1, undefined],
    ])
    expect(places(bench.switchTo('1.3.0'), [4, 5, 9, 7])).toEqual([USED, USED, [3, false], [0, true]])
    expect(places(bench.switchTo('1.2.0'), [8, 9, 10, 12])).toEqual([USED, USED, [0, undefined], [1, undefined]])
    expect(places(bench.switchTo('1.3.0'), [12, 11, 10, 9, 7, 8])).toEqual([USED, USED, USED, USED, USED, [0, true]])
  })

  it('are shared between deployed and built-in algorithms, so a counter used with one cannot be reused with the other', () => {
    const bench = new DeviceBench().withInstrument()
    const steps = [
      ['scale', 3],
      ['brake', 1],
      ['scale', 2],
      ['brake', 2],
      ['scale', 1],
    ] as const
    const found = steps.map(([system, counter]) => placeOf(bench.signed(system, counter)))
    expect(found).toEqual([[0, false], [1, false], [0, true], USED, USED])
  })
})

describe('an independent attester', () => {
  function withParties(): DeviceBench {
    const bench = new DeviceBench().withProgram()
    bench.scheduleView([voter(0), voter(1, 'grid'), voter(2, 'maker'), voter(3)])
    return bench
  }
  const signedBy = (bench: DeviceBench, replicas: readonly number[]) =>
    bench.record({ attested: bench.attested(replicas, { view: 1 }) })

  it.each([
    [[0, 3], true],
    [[1, 3], false],
    [[2, 3], false],
  ])(
    'is one that belongs to neither the operator nor the manufacturer (attesting replicas: %j)',
    (replicas, independent) => {
      const { value, events } = signedBy(withParties(), replicas)
      expect([value, events[0]?.data]).toMatchObject([
        { attestation: { independent } },
        { attestation: { independent } },
      ])
    },
  )

  it('is required once a vote makes it mandatory', () => {
    const bench = withParties()
    bench.plantInGovernance('governance/parameters/measuring', {
      values: { attestersMin: 1, independentAttester: true },
    })
    expect(outcomeOf(signedBy(bench, [1, 2, 3]))).toContain('not-attested the network demands a voter of neither')
    expect(signedBy(bench, [0, 2]).code).toBe('')
  })
})

describe('the files of a pending proposal', () => {
  const filesOf = (bench: DeviceBench) =>
    [...bench.chain.state.entries.keys()].filter((key) => key.startsWith('measuring/files/'))

  it('are not evicted by later uploads, unlike other old files', () => {
    const bench = new DeviceBench()
    const proposals = [1, 2, 3].map((number) => bench.proposeFull(number))
    expect(outcomeOf(bench.beginUpload(100))).toBe('')
    bench.approve(proposals[2] as Result, 'inmetro')
    bench.approve(proposals[2] as Result, 'body')
    for (let byte = 0; byte < 30; byte++) expect(outcomeOf(bench.beginUpload(byte))).toBe('')
    expect(filesOf(bench)).toHaveLength(15 + 10)
    expect(proposals.slice(0, 2).map((it) => bench.approve(it, 'inmetro').code)).toEqual(['', ''])
  })

  it("count toward the manufacturer's quota, and the refusal at the limit says how to free space", () => {
    const bench = new DeviceBench()
    for (const number of [1, 2, 3, 4]) expect(bench.proposeFull(number).code).toBe('')
    expect(outcomeOf(bench.beginUpload(0))).toMatch(
      /^measuring\/too-much-code .* etalon measure withdraw heat 1\.0\.0$/,
    )
    expect(bench.withdrawAs('maker').code).toBe('')
    expect(bench.proposeFull(5).code).toBe('')
    expect(filesOf(bench)).toHaveLength(20)
  })

  it('no longer block new uploads if the proposal is withdrawn after a downgrade to measuring 1.2.0', () => {
    const bench = new DeviceBench()
    for (const number of [1, 2, 3, 4]) bench.proposeFull(number)
    bench.switchTo('1.2.0').withdrawAs('body')
    expect(bench.beginUpload(0).code).toBe('')
    expect(filesOf(bench)).toHaveLength(20)
    expect(bench.switchTo('1.3.0').beginUpload(1).code).toBe('')
  })

  it('may be shared by up to 32 proposals', () => {
    const bench = new DeviceBench()
    const codes = Array.from({ length: 33 }, (_, i) => bench.proposeProgram({ version: `1.0.${i}` }).code)
    expect(codes).toEqual([...Array(32).fill(''), 'measuring/too-much-code'])
  })
})

describe('a program version', () => {
  it('stores a `profile` field only if the proposal specifies one, and is refused if the profile is unknown', () => {
    const bench = new DeviceBench()
    bench.proposeProgram({ profile: 1 })
    bench.proposeProgram({ version: '2.0.0' }, wasiProgram({ padding: 1 }))
    expect(bench.value('software/heat/1.0.0')).toMatchObject({ profile: 1 })
    expect(bench.value('software/heat/2.0.0')).not.toHaveProperty('profile')
    expect(bench.proposeProgram({ version: '3.0.0', profile: 2 }).code).toBe('runtime/invalid-arguments')
  })

  it.each([
    ['1.2.0', 32],
    ['1.3.0', 256],
  ])('is limited by measuring %s to %i values per result', (version, count) => {
    const bench = new DeviceBench().switchTo(version).withProgram()
    const codeWith = (length: number) => {
      const result = { ...RESULT, values: Array(length).fill(resultWith(1).values[0]) }
      return bench.record({ attested: { ...bench.attested([0, 2], { result }), result } }).code
    }
    expect([codeWith(count), codeWith(count + 1)]).toEqual(['', 'runtime/invalid-arguments'])
  })

  it.each<[string, (typeof GAIN)[], object]>([
    ['is above its maximum', [{ ...GAIN, minimum: 501 }], {}],
    ['declared twice', [GAIN, GAIN], {}],
    ['both a parameter and a device parameter', [{ ...GAIN, name: 'base' }], {}],
    ['in a test vector, gainPpm has no value', [GAIN], { vectors: [{ rawData: sha256(VECTOR), result: RESULT }] }],
  ])('is refused if its device parameters are invalid (detail: "%s")', (detail, declared, changes) => {
    expect(outcomeOf(new DeviceBench().proposeDeclaring(declared, changes))).toMatch(
      new RegExp(`^measuring/bad-parameters .*${detail}`),
    )
  })

  it('can be approved only if the approval cites the same parameter ranges', () => {
    const bench = new DeviceBench()
    const proposed = bench.proposeDeclaring([GAIN])
    const cited = [undefined, [{ ...GAIN, maximum: 5 }], [GAIN]]
    const codes = cited.map((deviceParameters) => bench.approve(proposed, 'body', { deviceParameters }).code)
    expect(codes).toEqual(['measuring/other-parameters', 'measuring/other-parameters', ''])
  })
})

describe('device parameter values', () => {
  const SEALED = 'measuring/sealed'

  it('are first set by the manufacturer, and then changed only by an authority', () => {
    const bench = new DeviceBench().withDevice()
    const codes = ['grid', 'rival', 'body', 'maker', 'maker', 'body', 'inmetro'].map(
      (from) => bench.calibrate({ gainPpm: 1 }, from).code,
    )
    expect(codes).toEqual(['identity/not-authorized', SEALED, SEALED, '', SEALED, '', ''])
  })

  it('cannot be changed by the manufacturer once set, even if the manufacturer is also a notified body', () => {
    const bench = new DeviceBench().withDevice()
    bench.calibrate({ gainPpm: 1 })
    bench.plant('software/heat/1.0.0', { ...(bench.value('software/heat/1.0.0') as object), organization: 'rival' })
    expect(bench.calibrate({ gainPpm: 2 }, 'rival').code).toBe(SEALED)
  })

  it('are logged with the old and the new value on every change', async () => {
    const bench = new DeviceBench().withDevice()
    const first = bench.calibrate({ gainPpm: 10 })
    expect(first.events).toMatchObject([{ data: { counter: 2, changes: [{ name: 'gainPpm', from: null, to: 10 }] } }])
    const changes = [{ name: 'gainPpm', from: 10, to: -20 }]
    const { entry } = first.value
    expect(bench.calibrate({ gainPpm: -20 }, 'body').events).toMatchObject([
      {
        name: 'measuring/calibrated',
        data: { counter: 3, previous: entry, previousChange: entry, revision: 2, changes },
      },
    ])
    expect(await bench.chain.ask('measuring.system', { system: 'flat' })).toMatchObject({
      value: { calibration: { values: { gainPpm: -20 }, organization: 'body' } },
    })
  })

  it('belong to the instrument, so the manufacturer cannot set them again by adding the instrument to another system', () => {
    const bench = new DeviceBench().withDevice()
    bench.calibrate({ gainPpm: 1 }, 'maker', { system: 'metered' })
    bench.register('second', 'heat', { instrument: 'meter' })
    expect(bench.calibrate({ gainPpm: 2 }, 'maker', { system: 'second' }).code).toBe(SEALED)
    bench.register('meter', 'heat')
    expect(bench.calibrate({ gainPpm: 2 }, 'maker', { system: 'meter' }).code).toBe('')
  })

  it('are included in a result, which is refused unless it was attested with the current values', () => {
    const bench = new DeviceBench().withDevice()
    const { entry } = bench.calibrate({ gainPpm: 10 }).value
    const { value, events } = bench.recordWith({ gainPpm: 10 })
    const calibration = { values: { gainPpm: 10 }, revision: 1, entry }
    expect(value).toMatchObject({
      calibration,
      finding: { parametersHash: parametersHash(nativeSuite, { base: 7, gainPpm: 10 }) },
    })
    expect(events).toMatchObject([{ data: { calibration } }])
    bench.calibrate({ gainPpm: 11 }, 'body')
    const codes = [{}, { gainPpm: 10 }, { gainPpm: 11 }].map((values) => bench.recordWith(values).code)
    expect(codes).toEqual(['measuring/not-attested', 'measuring/not-attested', ''])
  })

  it('must be within the ranges of the software version in use, and are passed only to versions that declare them', () => {
    const bench = new DeviceBench().switchTo('1.3.0').withDevice()
    bench.calibrate({ gainPpm: 400 })
    bench.approveDeclaring([{ ...GAIN, maximum: 100 }, OFFSET], { version: '2.0.0' })
    const inSecond = { version: '2.0.0' }
    expect(outcomeOf(bench.recordWith({ gainPpm: 400 }, '2.0.0'))).toContain('offset has no value')
    expect(bench.calibrate({ offset: 3, gainPpm: 50 }, 'maker', inSecond).code).toBe(SEALED)
    expect(bench.calibrate({ offset: 3 }, 'maker', inSecond).code).toBe('')
    expect(outcomeOf(bench.recordWith({ gainPpm: 400, offset: 3 }, '2.0.0'))).toContain('permits -500 to 100')
    expect(bench.recordWith({ gainPpm: 400 }).code).toBe('')
  })

  it.each<[object, string]>([
    [{}, 'no value is given'],
    [{ gainPpm: -501 }, 'permits -500 to 500'],
    [{ gainPpm: '1' }, 'must be an integer'],
    [{ base: 1 }, 'declares no device parameter "base"'],
    [{ toString: 1 }, 'contain the key toString'],
    [[1], 'no JSON object'],
  ])('cannot be set to the invalid input %j', (values, detail) => {
    expect(outcomeOf(new DeviceBench().withDevice().calibrate(values))).toContain(detail)
  })

  it('cannot be set for an unapproved version', () => {
    const bench = new DeviceBench().withDevice()
    bench.proposeDeclaring([{ ...GAIN, maximum: 9_000 }], { version: '2.0.0' })
    expect(outcomeOf(bench.calibrate({ gainPpm: 9_000 }, 'maker', { version: '2.0.0' }))).toContain('not-approved')
  })
})
