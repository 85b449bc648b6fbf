import { writeFileSync } from 'node:fs'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { registerText } from '../../../src/apps/fuel/invented/statements.ts'
import { monthOf } from '../../../src/apps/fuel/surveys/period.ts'
import { readReportFile, surveyIdOf } from '../../../src/apps/fuel/surveys/report-file.ts'
import { Random } from '../../../src/base/random.ts'
import { BUILT_IN_CONTRACTS, type ReportedResult } from '../../../src/contracts/index.ts'
import { fuelOf } from '../../contracts/fuel/survey-chain.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { monthsAgoMs, SHORT, STATIONS, statement } from '../../support/statements.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** Reports with pumps, on a network that has fuel 1.3.0 and on one that does not. */

const at = temporaryFolder()
const STATION = `town/${SHORT}`

/** Writes a statement in which one of a station's four pumps is `shortage` short. */
function pumpStatement(seed: number, shortage = 0.15): string {
  const random = new Random(seed)
  const text = statement(
    {
      name: `F${seed}`,
      vehicles: 40,
      pump: () => 1 + random.below(4),
      shortage: ({ id }, _, __, pump) => (id === SHORT && pump === 3 ? shortage : 0),
    },
    seed,
  )
  const path = at(`${seed}-${shortage}.csv`)
  writeFileSync(path, text)
  return path
}

async function town(contracts = BUILT_IN_CONTRACTS) {
  const network = await RealNetwork.start(1, { organizations: 8, contracts })
  onTestFinished(() => network.close())
  vi.stubEnv('ETALON_URL', network.node(0).url)
  vi.stubEnv('ETALON_GENESIS', network.genesisPath)
  const by = (organization: string, ...args: string[]) =>
    inProcess('fuel', ...args, '--key', network.adminKeyFile(organization))
  writeFileSync(at('register.csv'), registerText(STATIONS))
  await by('utility', 'import', at('register.csv'), '--region', 'town')
  const report = (fleet: string, path: string, ...more: string[]) =>
    by(fleet, 'report', path, '--region', 'town', '--matches', at('matches.csv'), ...more)
  const verdict = () => network.client(0).query('fuel', 'stationVerdict', { station: STATION, timeMs: Date.now() })
  return { network, by, report, verdict }
}

const problemOf = async (...paths: string[]) => lastJson(await inProcess('fuel', 'repeat', ...paths, '--json')).problem

afterEach(() => vi.unstubAllEnvs())

it('two fleets make a pump a suspect, an inspection resets it, and every report can be repeated', async () => {
  const { network, by, report, verdict } = await town()
  const [first, second] = [pumpStatement(2), pumpStatement(3)]
  const sent = await report('nmi', first, '--submit', '--out', at('first.json'))
  expect(sent.stdout).toMatch(/^ +pump 3 +diesel +level +-1\d\.\d %/m)
  await report('nmi-2', second, '--submit', '--out', at('second.json'))
  expect((await verdict()).pumps?.[0]).toMatchObject({ pump: '3', verdict: 'suspect' })
  expect((await report('nmi', pumpStatement(2, 0))).stderr).toContain('shows a shortage at a pump')

  const inspected = monthsAgoMs(5)
  const date = `${monthOf(inspected)}-10`
  const done = await by('utility', 'inspect', STATION, '--pump', '03', '--failed', '--date', date)
  expect(done.stdout).toContain(`pump 3 of ${STATION} failed; only later months count for this pump; the earlier`)
  expect(await problemOf(at('first.json'), first)).toBeNull()
  await report('nmi', first, '--submit', '--out', at('again.json'))
  const kept = readReportFile(at('again.json'))
  expect(kept).toMatchObject({ withPumps: true, pumpsSince: [[STATION, '3', monthOf(inspected)]] })
  expect((await verdict()).pumps?.[0]).toMatchObject({ verdict: 'lead', finding: { from: monthOf(monthsAgoMs(4)) } })
  expect(await problemOf(at('again.json'), first)).toBeNull()

  const results = lastJson(await report('nmi', first, '--json')).results as ReportedResult[]
  const hidden = results.map((it) => ({ ...it, pumps: it.pumps?.filter(({ pump }) => pump !== '3') ?? [] }))
  const forged = { ...kept, salt: 'forged' }
  const { region, from, to, calculation } = forged
  const head = { survey: surveyIdOf(forged), region, from, to, calculation, total: hidden.length, offset: 0 }
  await network.client(0, 0).submit('fuel', 'reportSurvey', { ...head, results: hidden })
  writeFileSync(at('forged.json'), JSON.stringify(forged))
  expect(await problemOf(at('forged.json'), first)).toContain('differ from what its statement gives')

  for (const fleet of ['nmi', 'nmi-2']) await by(fleet, 'withdraw', STATION)
  expect(await verdict()).toMatchObject({ pumps: [{ pump: '3', earlier: null }], pumpResults: [] })
})

it("a network on fuel 1.2.0 gets the stations' results with a notice, and refuses --pump", async () => {
  const { by, report, verdict } = await town(
    BUILT_IN_CONTRACTS.filter((it) => it !== fuelOf('1.3.0') && it !== fuelOf('1.4.0')),
  )
  const path = pumpStatement(2)
  const sent = await report('nmi', path, '--submit', '--out', at('old.json'), '--json')
  expect(sent.stderr).toContain('has not switched to fuel 1.3.0')
  expect(lastJson(sent)).toMatchObject({ sent: 16, counted: 16 })
  expect(await problemOf(at('old.json'), path)).toBeNull()
  const inspect = async (pump: string) => (await by('utility', 'inspect', STATION, '--pump', pump, '--passed')).stderr
  expect(await inspect('3')).toContain('--pump needs fuel 1.3.0')
  expect(await inspect('left')).toContain('invalid --pump "left"')
  expect((await verdict()).inspection).toBeNull()
})
