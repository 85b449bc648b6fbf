import { beforeAll, describe, expect, it } from 'vitest'
import { readerOf } from '../../../src/cli/submit/submit-call.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { daysAgo, office } from '../office.ts'
import { inProcess, lastJson } from '../support.ts'

/** `etalon meter inspect`, `license` and `repair`. */

const { by, file, height, json, meter, network, recordOf, standing } = office()
const UTC = ['--zone', 'UTC']
const ms = Date.parse
const inspect = (path: string, ...more: string[]) => json('inspect', '--list', path, ...UTC, ...more)

beforeAll(async () => {
  const stations = [{ id: '7', name: 'Harbour' }]
  await network().client(0, 0).submit('fuel', 'listStations', { region: 'north', stations })
  const scales = [...'abcdefgh'].map((it) => `${it},scale,,`)
  const pumps = ['p1a,1', 'p1b,1', 'p2a,2', 'p3a,3'].map((it) => it.replace(',', ',dispenser,north/7,'))
  await meter('import', file('instrument,type,place,pump', ...scales, ...pumps), '--without-keys')
  const keyed = ['h', 'k'].map((id, i) => `${id},${testKey('p256', 970 + i).key},K-${i}`)
  await by('maker', 'meter', 'import', file('instrument,key,serial', ...keyed), '--type', 'scale', '--curve', 'p256')
  await by('notified', 'meter', 'endorse', 'k', '--attest', 'register', '--since', '2020-01-01T00:00:00Z')
})

describe('a list of inspections', () => {
  const HEADER = 'ID;DeviceID;DataLaudo;Resultado;DataValidade;Reinspection;Erro (%)'
  const ROWS = [
    '51;a;02/12/2024;Aprovado;01/12/2098;0;-2,5E-01',
    '52;b;18/11/2024;Pass;17/11/2098;1;',
    '53;a;18/11/2022;Reprovado;;0;1.234',
    '54;b;18/11/2024;nicht bestanden;;0;',
    '55;c;18/11/2024;Pass;17/11/2098;0;',
    '56;c;18/11/2024;Fail;17/11/2098;0;',
    '57;d;18/11/2024;Pending;17/11/2098;0;',
  ]
  const list = (...more: string[]) =>
    json('inspect', '--list', file(HEADER, ...ROWS), '--zone', 'America/Sao_Paulo', ...more)
  const RESULT = { refused: 1, statuses: { verified: 2, rejected: 1 }, outranked: ['utility::c'] }

  it('is recorded by date, with whole days in its zone, and only once', async () => {
    const before = await height()
    expect(await list('--dry-run')).toMatchObject({ done: 6, ...RESULT })
    expect(await height()).toBe(before)
    expect(await list()).toMatchObject({ done: 6, ...RESULT, firstRefused: [{ line: 8, code: 'list/bad-row' }] })
    expect((await recordOf('utility::a')).history.slice(1)).toMatchObject([
      { event: 'rejected', errorPpm: 12_340 },
      { event: 'passed', errorPpm: -2_500, sinceMs: ms('2024-12-02T03:00Z'), untilMs: ms('2098-12-02T03:00Z') },
    ])
    const after = await height()
    expect(await list()).toMatchObject({ already: 6, ...RESULT })
    expect(await list('--zone', 'UTC')).toMatchObject({ done: 0, codes: { 'list/conflict': 6 } })
    expect(await height()).toBe(after)
  })

  it('does not bring back a withdrawn entry', async () => {
    expect((await inProcess('meter', 'show', 'utility::c')).stdout).toMatch(/entry 1 .* rejected /)
    const { stdout } = await meter('inspect', 'c', '--withdraw', '1', '--reason', 'wrong row')
    expect(stdout).toContain('utility::c is verified')
    expect(await list()).toMatchObject({ done: 0, statuses: { verified: 3 } })
  })

  it('refuses rows that end one verification on different days', async () => {
    const rows = ['d,2024-03-01,pass,2025-03-01', 'd,2024-03-01,pass,2026-03-01']
    expect(await inspect(file('instrument,date,result,valid until', ...rows))).toMatchObject({
      codes: { 'list/duplicate': 2 },
    })
  })

  it.each([
    ['2024-02-29', ['--valid-for', '1y'], '2025-03-01'],
    ['2024-03-10 00:00:00', ['--valid-for', '2y', '--to-year-end'], '2027-01-01'],
    ['2024-04-10', ['--last-valid-day', '2025-04-09'], '2025-04-10'],
  ])('from %s with %s ends before %s', async (date, options, end) => {
    await inspect(file('instrument,date', `d,${date}`), '--passed', ...options)
    const { untilMs, latestMs } = (await recordOf('utility::d')).history.at(-1) ?? {}
    expect([untilMs, latestMs]).toEqual([ms(end), ms(date.slice(0, 10)) + 86_399_999])
  })

  it.each([
    ['instrument,date,result', 'e,2024-01-05,pass', [], '--valid-for'],
    ['instrument,date,result', 'e,2024-01-05,fail', ['--date', '2024-01-06'], 'both an option and the column'],
    ['instrument,result', 'e,fail', [], '--column date=TITLE'],
    ['instrument,date,Befund', 'e,2024-01-05,Fail', ['--passed', '--valid-for', '1y'], 'contradict --passed'],
  ])('with the columns %s is refused if its meaning is in doubt', async (header, row, options, message) => {
    const outcome = await meter('inspect', '--list', file(header, row), ...UTC, ...options)
    expect(outcome).toMatchObject({ exit: 2, stderr: expect.stringContaining(message) })
  })

  it('serves instruments with keys, but never guesses between two instruments', async () => {
    const path = file(
      'instrument,serial,date,result',
      'h,,2024-01-05,fail',
      'k,,2024-01-05,fail',
      'k,X,2024-01-06,fail',
    )
    expect(await inspect(path)).toMatchObject({ done: 1, codes: { 'list/conflict': 2 } })
    expect((await standing('k')).status).toBe('rejected')
    expect(await inspect(path, '--registrar', 'utility')).toMatchObject({ done: 1, statuses: { rejected: 1 } })
    expect((await recordOf('h')).history).toHaveLength(1)
  })
})

describe('repairs', () => {
  const licences = () =>
    file(
      'mark,kinds,valid from,valid until,org',
      'R-1,"scale; dispenser",2024-01-01,2098-12-31,maker',
      'R-2,scale,2020-01-01,2020-12-31,',
    )
  const license = () =>
    json('license', '--list', licences(), ...UTC, '--column', 'member=org', '--verify-within', '30d')

  it('need a licence that was valid on their date', async () => {
    expect(await license()).toMatchObject({ done: 2 })
    const path = file(
      'instrument,date,mark,new seals',
      'e,2020-12-31,R-2,S-1',
      'e,2021-01-01,R-2,',
      'e,2021-01-01,R-3,',
    )
    for (const outcome of ['done', 'already'])
      expect(await json('repair', '--list', path, ...UTC)).toMatchObject({
        [outcome]: 1,
        codes: { 'pki/not-licensed': 1, 'pki/unknown-licence': 1 },
      })
    expect(await standing('utility::e')).toMatchObject({ status: 'expired', untilMs: ms('2021-01-31') })
  })

  it("can be reported by the repairer, and lift that day's rejection only with an order", async () => {
    const day = ['--date', daysAgo(1), ...UTC]
    expect((await meter('inspect', 'f', '--failed', ...day, '--deadline-in', '10d')).stdout).toContain(
      `must not be used; its repair is due before ${daysAgo(-10)}`,
    )
    const repair = ['meter', 'repair', 'f', '--registrar', 'utility', '--repairer', 'R-1', ...day]
    expect((await by('maker', ...repair)).stderr).toContain('--issuer')
    expect((await by('maker', ...repair, '--issuer', 'utility')).stdout).toContain('record it again with --order 1')
    expect((await by('maker', ...repair, '--issuer', 'utility', '--order', '1')).stdout).toContain('f is repaired')
  })

  it('end with the licence, which its list does not bring back', async () => {
    expect(await meter('license', 'R-1', '--revoke', '--reason', 'forged seals')).toMatchObject({ exit: 0 })
    expect(await license()).toMatchObject({ already: 2 })
    expect((await meter('repair', 'g', '--repairer', 'R-1')).stderr).toContain('pki/not-licensed')
    const renewed = await meter('license', 'R-1', '--kind', 'scale, small', '--kind', 'scale', '--valid-for', '5y')
    expect(renewed.stdout).toContain('utility::R-1 is licensed for scale, small, scale')
    expect(await meter('repair', 'g', '--repairer', 'R-1')).toMatchObject({ exit: 0 })
  })
})

describe("a station's pump", () => {
  const pass = (id: string, ...more: string[]) => json('inspect', id, '--passed', '--valid-for', '1y', ...more)
  async function inFuel(): Promise<Record<string, boolean | undefined>> {
    const { pumps = [] } = await readerOf({}).query('fuel', 'stationVerdict', {
      station: 'north/7',
      timeMs: Date.now(),
    })
    return Object.fromEntries(pumps.map(({ pump, inspection }) => [pump, inspection?.passed]))
  }

  it('is not touched by historical rows', async () => {
    const rows = [`p1a,${daysAgo(40)},pass`, `p1b,${daysAgo(40)},pass`, `p2a,${daysAgo(40)},fail`]
    expect(await inspect(file('instrument,date,result', ...rows), '--valid-for', '1y')).toMatchObject({
      done: 3,
      pumps: [],
    })
    expect(await inFuel()).toEqual({})
  })

  it('passes only once all its instruments have, and fails with one', async () => {
    expect(await pass('p1a')).toMatchObject({ pumps: [{ outcome: 'waiting', reason: 'utility::p1b' }] })
    expect(await inFuel()).toEqual({})
    await pass('p1b')
    expect(await inFuel()).toEqual({ 1: true })
    await meter('inspect', 'p1a', '--failed')
    expect(await pass('p1b')).toMatchObject({ pumps: [{ outcome: 'already' }] })
    expect(await inFuel()).toEqual({ 1: false })
    await pass('p1a')
    expect(await inFuel()).toEqual({ 1: true })
  })

  it('is completed by a second run, and loses its record when the entry is withdrawn', async () => {
    const sinceMs = ms(daysAgo(2))
    const half = { instrument: 'utility::p3a', passed: false, sinceMs, latestMs: sinceMs + 86_399_999 }
    await network().client(0, 3).submit('pki', 'inspect', half)
    const path = file('instrument,date,result', `p3a,${daysAgo(2)},fail`)
    expect(await inspect(path, '--dry-run')).toMatchObject({ pumps: [{ outcome: 'failed' }] })
    expect(await inFuel()).toEqual({ 1: true })
    expect(await inspect(path)).toMatchObject({ already: 1, pumps: [{ outcome: 'failed' }] })
    const before = await height()
    expect(await inspect(path)).toMatchObject({ pumps: [{ outcome: 'already' }] })
    expect(await height()).toBe(before)
    const { stdout } = await meter('inspect', 'p3a', '--withdraw', '1', '--reason', 'wrong pump')
    expect(stdout).toContain('pump 3 of north/7 is judged as if')
    expect(await inFuel()).toEqual({ 1: true })
  })

  it('is left to market surveillance by a notified body', async () => {
    const outcome = await by('notified', 'meter', 'inspect', 'utility::p2a', '--failed', '--json')
    expect([outcome.exit, lastJson(outcome).pumps]).toMatchObject([0, [{ outcome: 'unsupported' }]])
  })

  it('must be known to `fuel inspect`', async () => {
    const command = ['fuel', 'inspect', 'north/7', '--passed', '--pump', '33']
    expect(await by('utility', ...command)).toMatchObject({ exit: 2, stderr: expect.stringContaining('only 1, 2, 3') })
    expect(await by('utility', ...command, '--new-pump')).toMatchObject({ exit: 0 })
  })
})
