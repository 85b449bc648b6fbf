import { beforeAll, describe, expect, it } from 'vitest'
import { testKey } from '../contracts/pki-support.ts'
import { daysAgo, office } from './office.ts'
import { inProcess, lastJson } from './support.ts'

/** A list says exactly what its rows say, whichever command reads it. */

const { by, file, meter, recordOf, standing } = office()
const UTC = ['--zone', 'UTC']
const ENTER = ['--without-keys']

async function run(...args: string[]): Promise<Record<string, unknown>> {
  const outcome = await meter(...args, '--json')
  return { ...lastJson(outcome), exit: outcome.exit }
}
const inspect = (path: string, ...more: string[]) => run('inspect', '--list', path, ...UTC, ...more)
const statusOf = async (id: string) => (await standing(`utility::${id}`)).status

beforeAll(async () => {
  await meter(
    'import',
    file('instrument,type,serial', ...[...'abcdefghi'].map((it) => `${it},scale,S-${it}`)),
    ...ENTER,
  )
})

describe('after a withdrawal', () => {
  it('the same inspection is skipped and named, and a corrected one is recorded', async () => {
    const list = (deadline: string) => file('instrument,date,result,deadline', `a,${daysAgo(3)},fail,${deadline}`)
    await inspect(list(''))
    expect(await inspect(list('2098-01-01'))).toMatchObject({ exit: 1, codes: { 'list/conflict': 1 } })
    await meter('inspect', 'a', '--withdraw', '1', '--reason', 'the "deadline" is missing')
    const again = await meter('inspect', '--list', list(''), ...UTC)
    expect(again).toMatchObject({
      exit: 0,
      stdout: expect.stringMatching(/line 2 +skipped: entry 1 of utility::a was withdrawn/),
    })
    expect(await inspect(list('2098-01-01'))).toMatchObject({ exit: 0, done: 1 })
    expect(await statusOf('a')).toBe('rejected')
  })

  it('a period does not come back', async () => {
    const args = ['set-verification', '--list', file('utility::b'), '--until', '2098-01-01T00:00:00Z']
    await meter(...args)
    await meter('inspect', 'b', '--withdraw', '1', '--reason', 'another scale')
    expect(await run(...args)).toMatchObject({ exit: 0, done: 0, skipped: [{ line: 1 }] })
    expect(await statusOf('b')).toBe('unknown')
  })
})

describe('two rows', () => {
  const key = testKey('p256', 990).key

  it('that differ in any column but the row number are not one instrument or repairer', async () => {
    const twice = { exit: 1, done: 0, codes: { 'list/duplicate': 2 } }
    expect(await run('import', file('Serial,Type,Company', '883,radar,A', '883,radar,B'), ...ENTER)).toMatchObject(
      twice,
    )
    const licences = file('Mark,Types,Since,Company', 'R-9,scale,2024-01-15,A', 'R-9,scale,2024-01-15,B')
    expect(await run('license', '--list', licences, '--valid-for', '5y', ...UTC)).toMatchObject(twice)
    const keyed = file('instrument,type,key,curve,site', `k,scale,${key},p256,A`, `k,scale,${key},p256,B`)
    expect(lastJson(await by('maker', 'meter', 'import', keyed, '--json')).codes).toEqual(twice.codes)
    expect(await run('import', file('No.,Serial,Type', '1,883,radar', '2,883,radar'), ...ENTER)).toMatchObject({
      exit: 0,
      done: 1,
      dropped: [{ reason: 'repeated row', lines: [3] }],
    })
  })

  it('that ask for the same are named, unless they are equal', async () => {
    const rows = ['7,c,2024-05-04,fail,A', '9,c,2024-05-04,fail,B', '4,c,2024-05-04,fail,B']
    expect(await inspect(file('ID,DeviceID,Date,Result,Inspector', ...rows))).toMatchObject({
      done: 1,
      skipped: [{ line: 3 }],
      dropped: [{ lines: [4] }],
    })
  })

  it('that contradict each other are reported, however they spell the id', async () => {
    const rows = ['c,2024-06-04,fail,C-1', 'utility::c,2024-06-04,fail,']
    expect(await inspect(file('instrument,date,result,certificate', ...rows))).toMatchObject({ exit: 1, refused: 1 })
  })
})

it('a row that contradicts a removal or a revocation is reported', async () => {
  const listed = (deleted: string) => file('instrument,deleted', `d,${deleted}`)
  await meter('import', listed('yes'), ...ENTER)
  expect(await run('import', listed('no'), ...ENTER)).toMatchObject({ exit: 0, changes: { returned: ['utility::d'] } })
  await meter('retire', 'utility::d')
  for (const path of [listed('no'), file('instrument', 'd')])
    expect(await run('import', path, ...ENTER)).toMatchObject({ exit: 1, stillRemoved: ['utility::d'] })
  const period = await run('set-verification', '--list', file('utility::d'), '--until', '2098-01-01T00:00:00Z')
  expect(period).toMatchObject({ exit: 1, codes: { 'list/conflict': 1 } })
  expect(await statusOf('d')).toBe('removed')
  expect(await run('import', listed('no'), ...ENTER, '--restore')).toMatchObject({ exit: 0, done: 1 })

  const license = (end: string) =>
    run('license', '--list', file('mark,types,since,valid until', `BY 7,scale,2024-01-15,${end}`), ...UTC)
  await license('2060')
  await meter('license', 'BY 7', '--revoke', '--reason', 'forged seals')
  expect(await license('2060')).toMatchObject({ exit: 0, stillRevoked: ['utility::BY-7'] })
  expect(await license('2061')).toMatchObject({ exit: 1, codes: { 'list/conflict': 1 } })
})

it('another serial number refuses the row in every list, unless it is a correction', async () => {
  const path = file('instrument,serial,date,result', 'utility::e,Z-9,2024-05-04,fail')
  for (const args of [
    ['import', path, ...ENTER],
    ['inspect', '--list', path, ...UTC],
    ['repair', '--list', path, '--repairer', 'R-1', ...UTC],
    ['suspend', '--list', path, '--reason', 'fraud'],
    ['retire', '--list', path],
    ['set-verification', '--list', file('instrument,serial', 'utility::e,Z-9'), '--until', '2098-01-01T00:00:00Z'],
  ])
    expect(await run(...args)).toMatchObject({
      exit: 1,
      firstRefused: [{ reason: expect.stringContaining('S-e, not Z-9') }],
    })
  expect(await run('import', path, ...ENTER, '--correct-serials')).toMatchObject({ exit: 0, done: 1 })
  expect(await run('import', path, ...ENTER, '--correct-serials')).toMatchObject({
    unusedOptions: ['--correct-serials'],
  })
  expect(await inspect(file('instrument,serial,date,result', 'e,z 9,2024-05-04,fail'))).toMatchObject({ done: 1 })
})

it('the saved due list gives new periods', async () => {
  await meter('inspect', 'f', '--failed', '--date', daysAgo(5), ...UTC, '--deadline-in', '30d')
  const { stdout } = await inProcess('meter', 'list', '--status', 'rejected', '--csv')
  const saved = file(...stdout.split('\n').filter((it, i) => i === 0 || it.includes('utility::f')))
  expect(await inspect(saved, '--passed', '--date', daysAgo(1), '--valid-for', '2y')).toMatchObject({
    exit: 0,
    done: 1,
  })
  expect((await standing('utility::f', Date.now() + 700 * 86_400_000)).status).toBe('verified')
})

it('a history finds the instruments whose serial numbers became ids, and marks and types match across lists', async () => {
  await meter('import', file('Serial,Type', 'FSC 10/2,"2"" meter"'), ...ENTER)
  await meter('license', '--list', file('mark,types,issued,expires', 'BY 123,"2"" meter",2024-01-15,'), ...UTC)
  expect(await inspect(file('Meter,Data,Resultado', 'FSC 10/2,2024-05-04,Reprovado'))).toMatchObject({
    done: 1,
  })
  await meter('repair', '--list', file('instrument,date,mark', 'FSC 10/2,2024-05-05,BY 123'), ...UTC)
  const { type, history } = await recordOf('utility::FSC-10-2')
  expect([type, history.at(-1)?.repairer]).toEqual(['2" meter', 'utility::BY-123'])
})

it('types and reasons mean the same in any Unicode form, and similar types are named', async () => {
  const rows = ['u1,Zähler', 'u2,Za\u0308hler', 'u3,zähler.']
  const { stderr } = await meter('import', file('instrument,type', ...rows), ...ENTER)
  expect(stderr).toContain('"Zähler", "zähler." count as different types')
  const suspend = (reason: string) => run('suspend', '--list', file('instrument,reason', `utility::u1,${reason}`))
  await suspend('Prüfung 7')
  expect(await suspend('Pru\u0308fung\u00a07')).toMatchObject({ already: 1 })
})

it('a spot check renews nothing, and can be withdrawn', async () => {
  const path = file(
    'instrument,date,result,Prüfart',
    'g,2026-05-04,bestanden,Stichprobe',
    'h,2026-05-04,nicht bestanden,Befundprüfung',
  )
  for (const outcome of ['done', 'already'])
    expect(await inspect(path)).toMatchObject({ [outcome]: 2, statuses: { unknown: 1, rejected: 1 } })
  expect(await meter('inspect', 'g', '--withdraw', '1', '--reason', 'wrong scale')).toMatchObject({ exit: 0 })
  expect(await inspect(path)).toMatchObject({ skipped: [{ line: 2 }] })
  const check = ['inspect', 'g', '--passed', '--kind', 'spot-check']
  expect(await meter(...check, '--valid-for', '1y')).toMatchObject({ exit: 2 })
  expect((await meter(...check)).stdout).toContain('does not renew')
})

it("a repairer's report can be withdrawn by the repairer, the issuer and an NMI", async () => {
  await meter('license', 'R-5', '--kind', 'scale', '--valid-for', 'unlimited', '--member', 'maker')
  await meter('inspect', 'i', '--failed')
  for (const [organization, command] of [
    ['maker', 'inspect'],
    ['utility', 'repair'],
    ['nmi', 'repair'],
  ] as const) {
    const reported = await by('maker', 'meter', 'repair', 'utility::i', '--repairer', 'utility::R-5', '--json')
    const { entry } = lastJson(reported).result as { entry: number }
    const outcome = await by(
      organization,
      'meter',
      command,
      'utility::i',
      '--withdraw',
      `${entry}`,
      '--reason',
      'no repair',
    )
    expect(outcome).toMatchObject({ exit: 0, stdout: expect.stringContaining('utility::i is rejected') })
  }
})
