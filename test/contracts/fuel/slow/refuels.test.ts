import { describe, expect, it } from 'vitest'
import { OPEN_REFUELS_MAX, REGION_DISPENSERS_MAX, VISITS_MAX } from '../../../../src/contracts/fuel/records.ts'
import { commitStatement } from '../../../../src/metrology/rules/fuel/statements.ts'
import { ed25519Key, hashOf, p256Key } from '../../support.ts'
import { DAY_MS, Forecourt, LITRE, SETTINGS, signedDeclaration, signWith, TANK } from '../support.ts'

function ready(): Forecourt {
  const field = new Forecourt(['d1', 'd2'])
  field.enrol('car', 'club')
  return field
}

const open = { vehicle: 'car', dispenser: 'd1' }

describe('a completed refuel', () => {
  it('is recorded as the log ratio of the measured to the declared volume, and leaves no pending record', async () => {
    const field = ready()
    const result = field.refuel({ ...open, declared: 20 * LITRE, reading: { volumeMicrolitre: 19 * LITRE } })
    // ln(19 / 20) = -0.0512932944
    expect(result.value).toMatchObject({ logRatioPpm: -51_293, counting: 'counted' })
    expect(result.events).toMatchObject([{ name: 'fuel/refuelled', data: { dispenser: 'd1', logRatioPpm: -51_293 } }])
    expect([...field.state.entries.keys()].filter((key) => key.startsWith('fuel/refuels/'))).toEqual([])
    expect(await field.ask('fuel.vehicle', { vehicle: 'car' })).toMatchObject({
      ok: true,
      value: { open: [], counted: 1, sequence: 1, visits: ['d1'] },
    })
    expect(await field.ask('fuel.dispenser', { dispenser: 'd1' })).toMatchObject({ ok: true, value: { counted: 1 } })
  })

  it('changes at most four state keys per call, even as readings accumulate', () => {
    const field = new Forecourt(['d1'])
    for (let i = 0; i < 40; i++) {
      field.enrol(`car-${i}`)
      const { organization, commit, declare, reveal } = field.plan({ vehicle: `car-${i}`, dispenser: 'd1' })
      field.must('commit', organization, commit)
      expect(field.changes.length).toBeLessThanOrEqual(2)
      field.must('declare', 'oil', declare)
      expect(field.changes.length).toBe(1)
      field.must('reveal', organization, reveal)
      expect(field.changes.length).toBeLessThanOrEqual(4)
      for (const { value } of field.changes) expect(value?.length ?? 0).toBeLessThan(2_000)
    }
  })

  it.each<[string, Parameters<Forecourt['refuel']>[0], string]>([
    ['a vehicle that moved', { ...open, reading: { stationary: false } }, 'not-stationary'],
    ['a median of few samples', { ...open, reading: { samples: 30 } }, 'few-samples'],
    ['a level sensor that reads full', { ...open, reading: { levelAfterPpm: 850_001 } }, 'sensor-full'],
    ['a small volume', { ...open, declared: 4_999_999 }, 'small-volume'],
  ])('is accepted but excluded from the analysis in the case of %s', (_, plan, counting) => {
    const field = ready()
    expect(field.refuel(plan).value).toMatchObject({ counting })
  })

  it("is excluded from the analysis if the vehicle belongs to the dispenser's owner", () => {
    const field = new Forecourt()
    field.must('registerStation', 'rival', { station: 's2', region: 'sp' })
    field.must('registerDispenser', 'rival', { dispenser: 'r1', station: 's2' })
    field.enrol('own', 'rival')
    const { commit, declare, reveal } = field.plan({ vehicle: 'own', dispenser: 'r1' })
    field.must('commit', 'rival', commit)
    field.must('declare', 'rival', declare)
    expect(field.must('reveal', 'rival', reveal).value).toMatchObject({ counting: 'own-dispenser' })
  })

  it('is included in the analysis only once per vehicle, dispenser and time window', () => {
    const field = ready()
    expect(field.refuel(open).value).toMatchObject({ counting: 'counted' })
    expect(field.refuel(open).value).toMatchObject({ counting: 'voted' })
    expect(field.refuel({ ...open, dispenser: 'd2' }).value).toMatchObject({ counting: 'counted' })
    field.timeMs += SETTINGS.windowMs
    expect(field.refuel(open).value).toMatchObject({ counting: 'counted' })
  })

  it('is excluded from the analysis if the vehicle has already visited the maximum number of dispensers in the time window', () => {
    const ids = Array.from({ length: VISITS_MAX + 1 }, (_, i) => `p${i}`)
    const field = new Forecourt(ids)
    field.enrol('car')
    const countings = ids.map((dispenser) => field.refuel({ vehicle: 'car', dispenser }).value.counting)
    expect(countings.at(-2)).toBe('counted')
    expect(countings.at(-1)).toBe('many-visits')
  })

  it('is excluded from the analysis if the vehicle already has a counted refuel in a later time window', () => {
    const field = ready()
    const old = field.plan({ ...open, dispenser: 'd2' })
    field.timeMs = Math.trunc(field.timeMs / SETTINGS.windowMs + 1) * SETTINGS.windowMs - 3_000
    field.must('commit', 'club', old.commit)
    field.timeMs += 10_000
    field.refuel(open)
    field.must('declare', 'oil', old.declare)
    expect(field.must('reveal', 'club', old.reveal).value).toMatchObject({ counting: 'late-window' })
  })

  it("is excluded from the analysis if the dispenser was inspected after the vehicle's commitment", () => {
    const field = ready()
    const { commit, declare, reveal } = field.plan(open)
    field.must('commit', 'club', commit)
    expect(field.inspect('d1').code).toBe('')
    field.must('declare', 'oil', declare)
    expect(field.must('reveal', 'club', reveal).value).toMatchObject({ counting: 'before-inspection' })
  })
})

describe('the fuel contract refuses', () => {
  it("a vehicle's reveal or a dispenser's volume declaration without a prior commitment", () => {
    const field = ready()
    const { declare, reveal } = field.plan(open)
    expect(field.do('declare', 'oil', declare).code).toBe('fuel/not-committed')
    expect(field.do('reveal', 'club', reveal).code).toBe('fuel/not-committed')
    expect(field.changes).toEqual([])
  })

  it("a reveal before the declaration, so that the dispenser's owner cannot see the reading first", () => {
    const field = ready()
    const { commit, reveal } = field.plan(open)
    field.must('commit', 'club', commit)
    expect(field.do('reveal', 'club', reveal).code).toBe('fuel/not-declared')
  })

  it('a second reveal or declaration of the same refuel', () => {
    const field = ready()
    const { commit, declare, reveal } = field.plan(open)
    field.must('commit', 'club', commit)
    field.must('declare', 'oil', declare)
    expect(field.do('declare', 'oil', { ...declare, volumeMicrolitre: LITRE }).code).toBe('fuel/already-declared')
    field.must('reveal', 'club', reveal)
    expect(field.do('reveal', 'club', reveal).code).toBe('fuel/not-committed')
  })

  it.each([
    ['volumeMicrolitre', 29 * LITRE],
    ['samples', 32],
    ['stationary', false],
    ['nonce', hashOf('another')],
  ])('a reveal whose %s field differs from the committed value', (name, value) => {
    const field = ready()
    const { commit, declare, reveal } = field.plan(open)
    field.must('commit', 'club', commit)
    field.must('declare', 'oil', declare)
    expect(field.do('reveal', 'club', { ...reveal, [name]: value }).code).toBe('fuel/commitment-mismatch')
  })

  it("a declared or revealed volume that is zero or exceeds the tank's capacity plus a margin", () => {
    const field = ready()
    const most = Math.trunc((TANK * (1_000_000 + SETTINGS.tankMarginPpm)) / 1_000_000)
    const first = field.plan(open)
    field.must('commit', 'club', first.commit)
    expect(field.do('declare', 'oil', { ...first.declare, volumeMicrolitre: 0 }).code).toBe('fuel/zero-volume')
    expect(field.do('declare', 'oil', { ...first.declare, volumeMicrolitre: most + 1 }).code).toBe('fuel/beyond-tank')
    field.must('declare', 'oil', { ...first.declare, volumeMicrolitre: most })
    for (const [volumeMicrolitre, code] of [
      [0, 'fuel/zero-volume'],
      [most + 1, 'fuel/beyond-tank'],
    ] as const) {
      const { commit, declare, reveal } = field.plan({ ...open, reading: { volumeMicrolitre } })
      field.must('commit', 'club', commit)
      field.must('declare', 'oil', declare)
      expect(field.do('reveal', 'club', reveal).code).toBe(code)
    }
  })

  it.each<[string, unknown]>([
    ['a negative volume', { volumeMicrolitre: -1 }],
    ['a fractional volume', { volumeMicrolitre: 1.5 }],
    ['a volume given as a string', { volumeMicrolitre: '1' }],
    ['a volume larger than any tank', { volumeMicrolitre: 1e12 }],
  ])('a declaration of %s', (_, changes) => {
    const field = ready()
    const { commit, declare } = field.plan(open)
    field.must('commit', 'club', commit)
    expect(field.do('declare', 'oil', { ...declare, ...(changes as object) }).code).toBe('runtime/invalid-arguments')
  })

  it('a commitment, declaration or reveal from the wrong organization', () => {
    const field = ready()
    const { commit, declare, reveal } = field.plan(open)
    expect(field.do('commit', 'taxi', commit).code).toBe('fuel/foreign-organization')
    expect(field.do('commit', 'oil', commit).code).toBe('identity/not-authorized')
    field.must('commit', 'club', commit)
    expect(field.do('declare', 'rival', declare).code).toBe('fuel/foreign-organization')
    field.must('declare', 'oil', declare)
    expect(field.do('reveal', 'taxi', reveal).code).toBe('fuel/foreign-organization')
  })

  it('a commitment for an unknown vehicle or dispenser, and a declaration for the wrong dispenser', () => {
    const field = ready()
    const { commit, declare } = field.plan(open)
    expect(field.do('commit', 'club', { ...commit, vehicle: 'ghost' }).code).toBe('fuel/unknown-vehicle')
    expect(field.do('commit', 'club', { ...commit, dispenser: 'ghost' }).code).toBe('fuel/unknown-dispenser')
    field.must('commit', 'club', commit)
    expect(field.do('declare', 'oil', { ...declare, dispenser: 'd2' }).code).toBe('fuel/other-dispenser')
  })

  it('a commitment whose signature was made by another key or over other data', () => {
    const field = ready()
    const { commit } = field.plan(open)
    const { vehicle, dispenser, sequence, commitment } = commit
    const forged = signWith(7, commitStatement(vehicle, dispenser, sequence, commitment))
    expect(field.do('commit', 'club', { ...commit, signature: forged }).code).toBe('fuel/bad-signature')
    expect(field.do('commit', 'club', { ...commit, dispenser: 'd2' }).code).toBe('fuel/bad-signature')
  })

  it('a replayed commitment, both before and after the refuel is settled', () => {
    const field = ready()
    const { commit, declare, reveal } = field.plan(open)
    field.must('commit', 'club', commit)
    expect(field.do('commit', 'club', commit).code).toBe('fuel/sequence-replayed')
    field.must('declare', 'oil', declare)
    field.must('reveal', 'club', reveal)
    expect(field.do('commit', 'club', commit).code).toBe('fuel/sequence-replayed')
  })

  it("a commitment copied from another vehicle's open refuel", () => {
    const field = ready()
    field.enrol('copy', 'taxi')
    const { commit } = field.plan(open)
    field.must('commit', 'club', commit)
    const { commitment } = commit
    const signature = signWith(1_001, commitStatement('copy', 'd1', 1, commitment))
    const copied = { vehicle: 'copy', dispenser: 'd1', sequence: 1, commitment, signature }
    expect(field.do('commit', 'taxi', copied).code).toBe('fuel/commitment-reused')
  })

  it('a declaration or a reveal after its deadline', () => {
    const field = ready()
    const first = field.plan(open)
    field.must('commit', 'club', first.commit)
    field.timeMs += SETTINGS.declareMs
    expect(field.do('declare', 'oil', first.declare).code).toBe('fuel/stale')
    const second = field.plan(open)
    field.must('commit', 'club', second.commit)
    field.must('declare', 'oil', second.declare)
    field.timeMs += SETTINGS.revealMs
    expect(field.do('reveal', 'club', second.reveal).code).toBe('fuel/stale')
  })

  it('a commitment from a vehicle with too many open refuels, until those refuels expire and their readings count as withheld', async () => {
    const field = ready()
    for (let i = 0; i < OPEN_REFUELS_MAX; i++) field.must('commit', 'club', field.plan(open).commit)
    expect(field.do('commit', 'club', field.plan(open).commit).code).toBe('fuel/too-many-open')
    field.timeMs += SETTINGS.declareMs + SETTINGS.revealMs
    field.must('commit', 'club', field.plan(open).commit)
    expect(await field.ask('fuel.vehicle', { vehicle: 'car' })).toMatchObject({
      ok: true,
      value: { withheld: OPEN_REFUELS_MAX },
    })
    expect([...field.state.entries.keys()].filter((key) => key.startsWith('fuel/refuels/'))).toHaveLength(1)
  })

  it('commitments from a vehicle whose key has expired, until the key is rotated', () => {
    const field = ready()
    field.timeMs += SETTINGS.keyMs
    const { commit } = field.plan(open)
    expect(field.do('commit', 'club', commit).code).toBe('fuel/key-expired')
    expect(field.do('rotateKey', 'taxi', { vehicle: 'car', key: ed25519Key(5) }).code).toBe('fuel/foreign-organization')
    expect(field.do('rotateKey', 'club', { vehicle: 'car', key: ed25519Key(1_000) }).code).toBe('fuel/key-in-use')
    field.must('rotateKey', 'club', { vehicle: 'car', key: ed25519Key(5) })
    expect(field.do('commit', 'club', commit).code).toBe('fuel/bad-signature')
    const signature = signWith(5, commitStatement('car', 'd1', commit.sequence, commit.commitment))
    expect(field.do('commit', 'club', { ...commit, signature }).code).toBe('')
  })
})

describe('dispensers', () => {
  it("cannot be registered twice, or at another organization's station", () => {
    const field = ready()
    expect(field.do('openRegion', 'watch', { region: 'sp', country: 'br' }).code).toBe('fuel/already-registered')
    expect(field.do('openRegion', 'watch', { region: 'x', country: 'xx' }).code).toBe('fuel/unknown-country')
    expect(field.do('openRegion', 'oil', { region: 'x', country: 'br' }).code).toBe('identity/not-authorized')
    expect(field.do('registerStation', 'rival', { station: 's1', region: 'sp' }).code).toBe('fuel/already-registered')
    expect(field.do('registerStation', 'oil', { station: 's9', region: 'no' }).code).toBe('fuel/unknown-region')
    const dispenser = (id: string, station: string, from = 'oil') =>
      field.do('registerDispenser', from, { dispenser: id, station }).code
    expect(dispenser('d1', 's1')).toBe('fuel/already-registered')
    expect(dispenser('d9', 's9')).toBe('fuel/unknown-station')
    expect(dispenser('d9', 's1', 'rival')).toBe('fuel/foreign-organization')
    const car = { vehicle: 'car', tankMicrolitre: TANK, sensorClass: 'obd', key: ed25519Key(1) }
    expect(field.do('registerVehicle', 'taxi', car).code).toBe('fuel/already-registered')
  })

  it('are limited in number per region, and a full region can still be analysed', () => {
    const field = new Forecourt(Array.from({ length: REGION_DISPENSERS_MAX }, (_, i) => `d${i}`))
    expect(field.do('registerDispenser', 'oil', { dispenser: 'more', station: 's1' }).code).toBe('fuel/region-full')
    expect(field.analyse().value).toMatchObject({ dispensers: REGION_DISPENSERS_MAX, readings: 0 })
    expect(field.changes.length).toBeLessThan(20)
  })

  it('must sign their declarations if they are linked to an instrument in the pki contract', () => {
    const field = ready()
    const pulser = p256Key(31)
    const args = { dispenser: 'signed', station: 's1', instrument: 'pulser-1' }
    expect(field.do('registerDispenser', 'oil', args).code).toBe('fuel/unknown-instrument')
    field.activate('pulser-1', pulser)
    field.must('registerDispenser', 'oil', args)
    const { commit, declare, reveal, commitment } = field.plan({ vehicle: 'car', dispenser: 'signed' })
    field.must('commit', 'club', commit)
    expect(field.do('declare', 'oil', declare).code).toBe('fuel/bad-signature')
    const other = signedDeclaration(pulser, 'signed', commitment, 29 * LITRE)
    expect(field.do('declare', 'oil', { ...declare, signature: other }).code).toBe('fuel/bad-signature')
    const signature = signedDeclaration(pulser, 'signed', commitment, 30 * LITRE)
    expect(field.do('declare', 'oil', { ...declare, signature }).value).toMatchObject({ signed: true })
    field.must('reveal', 'club', reveal)
  })

  it("cannot declare volumes after their instrument's key is revoked", () => {
    const field = ready()
    const pulser = p256Key(32)
    field.activate('pulser-2', pulser)
    field.must('registerDispenser', 'oil', { dispenser: 'signed', station: 's1', instrument: 'pulser-2' })
    const { commit, declare, commitment } = field.plan({ vehicle: 'car', dispenser: 'signed' })
    field.must('commit', 'club', commit)
    field.revoke('pulser-2', field.timeMs)
    const signature = signedDeclaration(pulser, 'signed', commitment, 30 * LITRE)
    expect(field.do('declare', 'oil', { ...declare, signature }).code).toBe('fuel/unknown-instrument')
  })

  it('go out of service after a failed inspection, return after a passed one, and can be withdrawn permanently', async () => {
    const field = ready()
    const { commit, declare } = field.plan(open)
    field.must('commit', 'club', commit)
    expect(field.inspect('d1', -30_000, false).value).toMatchObject({ status: 'condemned', outcome: 'failed' })
    expect(field.do('declare', 'oil', declare).code).toBe('fuel/not-in-service')
    expect(field.do('commit', 'club', field.plan(open).commit).code).toBe('fuel/not-in-service')
    expect(field.inspect('d1').value).toMatchObject({ status: 'in-service', outcome: 'passed' })
    field.refuel(open)
    expect(field.do('withdrawDispenser', 'rival', { dispenser: 'd1' }).code).toBe('fuel/foreign-organization')
    field.must('withdrawDispenser', 'oil', { dispenser: 'd1' })
    expect(field.do('withdrawDispenser', 'oil', { dispenser: 'd1' }).code).toBe('fuel/withdrawn')
    expect(field.inspect('d1').code).toBe('fuel/withdrawn')
    expect(await field.ask('fuel.station', { station: 's1' })).toMatchObject({
      ok: true,
      value: {
        dispensers: [
          { dispenser: 'd1', status: 'withdrawn' },
          { dispenser: 'd2', status: 'in-service' },
        ],
      },
    })
  })

  it('cannot be inspected by their owner, or with an inconsistent result or an invalid expiry time', () => {
    const field = ready()
    field.must('registerStation', 'rival', { station: 's2', region: 'sp' })
    field.must('registerDispenser', 'rival', { dispenser: 'r1', station: 's2' })
    expect(field.inspect('r1', 0, true, 'rival').code).toBe('fuel/foreign-organization')
    expect(field.inspect('d1', 0, true, 'club').code).toBe('identity/not-authorized')
    // Inmetro: -60 mL and +100 mL on 20 L
    expect(field.inspect('d1', -3_001, true).code).toBe('fuel/inconsistent-inspection')
    expect(field.inspect('d1', -3_000, false).code).toBe('fuel/inconsistent-inspection')
    expect(field.inspect('d1', 5_001, true).code).toBe('fuel/inconsistent-inspection')
    expect(field.inspect('d1', 5_000, true).code).toBe('')
    const args = { dispenser: 'd1', errorPpm: 0, uncertaintyPpm: 500, passed: true }
    for (const untilMs of [field.timeMs, field.timeMs + SETTINGS.anchorMs + 10 * DAY_MS]) {
      expect(field.do('inspect', 'inmetro', { ...args, untilMs }).code).toBe('fuel/bad-expiry')
    }
    const untilMs = field.timeMs + DAY_MS
    const vouched = field.send('fuel.inspect', { from: 'inmetro', client: 'tablet', args: { ...args, untilMs } })
    expect(vouched.code).toBe('runtime/signature-required')
  })
})

describe('fuel queries', () => {
  it('refuse unknown ids', async () => {
    const field = ready()
    const code = async (query: string, args: unknown) => {
      const answer = await field.ask(`fuel.${query}`, args)
      return answer.ok ? '' : answer.code
    }
    expect(await code('verdict', { dispenser: 'x' })).toBe('fuel/unknown-dispenser')
    expect(await code('verdict', { dispenser: 'd1' })).toBe('fuel/not-analysed')
    expect(await code('ranking', { region: 'x' })).toBe('fuel/unknown-region')
    expect(await code('ranking', { region: 'sp' })).toBe('fuel/not-analysed')
    expect(await code('vehicle', { vehicle: 'x' })).toBe('fuel/unknown-vehicle')
    expect(await code('station', { station: 'x' })).toBe('fuel/unknown-station')
    expect(await code('region', { region: 'x' })).toBe('fuel/unknown-region')
    expect(await code('refuel', { commitment: hashOf('x') })).toBe('fuel/not-committed')
  })

  it('return an open refuel, a region and the current settings', async () => {
    const field = ready()
    const { commit, commitment } = field.plan(open)
    field.must('commit', 'club', commit)
    expect(await field.ask('fuel.refuel', { commitment })).toMatchObject({
      ok: true,
      value: { vehicle: 'car', dispenser: 'd1', declared: null },
    })
    expect(await field.ask('fuel.region', { region: 'sp' })).toMatchObject({
      ok: true,
      value: { country: 'br', dispensers: 2, analysis: null },
    })
    expect(await field.ask('fuel.parameters', {})).toEqual({ ok: true, value: SETTINGS })
  })
})
