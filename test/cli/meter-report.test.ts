import { beforeAll, describe, expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { entitlementOf, instrumentStateKey } from '../../src/entries/client.ts'
import { office } from './office.ts'
import { inProcess, lastJson } from './support.ts'

const meter = (line: string) => inProcess('meter', ...line.split(' '))
/** Returns the start of a day in Berlin's winter. */
const start = (day: string): number => Date.parse(`${day}T00:00:00+01:00`)
const on = (day: string) => ({ sinceMs: start(day), latestMs: start(day) + 86_399_999 })

describe('a register', () => {
  const { network, recordOf } = office()
  async function call(method: string, id: number, args: object): Promise<number> {
    const receipt = await network()
      .client(0, 3)
      .submit('pki', method, { ...(id === 0 ? {} : { instrument: `utility::${id}` }), ...args })
    expect(receipt).toMatchObject({ status: 'done' })
    return receipt.height
  }
  const pass = (id: number, day: string, kind: string | undefined, until = '2060-01-01') =>
    call('inspect', id, { ...on(day), passed: true, untilMs: start(until), ...(kind && { kind }) })
  const repair = (id: number, day: string, due: string) =>
    call('repair', id, { ...on(day), repairer: 'utility::R', dueMs: start(due) })

  beforeAll(async () => {
    await Promise.all([
      call('license', 0, { repairer: 'utility::R', kinds: ['scale'], sinceMs: 0, untilMs: start('2060-01-01') }),
      call('enter', 1, { type: '=pump', holder: '007' }),
      call('enter', 2, { type: 'scale', holder: '007' }),
      call('enter', 3, { type: 'scale', holder: 'K-2' }),
      call('enter', 4, { type: 'scale' }),
    ])
    await Promise.all([
      pass(1, '2025-01-01', 'initial'),
      pass(2, '2024-12-31', 'periodic', '2025-02-01'),
      pass(3, '2025-12-31', undefined, '2026-02-01'),
      pass(4, '2025-02-02', 'periodic'),
    ])
    await Promise.all([
      call('inspect', 1, { ...on('2025-02-01'), passed: true, kind: 'spot-check' }),
      call('inspect', 2, { ...on('2025-03-01'), passed: false, kind: 'complaint' }),
      call('inspect', 3, { ...on('2026-01-01'), passed: false, kind: 'complaint' }),
      call('withdrawEntry', 4, { entry: 1, reason: 'another scale' }),
    ])
    await Promise.all([repair(2, '2025-03-02', '2060-01-01'), repair(3, '2026-01-02', '2026-03-01')])
    await call('transfer', 4, { operator: 'maker' })
  })

  it("reports a year by the office's days, without withdrawn inspections", async () => {
    expect((await meter('report --year 2025 --zone Europe/Berlin')).stdout).toBe(
      `inspections from 2025-01-01 to 2025-12-31, Europe/Berlin
  type   kind        passed  failed  total
  =pump  initial     1       0       1
  =pump  spot-check  1       0       1
  scale  complaint   0       1       1
  scale  not stated  1       0       1
  total              3       1       4
instruments at the end of 2025-12-31
  type   verified  expired  total
  =pump  1         0        1
  scale  1         1        2
  total  2         1        3
`,
    )
  })

  it('reports any period as CSV and JSON, and keeps text as text', async () => {
    const period = 'report --from 2025-02-01 --to 2025-03-01 --zone +01:00'
    expect((await meter(`${period} --csv`)).stdout.trim().split('\n')).toEqual([
      '"counted","type","kind","result","status","count"',
      `"inspections","'=pump","spot-check","passed","","1"`,
      '"inspections","scale","complaint","failed","","1"',
      `"instruments","'=pump","","","verified","1"`,
      '"instruments","scale","","","rejected","1"',
    ])
    expect(lastJson(await meter(`${period} --type scale --by nmi --json`))).toEqual({
      ...{ firstDay: '2025-02-01', lastDay: '2025-03-01', zone: '+01:00', isOver: true },
      ...{ fromMs: start('2025-02-01'), toMs: start('2025-03-02') },
      ...{ inspections: [], statuses: [{ type: 'scale', status: 'rejected', count: 1 }] },
    })
    expect((await meter('report --year 2059 --zone UTC')).stderr).toContain('the period is not over')
  })

  it.each([
    ['--year 2025', '--zone'],
    ['--year 2025 --zone CET', 'unknown time zone'],
    ['--from 2025-01-01 --zone UTC', 'needs --year, or both'],
    ['--year 2025 --to 2025-06-30 --zone UTC', 'cannot be used with'],
    ['--year 25 --zone UTC', 'invalid --year'],
    ['--from 2025-02-30 --to 2025-06-30 --zone UTC', 'invalid --from'],
    ['--from 2025-07-01 --to 2025-06-30 --zone UTC', 'is before'],
    ['--year 2025 --zone UTC --csv', '--csv cannot'],
  ])('refuses a report with %s', async (options, problem) => {
    const { exit, stdout, stderr } = await meter(`report ${options} --json`)
    expect([exit, stdout + stderr]).toEqual([2, expect.stringContaining(problem)])
  })

  it('lists by holder and by operator, and names the holder', async () => {
    const lines = (await meter('list --holder 007 --due 2026-01 --csv')).stdout.trim().split('\n')
    expect(lines).toEqual([
      expect.stringMatching(/"deadline","holder"$/),
      expect.stringMatching(/^"utility::2".*"'007"$/),
    ])
    expect((await meter('list --holder nobody --csv')).stdout).toMatch(/"holder"\n$/)
    expect(lastJson(await meter('list --operator maker --json')).instruments).toMatchObject([
      { instrument: 'utility::4', holder: null },
    ])
  })

  it('shows kinds and stated deadlines, and why a repaired instrument is expired', async () => {
    expect((await meter('show utility::1')).stdout).toMatch(/checked .* spot-check, passed without renewing/)
    const { stdout } = await meter('show utility::2')
    expect(stdout).toMatch(/because +the repair of 2025-03-01T23:00:00.000Z does not renew a period that had ended/)
    expect(stdout).toContain('due 2059-12-31T23:00:00.000Z, limited to the end of the period at 2025-01-31T23:00')
    expect((await meter('status utility::3')).stdout).toContain('was not followed by a verification in time')
    expect((await meter('status utility::2 --at 2025-02-15T00:00:00Z')).stdout).not.toContain('because')
  })

  it('gives the deadline that applied at an earlier height', async () => {
    await call('enter', 5, { type: 'scale' })
    await call('inspect', 5, { ...on('2020-03-01'), passed: false })
    const knownAtHeight = await repair(5, '2020-03-02', '2060-01-01')
    const height = await pass(5, '2019-01-01', 'initial', '2020-01-01')
    const state = { key: instrumentStateKey('utility::5'), value: await recordOf('utility::5'), height }
    expect([entitlementOf(state, { knownAtHeight }), entitlementOf(state)]).toMatchObject([
      { legalStatus: 'repaired', verifiedUntilMs: start('2060-01-01'), verificationExpired: false },
      { legalStatus: 'expired', verifiedUntilMs: start('2020-01-01'), verificationExpired: true },
    ])
  })
})

describe('a register under pki 2.4.0', () => {
  const { by } = office({ contracts: BUILT_IN_CONTRACTS.filter((it) => it.name !== 'pki' || it.version <= '2.4.0') })

  it('names the version that reports and holders need, and prints no empty holder', async () => {
    const entry = { instrument: 'utility::1', type: 'scale', holder: 'K-1' }
    await by('utility', 'tx', 'submit', 'pki', 'enter', JSON.stringify(entry))
    for (const line of ['report --year 2025 --zone UTC', 'list --holder K-1', 'list --operator maker'])
      expect(await meter(line)).toMatchObject({ exit: 1, stdout: '', stderr: expect.stringContaining('pki 2.5.0') })
    for (const line of ['list --csv', 'list --csv --type none', 'list --type scale --json']) {
      const { exit, stdout, stderr } = await meter(line)
      expect([exit, stdout.includes('holder'), stderr]).toEqual([0, false, expect.stringContaining('needs pki 2.5.0')])
    }
  })
})
