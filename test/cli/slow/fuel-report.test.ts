import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Level } from 'level'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { registerText } from '../../../src/apps/fuel/invented/statements.ts'
import { readReportFile, surveyIdOf } from '../../../src/apps/fuel/surveys/report-file.ts'
import type { ReportedResult } from '../../../src/contracts/index.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { monthsAgoMs, SHORT, STATIONS, statement, withRows } from '../../support/statements.ts'
import { CARD, SENSOR, samplesOf, stamp, table, trips } from '../../support/trucks.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** From an authority's register and fleets' statements to the ranking, against one replica. */

const at = temporaryFolder()
const TEXTS = [statement(), statement({ name: 'KWV', method: 'counter', noise: 0.07 }, 3)]
let network: RealNetwork
let files = 0

function file(content: string): string {
  const path = at(`${++files}.csv`)
  writeFileSync(path, content)
  return path
}

const by = (organization: string, ...args: string[]) =>
  inProcess('fuel', ...args, '--key', network.adminKeyFile(organization), '--json')
const list = async (region: string, text = registerText(STATIONS), ...more: string[]) =>
  lastJson(await by('utility', 'import', file(text), '--region', region, ...more))
const report = (fleet: string, region: string, path: string, ...more: string[]) =>
  by(
    fleet,
    'report',
    path,
    '--region',
    region,
    '--matches',
    at(`${region}-matches.csv`),
    '--out',
    at(`${region}-${fleet}.json`),
    ...more,
  )
const ranking = async (region: string) =>
  (await network.client(0).query('fuel', 'stationRanking', { region, timeMs: Date.now(), limit: 100 })).stations
const repeat = async (...paths: string[]) => {
  const outcome = await inProcess('fuel', 'repeat', ...paths, '--json')
  return [outcome.exit, lastJson(outcome).problem]
}

beforeAll(async () => {
  network = await RealNetwork.start(1, { organizations: 8 })
  vi.stubEnv('ETALON_URL', network.node(0).url)
  vi.stubEnv('ETALON_GENESIS', network.genesisPath)
})

afterAll(async () => {
  vi.unstubAllEnvs()
  await network?.close()
})

it('a report that needs per-file options can be reproduced after its files are renamed', async () => {
  await list('joined')
  const all = trips({ startMs: monthsAgoMs(4), days: 90, shortage: 0.1 })
  const own = all.filter(({ vehicle }) => vehicle === '101')
  const contents = [
    table(all, CARD),
    table(
      all.filter((it) => !own.includes(it)),
      SENSOR,
    ),
    table(samplesOf(own), { 'Device Time': stamp, 'Fuel level (%)': (it) => it.level }),
  ]
  const paths = ['card.csv', 'sensor.csv', '101.csv'].map((name) => at(name))
  for (const [i, path] of paths.entries()) writeFileSync(path, contents[i])
  const sent = lastJson(await report('nmi', 'joined', paths[0], paths[2], '--telematics', paths[1], '--submit'))
  expect(sent.results.find((it) => it.station === `joined/${SHORT}`).deviationPpm).toBeLessThan(-90_000)
  expect(readReportFile(at('joined-nmi.json'))).toMatchObject({ reading: 5, calculation: 5 })
  expect(await repeat(at('joined-nmi.json'), ...contents.map(file).reverse())).toEqual([0, null])
})

describe('a station that under-delivers by 10 %', () => {
  it('is flagged even if its owner does not register it, or declares the true volume for a test refuel', async () => {
    await list('town')
    const [nmi, owner] = [network.client(0, 0), network.client(0, 7)]
    await nmi.submit('fuel', 'openRegion', { region: 'town', country: 'br' })
    for (const [i, fleet] of ['nmi', 'nmi-2'].entries()) {
      expect(lastJson(await report(fleet, 'town', file(TEXTS[i] ?? ''), '--submit'))).toMatchObject({
        sent: 16,
        counted: 16,
      })
    }
    const suspects = async () => (await ranking('town')).filter((it) => it.stationVerdict !== 'inconclusive')
    const found = await suspects()
    expect(found).toMatchObject([{ station: `town/${SHORT}`, address: '4 Airport Road', stationVerdict: 'suspect' }])

    const at = ['--key', network.adminKeyFile('nmi')]
    await owner.submit('fuel', 'registerStation', { station: SHORT, region: 'town' })
    await owner.submit('fuel', 'registerDispenser', { dispenser: 'pump', station: SHORT })
    const { publicKey: key } = network.genesis.organizations[0]?.members[0] ?? { publicKey: '' }
    await nmi.submit('fuel', 'registerVehicle', { vehicle: 'car', tankMicrolitre: 54_000_000, sensorClass: 'obd', key })
    const levels = file(JSON.stringify({ before: Array(31).fill(200_000), after: Array(31).fill(700_000) }))
    const opening = `${levels}.json`
    await inProcess(
      'fuel',
      'commit',
      'car',
      'pump',
      '--levels',
      levels,
      '--vehicle-key',
      at[1] ?? '',
      '--opening',
      opening,
      ...at,
    )
    const { commitment } = JSON.parse(readFileSync(opening, 'utf8'))
    await owner.submit('fuel', 'declare', { dispenser: 'pump', commitment, volumeMicrolitre: 27_000_000 })
    expect((await inProcess('fuel', 'reveal', opening, ...at)).stdout).toContain('= 0 ppm; counted')
    await owner.submit('fuel', 'withdrawDispenser', { dispenser: 'pump' })
    expect(await suspects()).toEqual(found)
  })
})

describe('etalon fuel import', () => {
  it('submits only the changed stations, and closes stations missing from the file only with --close-missing', async () => {
    const text = 'id;name;address\n007;A;Road 1\n8;B;Road 2\n9;C;Road 3\n'
    expect(await list('it', text, '--dry-run')).toMatchObject({ added: 3, dryRun: true })
    expect(await list('it', text)).toMatchObject({ added: 3 })
    const height = await network.client(0).height()
    expect(await list('it', text)).toMatchObject({ added: 0, updated: 0, unchanged: 3 })
    expect(await network.client(0).height()).toBe(height)
    const later = 'id;name;address\n7;A;Road 1a\n8;B;Road 2\n10;D;Road 4\n'
    expect(await list('it', later)).toMatchObject({ added: 1, updated: 1, unchanged: 1, missing: 1, closed: 0 })
    expect(await list('it', later, '--close-missing')).toMatchObject({ unchanged: 3, closed: 1 })
    const { stations } = await network.client(0).query('fuel', 'listedStations', { region: 'it' })
    expect(stations.map(({ station, address, closed }) => `${station} ${address} ${closed}`)).toEqual([
      'it/007 Road 1a false',
      'it/10 Road 4 false',
      'it/8 Road 2 false',
      'it/9 Road 3 true',
    ])
  })

  it('reports a changed name as a change of owner, unless --same-owners is given', async () => {
    await list('fr', 'id;name;address\n1;Alpha;Road 1\n')
    expect(await list('fr', 'id;name;address\n1;Beta;Road 1\n', '--same-owners')).toMatchObject({ updated: 1, sold: 0 })
    expect(await list('fr', 'id;name;address\n1;Gamma;Road 1\n')).toMatchObject({ updated: 1, sold: 1 })
    const { former } = await network.client(0).query('fuel', 'stationVerdict', { station: 'fr/1', timeMs: Date.now() })
    expect(former).toMatchObject({ name: 'Beta', finding: null })
  })

  it("fails if another authority maintains the region's list", async () => {
    const { exit, stderr } = await by('nmi', 'import', file(registerText(STATIONS)), '--region', 'it')
    expect([exit, stderr]).toEqual([1, expect.stringContaining('fuel/foreign-register: utility keeps the list of it')])
  })
})

describe('etalon fuel report', () => {
  it('shows exactly what it will publish, sends nothing without --submit, and never sends a result twice', async () => {
    await list('a')
    const path = file(statement())
    const shown = lastJson(await report('nmi', 'a', path))
    expect([shown.submitted, await ranking('a'), existsSync(at('a-nmi.json'))]).toEqual([false, [], false])
    const sent = lastJson(await report('nmi', 'a', path, '--submit'))
    for (const { station, ...result } of shown.results as ReportedResult[]) {
      const { results } = await network.client(0).query('fuel', 'stationVerdict', { station, timeMs: Date.now() })
      expect(results).toMatchObject([{ ...result, survey: sent.survey, from: shown.from, to: shown.to }])
    }
    expect(lastJson(await report('nmi', 'a', path, '--submit'))).toMatchObject({
      survey: sent.survey,
      sent: 0,
      already: 16,
    })
  })

  it('ignores refuels at an unknown address until the fleet picks the station, and remembers the choice', async () => {
    await list('b')
    const text = withRows(statement(), (cells, i) =>
      cells[3] === SHORT && i % 2 === 0 ? cells.with(4, '=Comet').with(5, 'Airport Rd') : undefined,
    )
    const refuelsAt = async (path: string) => {
      const { results, unmatched, corrected } = lastJson(await report('nmi', 'b', path))
      const result = (results as ReportedResult[]).find(({ station }) => station === `b/${SHORT}`)
      return { refuels: result?.refuels, unmatched: (unmatched as unknown[]).length, corrected }
    }
    const whole = await refuelsAt(file(statement()))
    expect(await refuelsAt(file(text))).toMatchObject({ unmatched: 1, corrected: [] })
    const matches = readFileSync(at('b-matches.csv'), 'utf8')
    expect(matches).toContain(`"","1004","'=Comet","Airport Rd","Exampleton","",`)
    expect(matches).toMatch(/"Airport Rd".*"b\/1004 Comet Airport, 4 Airport Road OR /)
    const correct = (listed: string) =>
      writeFileSync(at('b-matches.csv'), matches.replace(`"","1004","'=Comet"`, `${listed},1004,"'=Comet"`))
    correct('b/4004')
    expect((await report('nmi', 'b', file(text))).stderr).toContain('"b/4004" is not a listed station')
    correct('b/1004')
    await refuelsAt(file(statement()))
    expect(await refuelsAt(file(text))).toEqual({ refuels: whole.refuels, unmatched: 0, corrected: ['b/1004'] })
    correct('skip')
    expect((await refuelsAt(file(text))).unmatched).toBe(1)
  })

  it('judges the months before and after an inspection separately, and the report can be reproduced', async () => {
    await list('d')
    const day = new Date(monthsAgoMs(4) + 86_400_000).toISOString().slice(0, 10)
    expect((await by('utility', 'inspect', `d/${SHORT}`, '--passed', '--date', day)).exit).toBe(0)
    const path = file(statement())
    const { warnings } = lastJson(await report('nmi', 'd', path, '--submit'))
    expect(warnings).toEqual([expect.stringContaining(`at d/${SHORT}, a result began before the last inspection`)])
    const [from, inspected, after, to] = [6, 4, 3, 1].map((it) => new Date(monthsAgoMs(it)).toISOString().slice(0, 7))
    expect((await ranking('d'))[0]).toMatchObject({
      finding: { stationVerdict: 'lead', from: after, to },
      earlier: { finding: { stationVerdict: 'lead', from, to: inspected } },
    })
    expect(await repeat(at('d-nmi.json'), path)).toEqual([0, null])
  })

  it("warns if a result conflicts with the fleet's own stronger or newer one, or copies another fleet's", async () => {
    await list('e')
    await report('nmi', 'e', file(statement()), '--submit')
    const warnings = async (fleet: string, text: string, ...more: string[]) =>
      (lastJson(await report(fleet, 'e', file(text), ...more)).warnings as string[]).join()
    const thin = statement({ method: 'odometer', noise: 0.1, shortage: () => 0 })
    expect(await warnings('nmi', thin)).toContain('is kept unless you add --replace')
    expect(await warnings('nmi', thin, '--replace')).toBe(
      `at e/${SHORT}, a result without a shortage replaces one of yours that shows a shortage`,
    )
    expect(await warnings('nmi', statement({ untilMs: monthsAgoMs(1) }))).toContain(
      'does not replace your newer result',
    )
    expect(await warnings('nmi-2', statement())).toContain('has the same figures')
  })

  it('asks the fleet to match an unknown address to a station only if the survey has a result for that address', async () => {
    await report(
      'nmi',
      'e',
      file(withRows(statement(), (cells, i) => (i === 0 ? cells.with(5, '9 Lone Lane') : undefined))),
    )
    expect(readFileSync(at('e-matches.csv'), 'utf8').match(/Lone Lane|Comet Airport"/g)).toEqual(['Comet Airport"'])
  })

  it('does not overwrite an unrelated file given as --matches, and explains why a period that is too old or too short is refused', async () => {
    const path = file(statement())
    expect((await report('nmi', 'b', path, '--matches', path)).stderr).toContain(
      'this is not a table of station matches',
    )
    expect(readFileSync(path, 'utf8')).toBe(statement())
    const old = file(statement({ fromMs: monthsAgoMs(20), untilMs: monthsAgoMs(14) }))
    expect((await report('nmi', 'b', old)).stderr).toMatch(/fuel\/bad-period: .*more than 12 months ago/)
    const short = file(statement({ fromMs: monthsAgoMs(2), untilMs: Date.now() }))
    expect((await report('nmi', 'b', short)).stderr).toContain('does not have 3 to 12 months')
  })
})

describe('etalon fuel repeat', () => {
  it('confirms a report until a newer one replaces it, and rejects a different statement or an edited report file', async () => {
    await list('c')
    const path = file(statement())
    await report('nmi', 'c', path, '--submit')
    expect(await repeat(at('c-nmi.json'), path)).toEqual([0, null])
    expect((await report('nmi', 'c', file(statement({}, 9)), '--submit', '--out', at('newer.json'))).exit).toBe(0)
    expect(await repeat(at('c-nmi.json'), path)).toEqual([
      1,
      expect.stringMatching(/give the results.*has replaced them/),
    ])
    expect(await repeat(at('c-nmi.json'), file(statement({}, 9)))).toEqual([
      1,
      expect.stringContaining('is not part of the report'),
    ])
    const changed = file(readFileSync(at('c-nmi.json'), 'utf8').replace('c/1004', 'c/1005'))
    expect(await repeat(changed, path)).toEqual([1, expect.stringContaining('the ledger has no such report')])
  })

  it.each([
    [
      'changes a result',
      (all: ReportedResult[]) => all.map((it) => ({ ...it, deviationPpm: Math.max(it.deviationPpm, -50_000) })),
      'differ from what its statement gives',
    ],
    [
      'leaves out a result',
      (all: ReportedResult[]) => all.filter(({ station }) => !station.endsWith(SHORT)),
      'differ from what its statement gives',
    ],
    ['stops early', (all: ReportedResult[]) => all.slice(0, 3), 'only 3 of 16 results'],
  ])('exposes a fleet that %s', async (name, change, problem) => {
    const path = file(statement())
    const { results } = lastJson(await report('nmi', 'c', path))
    const kept = { ...readReportFile(at('c-nmi.json')), salt: name }
    const { region, from, to, calculation } = kept
    const args = { survey: surveyIdOf(kept), region, from, to, calculation, total: 16, offset: 0 }
    await network.client(0, 0).submit('fuel', 'reportSurvey', { ...args, results: change(results as ReportedResult[]) })
    const keptPath = file(JSON.stringify(kept))
    expect(await repeat(keptPath, path)).toEqual([1, expect.stringContaining(problem)])
    if (name !== 'stops early') return
    expect(lastJson(await report('nmi', 'c', path, '--submit', '--out', keptPath))).toMatchObject({
      already: 3,
      sent: 13,
    })
    expect(await repeat(keptPath, path)).toEqual([0, null])
  })
})

it('the ledger contains no licence plate, driver or refuel time after fuel reports are submitted', async () => {
  await network.stop()
  const folder = join(network.folder, 'nmi', 'data')
  const parts: Buffer[] = []
  // LevelDB compresses its files, so the rows are read through it.
  for (const marker of readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((it) =>
    it.endsWith('CURRENT'),
  )) {
    const database = new Level<Buffer, Buffer>(join(folder, dirname(marker)), {
      keyEncoding: 'buffer',
      valueEncoding: 'buffer',
    })
    parts.push(...(await database.iterator().all()).flat())
    await database.close()
  }
  const bytes = Buffer.concat(parts).toString('latin1').toLowerCase()
  // These show that arguments, events and state are among the bytes.
  for (const text of ['"offset":0', '"standing":"counts"', 'fuel/station-evidence/town/1004'])
    expect(bytes).toContain(text)
  const rows = TEXTS.flatMap((text) => text.toLowerCase().trimEnd().split('\n').slice(1))
  const secrets = rows.flatMap((row) => {
    const [plate = '', driver = '', time = ''] = row.split(',')
    const seconds = String(Date.parse(`${time}Z`) / 1_000)
    return [plate, plate.replace('-', ' '), plate.replace('-', ''), driver, time.slice(0, 10), `:${seconds}000`]
  })
  expect([...new Set(secrets)].filter((it) => bytes.includes(it))).toEqual([])
})
