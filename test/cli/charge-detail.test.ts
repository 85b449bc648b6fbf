import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { verifyEvidence } from '../../src/entries/verify.ts'
import { HOUR_MS, meterKey, ocmf, ocmfRecord, ocmfTime, START_MS } from '../apps/bills/series/meter.ts'
import { testKey } from '../contracts/pki-support.ts'
import { alfenRecord, mennekesXml, pcdfRecord } from '../support/meter-records.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** A bill, or a charge detail record of OCPI, against the signed records in a file. */

const at = temporaryFolder()
const publicKey = meterKey(1).key
writeFileSync(at('key'), publicKey)

const record = (page: number, TX: string, hour: number, wh: number, more: object = {}): string =>
  ocmfRecord(`T${page}`, [{ timeMs: START_MS + hour * HOUR_MS, wh, more: { TX, ...more } }]).record.message
/** 11.75 kWh from 10:00 to 11:00 UTC. */
const [BEGIN, END] = [record(1, 'B', 10, 100_000), record(2, 'E', 11, 111_750)]

const withMembers = (message: string, members: string): string =>
  ocmf(message.slice(5, message.lastIndexOf('|')).replace('"RD":', `${members},"RD":`), 0).record.message

function cdr(energy: string, values: readonly string[] = [BEGIN, END], more: object = {}): string {
  const times = { start_date_time: '2026-03-01T09:59:30Z', end_date_time: '2026-03-01T11:00:20.5', total_time: 1.01 }
  const signed = { encoding_method: 'OCMF', signed_values: values.map((it) => ({ signed_data: it })) }
  return JSON.stringify({ id: 'C-1', ...times, total_energy: '?', signed_data: signed, ...more }).replace('"?"', energy)
}

async function verify(file: string, ...more: readonly string[]) {
  writeFileSync(at('file'), file)
  const outcome = await inProcess('verify', at('file'), '--public-key', at('key'), ...more)
  return { ...outcome, title: outcome.stdout.split('\n')[0] }
}

async function verdictOf(file: string, options: object = { publicKey }) {
  const verdict = await verifyEvidence(file, options)
  if (verdict.kind !== 'records') throw new Error(verdict.kind)
  return verdict
}

describe('a charge detail record', () => {
  it('fails if it bills more than its meter signed, although its signatures are valid', async () => {
    const { exit, title } = await verify(cdr('31.75'))
    expect([exit, title]).toEqual([
      1,
      'the charge detail record C-1 DIFFERS: it states 31.75 kWh, but the meter signed 11.75 kWh',
    ])
    const verdict = await verdictOf(cdr('31.75'))
    expect(verdict).toMatchObject({
      valid: true,
      chargeDetails: [{ verdict: 'differs', energy: { differenceKWh: '20' } }],
    })
    expect(lastJson(await verify(cdr('31.75'), '--json')).chargeDetails).toEqual(verdict.chargeDetails)
  })

  it.each([
    ['a list', (all) => JSON.stringify(JSON.parse(`[${all}]`), null, 1)],
    ['a log', (all) => all.join('\n')],
  ])('that is not valid JSON is undecided, even if the other records in %s match', async (_, join) => {
    const later = [record(3, 'B', 12, 111_750), record(4, 'E', 13, 112_750)]
    const file = join([cdr('"NaN"', later, { id: 'C-2' }), cdr('11.75')]).replace('"NaN"', 'NaN')
    expect((await verdictOf(file)).chargeDetails).toMatchObject([
      { id: 'C-1', verdict: 'matches' },
      { id: null, verdict: 'undecided' },
    ])
    expect((await verify(file)).exit).toBe(1)
  })

  it.each([
    ['plain', (text) => text],
    ['in base64', (text) => Buffer.from(text).toString('base64')],
  ])(
    'that is not valid JSON gets its own "undecided" verdict, even next to another malformed record (%s)',
    async (_, encoded) => {
      const broken = (page: number) => {
        const values = [record(page, 'B', 10 + page, 200_000), record(page + 1, 'E', 11 + page, 201_000)]
        return JSON.stringify(JSON.parse(cdr('"NaN"', values)), null, 1).replace('"NaN"', 'NaN')
      }
      const good = Buffer.from(cdr('11.75')).toString('base64')
      const { chargeDetails } = await verdictOf([good, encoded(broken(3)), encoded(broken(5))].join('\n\n'))
      expect(chargeDetails?.map(({ id, verdict }) => [id, verdict])).toEqual([
        ['C-1', 'matches'],
        [null, 'undecided'],
        [null, 'undecided'],
      ])
    },
  )

  it.each([
    ['5, 6.75', 'matches'],
    ['5.9, 5.9', 'matches'],
    ['1', 'matches'],
    ['5.8750000000000004, 5.875', 'matches'],
    ['5.90, 5.90', 'differs'],
    ['15, 15', 'differs'],
    ['0, 0, 0, 0, 13', 'differs'],
    ['6, 5.99', 'undecided'],
    ['30, -18.25', 'undecided'],
    ['"30,0"', 'undecided'],
  ])(
    'that bills 11.75 kWh, and whose charging periods state %s kWh, gets the verdict "%s"',
    async (volumes, verdict) => {
      const dimensions = (volume) =>
        `{"dimensions":[{"type":"MAX_POWER","volume":99},{"type":"ENERGY","volume":${volume}}]}`
      const periods = `[${volumes.split(', ').map(dimensions)}]`
      const file = cdr('11.75', undefined, { charging_periods: '!' }).replace('"!"', periods)
      expect((await verdictOf(file)).chargeDetails).toMatchObject([{ verdict, energy: { verdict: 'matches' } }])
      const { exit, title } = await verify(file)
      expect([exit, /periods/.test(title)]).toEqual(verdict === 'matches' ? [0, false] : [1, true])
    },
  )

  it('is checked against its own total_energy, not the total_energy of the enclosing list', async () => {
    const { chargeDetails } = await verdictOf(`{"total_energy":99,"data":[${cdr('11.75')}]}`)
    expect(chargeDetails).toMatchObject([{ id: 'C-1', verdict: 'matches' }])
  })

  it.each([
    ['11.75', 0],
    ['11.8', 0],
    ['"11.750"', 0],
    ['11.80', 1],
    ['11.6', 1],
    ['-11.75', 1],
  ])(
    'is compared with the signed energy using as many decimal places as its total_energy has: %s',
    async (energy, exit) => {
      expect((await verify(cdr(energy))).exit).toBe(exit)
    },
  )

  it('is undecided if its amount matches only after rounding, and then passes only with --no-strict', async () => {
    const { exit, stdout, stderr } = await verify(cdr('11.7'))
    expect([exit, stdout]).toEqual([1, expect.stringMatching(/NOT DECIDED.*Only rounding/s)])
    expect(stderr).toContain('pass --no-strict')
    const exits: unknown[] = []
    for (const [energy, flag] of [
      ['11.7', '--strict'],
      ['11.7', '--no-strict'],
      ['31.75', '--no-strict'],
    ])
      exits.push((await verify(cdr(energy), flag)).exit)
    expect(exits).toEqual([1, 0, 1])
    expect((await verdictOf(cdr('11.7'))).accepted).toBe(false)
    expect((await verdictOf(cdr('11.7'), { publicKey, strict: false })).accepted).toBe(true)
  })

  it('is counted only once if a log repeats it, and must match the card and the outlet in the signed records', async () => {
    const signed = [BEGIN, END].map((it) => withMembers(it, '"ID":"04A1","CI":"DE*ABC*E1*2"'))
    const at = (evse: string) => cdr('11.75', signed, { cdr_token: { uid: '04a1' }, cdr_location: { evse_id: evse } })
    const { exit, stdout } = await verify(`sent ${at('DEABCE12')}\nsent ${at('DEABCE12')}\n`)
    expect([exit, stdout]).toEqual([0, expect.stringMatching(/card +04A1\n +outlet +DE\*ABC\*E1\*2/)])
    expect((await verify(at('DE*ABC*E1*1'))).stdout).toContain('No charge has the meter, the outlet and the card')
    const otherCard = at('DEABCE12').replace('"uid":"04a1"', '"uid":"04b2"')
    expect((await verify(otherCard)).stdout).toContain('No charge has the meter, the outlet and the card')
  })

  it.each([
    ['start_date_time', '2026-03-01 10:54:00+0100'],
    ['end_date_time', '2026-03-01T12:00:00'],
    ['total_time', 2],
  ])("fails if its %s is wrong, unless the meter's clock was not set", async (member, value) => {
    const { exit, title } = await verify(cdr('11.75', undefined, { [member]: value }))
    expect([exit, title]).toEqual([1, `the charge detail record C-1 DIFFERS from its signed values in ${member}`])
    const unset = record(1, 'B', 10, 100_000, { TM: ocmfTime(START_MS, 'U') })
    const outcome = await verify(cdr('11.75', [unset, END], { [member]: value }), '--no-strict')
    expect([outcome.exit, outcome.stdout]).toEqual([0, expect.stringContaining('not compared')])
  })

  const periods = (volumes: Readonly<Record<string, unknown>>) => ({
    charging_periods: Object.entries(volumes).map(([type, volume]) => ({ dimensions: [{ type, volume }] })),
  })
  const early = { start_date_time: '2026-03-01T08:00:00Z', total_time: 3 }
  const late = { end_date_time: '2026-03-01T13:00:00Z', total_time: 3 }
  const both = { ...early, ...late, total_time: 5 }
  const reservationCost = (excl_vat: number) => ({ total_reservation_cost: { excl_vat } })
  it.each([
    ['parking explains a late end', { ...late, total_parking_time: 2 }, 'matches'],
    ['parking explains an early start', { ...early, ...periods({ PARKING_TIME: 2, TIME: 1 }) }, 'matches'],
    ['a reservation explains an early start', { ...early, ...periods({ RESERVATION_TIME: 2, TIME: 1 }) }, 'matches'],
    [
      'both explain their own end',
      { ...both, ...periods({ RESERVATION_TIME: 2, TIME: 1, PARKING_TIME: 2 }) },
      'matches',
    ],
    ['parking lies within the signed session', periods({ TIME: 0.75, PARKING_TIME: 0.25 }), 'matches'],
    [
      'a reservation explains no late end',
      { ...late, total_time: undefined, ...periods({ RESERVATION_TIME: 2 }) },
      'differs',
    ],
    ['a reservation cost explains no late end', { ...late, ...reservationCost(2) }, 'differs'],
    ['a free reservation explains nothing', { ...early, ...reservationCost(0) }, 'differs'],
    ['a reservation cost states no duration', { ...early, ...reservationCost(2) }, 'undecided'],
    [
      'a reservation explains only its duration',
      { ...early, ...periods({ RESERVATION_TIME: 1 }), ...reservationCost(2) },
      'differs',
    ],
    ['parking explains only its duration', { ...late, total_parking_time: 1 }, 'differs'],
    ['parking counts only once', { ...both, total_time: undefined, total_parking_time: 2 }, 'differs'],
    [
      'parking explains no shorter session',
      { start_date_time: '2026-03-01T10:30:00Z', total_parking_time: 1 },
      'differs',
    ],
    ['unreadable parking explains nothing', { ...late, ...periods({ PARKING_TIME: 'long' }) }, 'differs'],
    ['an unreadable time is not accepted', periods({ TIME: '9,0' }), 'undecided'],
    ['charging cannot outlast the signed session', periods({ TIME: 9 }), 'differs'],
    ['parking is not charging', { ...late, total_parking_time: 2, ...periods({ TIME: 3 }) }, 'differs'],
    ['parking cannot outlast the session', periods({ PARKING_TIME: 9 }), 'undecided'],
    ['total parking cannot outlast the session', { total_parking_time: 9 }, 'undecided'],
    ['an hour is either charging or parking', periods({ TIME: 1, PARKING_TIME: 1 }), 'undecided'],
    ['a reservation may precede the stated start', periods({ RESERVATION_TIME: 0.5, TIME: 1 }), 'matches'],
    [
      'reserved hours are not parking too',
      { ...early, ...periods({ RESERVATION_TIME: 2, PARKING_TIME: 2 }) },
      'undecided',
    ],
    ['total_time must fit between start and end', { total_time: 2, total_parking_time: 1 }, 'undecided'],
  ])('is excused by an unsigned field only as OCPI defines it: %s', async (_, fields, verdict) => {
    expect((await verdictOf(cdr('11.75', undefined, fields))).chargeDetails).toMatchObject([{ verdict }])
  })

  it("is not excused by OCPI's fields if it is an OICP record", async () => {
    const oicp = { total_energy: undefined, total_time: undefined, ConsumedEnergy: 11.75, total_parking_time: 2 }
    const file = cdr('11.75', undefined, { ...oicp, ChargingEnd: late.end_date_time })
    expect((await verdictOf(file)).chargeDetails).toMatchObject([{ verdict: 'differs' }])
  })

  it('is undecided if it states another date than a meter with a relative clock signed, and fails if it also overstates the duration', async () => {
    const relative = [BEGIN, record(2, 'E', 11, 111_750, { TM: ocmfTime(START_MS + 11 * HOUR_MS, 'R') })]
    const later = { start_date_time: '2026-04-01T10:00:00Z', end_date_time: '2026-04-01T11:00:00Z' }
    expect((await verify(cdr('11.75', relative))).exit).toBe(0)
    const { exit, stdout } = await verify(cdr('11.75', relative, later))
    expect([exit, stdout]).toEqual([1, expect.stringMatching(/NOT DECIDED: its energy matches.*another charge/s)])
    expect((await verify(cdr('11.75', relative, { ...later, total_time: 9 }))).title).toMatch(
      /DIFFERS .* in total_time$/,
    )
  })

  it.each([
    [START_MS, 'matches'],
    [Date.UTC(2019, 5), 'undecided'],
    [Date.UTC(2000, 0), 'matches'],
  ])(
    'from a meter whose unsynchronized clock shows the Unix time %i ms gets the verdict "%s"',
    async (dayMs, verdict) => {
      const values = ['B', 'E'].map((TX, i) =>
        record(1 + i, TX, 10, 100_000 + i * 11_750, { TM: ocmfTime(dayMs + i * HOUR_MS, 'U') }),
      )
      expect((await verdictOf(cdr('11.75', values))).chargeDetails[0].verdict).toBe(verdict)
    },
  )

  it.each([
    [START_MS, { end_date_time: '2026-03-11T11:00:00Z' }, 'undecided'],
    [START_MS, { start_date_time: undefined, end_date_time: '2026-03-11T11:00:00Z' }, 'undecided'],
    [START_MS, { start_date_time: '2026-03-01T07:00:00Z' }, 'undecided'],
    [START_MS, { end_date_time: 'in ten days' }, 'undecided'],
    [Date.UTC(2000, 0), { total_time: 241 }, 'undecided'],
    [START_MS, { end_date_time: '2026-03-03T11:00:00Z', total_time: 49, total_parking_time: 48 }, 'matches'],
  ])(
    'whose meter has an unsynchronized clock (Unix time %i ms), and which states the times %j, gets the verdict "%s"',
    async (dayMs, times, verdict) => {
      const values = ['B', 'E'].map((TX, i) =>
        record(1 + i, TX, 10, 100_000 + i * 11_750, { TM: ocmfTime(dayMs + i * HOUR_MS, 'U') }),
      )
      expect((await verdictOf(cdr('11.75', values, times))).chargeDetails[0].verdict).toBe(verdict)
    },
  )

  it.each([
    ['6.5', undefined, 'undecided', /it is 6\.50 kWh/],
    ['6.5', 'XYZ', 'matches', /^null$/],
    ['6.7', undefined, 'differs', /^null$/],
    ['7', 'XYZ', 'undecided', /adds more than 1 %/],
  ])(
    'that bills %s kWh for a signed 6.512 kWh (party_id: %s) gets the verdict "%s" if an earlier record in the list has two decimal places',
    async (energy, party_id, verdict, why) => {
      const other = [record(7, 'B', 10.01, 200_000), record(8, 'E', 11, 206_512)]
      const [, found] = (await verdictOf(`[${cdr('11.75')},${cdr(energy, other, { id: '2', party_id })}]`))
        .chargeDetails
      expect([found.verdict, `${found.energy.problem}`]).toEqual([verdict, expect.stringMatching(why)])
    },
  )

  it.each([
    ['11.75', {}, 0],
    ['31.75', {}, 0],
    ['31.75', { total_energy: -31.75 }, 0],
    ['11.75', { total_cost: { excl_vat: -0.01 } }, 1],
    ['31.75', { total_cost: { excl_vat: 5 } }, 1],
    ['11.75', { total_cost: { excl_vat: 5 }, credit_reference_id: 'C-2' }, 1],
    ['31.75', { total_cost: { excl_vat: -5, incl_vat: -1 } }, 1],
    ['31.75', { total_cost: undefined }, 1],
    ['31.75', { currency: 'HUF' }, 1],
    ['31.75', { cdr_token: { uid: 'other' } }, 1],
    ['31.75', { id: 'C-1' }, 1],
    ['11.75', { credit_reference_id: 'C-9' }, 1],
    ['11.75', { party_id: 'XYZ' }, 1],
    ['11.75', { credit: false }, 1],
  ])(
    'for %s kWh is cancelled only by a credit record that refers to it and refunds its full cost (changes to the credit: %j)',
    async (energy, change, exit) => {
      const credit = { id: 'C-1-C', credit: true, credit_reference_id: 'c-1', total_cost: { excl_vat: -5 }, ...change }
      const list = [
        cdr(energy, undefined, { total_cost: { excl_vat: 5 } }),
        cdr(energy, undefined, credit),
        cdr('11.75', undefined, { id: 'C-2' }),
      ]
      expect((await verify(`[${list}]`)).exit).toBe(exit)
    },
  )

  it('that is flagged as a credit, but has a positive cost, bills its session a second time', async () => {
    const cost = { total_cost: { excl_vat: 5 } }
    const again = cdr('11.75', undefined, { ...cost, id: 'C-2', credit: true, credit_reference_id: 'C-0' })
    const { chargeDetails } = await verdictOf(`[${cdr('11.75', undefined, cost)},${again}]`)
    expect(chargeDetails?.map(({ verdict }) => verdict)).toEqual(['undecided', 'undecided'])
  })

  it('is compared with its own signed values, even in a list, in a log, or in base64', async () => {
    const other = [record(7, 'B', 10, 200_000), record(8, 'E', 11, 205_000)].map((it) => btoa(it))
    const list = `{"data":[${cdr('11.75')},${cdr('11.75', other)}]}`
    for (const file of [list, `10:00 received ${list}\n`, btoa(list)]) {
      expect((await verdictOf(file)).chargeDetails?.map(({ verdict }) => verdict)).toEqual(['matches', 'differs'])
    }
  })

  it('is compared with its signed start and end even if the records between them are missing, and the output states what remains unproven', async () => {
    const { exit, stdout } = await verify(cdr('31.75', [BEGIN, record(5, 'E', 11, 111_750)]))
    expect([exit, stdout]).toEqual([1, expect.stringMatching(/DIFFERS.*not proven +that the signed values are/s)])
  })

  it.each([
    [/end is shown, but not its start/, cdr('31.75', [END])],
    [/different records with the same counter/, cdr('31.75', [BEGIN, END, record(2, 'E', 11, 131_750)])],
    [/not valid JSON/, `received ${cdr('NaN')}`],
    [/total_energy is not a number/, cdr('"31,75"')],
  ])('is reported with a reason if it is undecided: %s', async (cause, file) => {
    const { exit, title, stdout } = await verify(file)
    expect([exit, title, stdout]).toEqual([1, expect.stringContaining('NOT DECIDED'), expect.stringMatching(cause)])
  })

  const weak = testKey('secp192r1', 3_790)
  it.each([
    ['alfen', [alfenRecord(weak, { value: 100_000 }), alfenRecord(weak, { later: 30 })], '2.3456', false],
    ['pcdf', [pcdfRecord(meterKey(1))], '12.345', true],
    ['mennekes', [mennekesXml(weak)], '0.25', true],
  ])('may contain records in the %s format', async (_, values, signedKWh, wholeTransactions) => {
    const { chargeDetails } = await verdictOf(cdr('31.75', values), {})
    expect(chargeDetails).toMatchObject([{ energy: { verdict: 'differs', signedKWh }, wholeTransactions }])
  })

  it('is undecided if one of its signed values has a bad signature', async () => {
    const verdict = await verdictOf(cdr('31.75', [BEGIN, END.replace('111.75', '131.75')]))
    expect(verdict).toMatchObject({ valid: false, chargeDetails: [{ verdict: 'undecided' }] })
  })
})

describe('--billed with signed records', () => {
  const second = [record(9, 'B', 14, 300_000), record(10, 'E', 15, 308_000)]

  it('adds up complete charging sessions in any order, and counts duplicate records once', async () => {
    const file = [END, ...second, BEGIN, END].join('\n')
    const [right, wrong] = [await verify(file, '--billed', '19750 Wh'), await verify(file, '--billed', '31.5 kWh')]
    expect([right.exit, right.title]).toEqual([0, 'the bill matches the signed energy of 19.75 kWh'])
    // The records between the two transactions are missing, and the register rose by 188.25 kWh meanwhile.
    expect([wrong.exit, wrong.title]).toEqual([1, expect.stringContaining('NOT DECIDED')])
    const unbroken = [END, record(3, 'B', 14, 300_000), record(4, 'E', 15, 308_000), BEGIN, END].join('\n')
    const refuted = await verify(unbroken, '--billed', '31.5 kWh')
    expect([refuted.exit, refuted.stdout]).toEqual([1, expect.stringContaining('11.75 kWh more than signed')])
  })

  it('fails as undecided if the start and end records belong to different charging sessions', async () => {
    const { exit, title } = await verify([BEGIN, second[1]].join('\n'), '--billed', '208 kWh')
    expect([exit, title]).toEqual([1, expect.stringContaining('NOT DECIDED')])
  })

  it('accepts the amount of either import register if there are two, but not that of the export register', async () => {
    const readings = (RI: string, wh: number) =>
      ['B', 'E'].map((TX, i) => ({ timeMs: START_MS + i * HOUR_MS, wh: i * wh, more: { TX, RI } }))
    const all = [
      ...readings('1-0:2.8.0', 500),
      ...readings('01-00:B2.08.00*FF', 7_100),
      ...readings('01-00:B3.08.00*FF', 7_000),
    ]
    const exits: unknown[] = []
    for (const billed of ['7.0 kWh', '7.1 kWh', '0.5 kWh']) {
      exits.push((await verify(ocmfRecord('T1', all).record.message, '--billed', billed)).exit)
    }
    expect(exits).toEqual([0, 0, 1])
    const { stdout } = await verify(ocmfRecord('T1', all).record.message, '--billed', '7.1 kWh')
    expect(stdout).toContain('1-0:178.8.0*255, which includes the loss in the cable')
  })

  it.each([
    ['with', 'differs', [0x2000_0000, 0x1000_0000]],
    ['without', 'undecided', [0, 0]],
  ])(
    'reports a wrong bill as a mismatch if the Alfen records have signed start and stop commands, and as undecided otherwise (case: %s commands)',
    async (_, verdict, [begin, end]) => {
      const weak = testKey('secp192r1', 3_790)
      const file = [alfenRecord(weak, { value: 100_000, status: begin }), alfenRecord(weak, { later: 30, status: end })]
      const { bill } = await verdictOf(file.join('\n'), { billed: '99 kWh' })
      expect(bill).toMatchObject({ verdict, signedKWh: '2.3456' })
      if (verdict === 'undecided') expect(bill?.problem).toContain('Those before and after it would show it')
    },
  )
})

describe('a key that comes only from the file', () => {
  const withKey = (energy: string, key = publicKey): string =>
    cdr(energy).replace('"encoding_method"', `"public_key":"${key}",$&`)
  const run = (file: string, ...more: readonly string[]) => {
    writeFileSync(at('file'), file)
    return inProcess('verify', at('file'), ...more)
  }
  const keyFile = (name: string, text: string): readonly string[] => {
    writeFileSync(at(name), text)
    return ['--public-key', at(name)]
  }

  it('leaves the file, the bill and its charge detail records undecided, and is shown with the way to confirm it', async () => {
    const verdict = await verdictOf(withKey('11.75'), { billed: '11.75 kWh', strict: false })
    expect(verdict).toMatchObject({
      valid: false,
      accepted: false,
      undecided: { code: 'proof/not-decided', keys: [publicKey], remedy: expect.stringContaining('trustFileKey') },
      bill: { verdict: 'undecided' },
      chargeDetails: [{ verdict: 'undecided' }],
      records: [{ cryptographic: { verdict: 'good' } }, { cryptographic: { verdict: 'good' } }],
    })
    expect(JSON.stringify(verdict)).not.toContain('matches')
    const { exit, stdout } = await run(withKey('11.75'), '--billed', '11.75 kWh', '--no-strict')
    expect([exit, stdout]).toEqual([
      1,
      expect.stringMatching(`NOT DECIDED[^]*${publicKey}[^]*--public-key.*--trust-file-key`),
    ])
    expect(stdout).not.toMatch(/not valid|matches/i)
  })

  it('can still show that a bill or a charge detail record differs', async () => {
    expect(await verdictOf(withKey('31.75'), { billed: '31.75 kWh' })).toMatchObject({
      valid: false,
      bill: { verdict: 'differs' },
      chargeDetails: [{ verdict: 'differs' }],
    })
  })

  it('is accepted with --trust-file-key, which cannot be combined with a key', async () => {
    expect((await run(withKey('11.75'), '--trust-file-key')).exit).toBe(0)
    expect(await verdictOf(withKey('11.75'), { trustFileKey: true })).toMatchObject({ valid: true, accepted: true })
    expect((await run(withKey('11.75'), '--trust-file-key', '--public-key', at('key'))).exit).toBe(2)
    expect((await verdictOf(withKey('11.75'), { publicKey, trustFileKey: false })).valid).toBe(true)
  })

  const spki = (key: string): string => `3059301306072a8648ce3d020106082a8648ce3d030107034200${key}`
  const pem = (key: string): string =>
    `-----BEGIN PUBLIC KEY-----\n${Buffer.from(spki(key), 'hex').toString('base64')}\n-----END PUBLIC KEY-----\n`
  const [second, third] = [meterKey(2).key, meterKey(3).key]
  it.each([
    ['bare points', `${second}\r\n${publicKey}\r\n`],
    ['hexadecimal DER', `${spki(second)}\n${spki(publicKey)}`],
    ['PEM blocks', pem(second) + pem(publicKey)],
    ['a table', `meter,key\nm-2,${second}\nm-1,"${publicKey}"\n`],
  ])('is confirmed by a list of keys, which also serves records that state none: %s', async (_, list) => {
    for (const file of [withKey('11.75'), withKey('11.75', second), cdr('11.75')]) {
      expect((await run(file, ...keyFile('list', list))).exit).toBe(0)
      expect((await verdictOf(file, { publicKey: list })).accepted).toBe(true)
    }
  })

  it('is confirmed by one of several key files, or of an array of keys', async () => {
    expect((await run(withKey('11.75'), '--public-key', at('key'), ...keyFile('second', second))).exit).toBe(0)
    expect((await verdictOf(withKey('11.75'), { publicKey: [second, publicKey] })).accepted).toBe(true)
    await expect(verdictOf(withKey('11.75'), { publicKey: [] })).rejects.toMatchObject({ code: 'keys/invalid' })
  })

  it('stays undecided if a list lacks it, and the file itself is no list of keys', async () => {
    const list = `${second}\n# revoked: ,${publicKey}\n${third}`
    expect(await verdictOf(withKey('11.75'), { publicKey: list })).toMatchObject({
      valid: false,
      undecided: { keys: [publicKey] },
      chargeDetails: [{ verdict: 'undecided' }],
    })
    expect((await verdictOf(cdr('11.75'), { publicKey: list })).records[0].cryptographic.verdict).toBe('bad')
    expect((await run(withKey('11.75'), '--public-key', at('file'))).stderr).toContain('keys/invalid')
  })
})
