import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { dispenserReport, groupReport } from '../../../src/apps/fuel/reports/dispenser-report.ts'
import { oddsText } from '../../../src/apps/fuel/reports/report.ts'
import { stationReport } from '../../../src/apps/fuel/reports/station-report.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { fuelText } from '../../../src/cli/text/fuel-text.ts'
import { emptyFinding } from '../../../src/contracts/fuel/analysis/analyse.ts'
import type { JudgedPump, JudgedStation, PumpResult } from '../../../src/contracts/index.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { resume } from '../../stored/resume.ts'
import { etalon, fixtureCopies } from '../../stored/support.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { enterDispensers, ODD_NAME, RANKED, surveyPumps, surveyStations } from '../../support/surveyed-stations.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** The commands of an inspector, and `etalon verify` on their files, against one replica. */

const at = temporaryFolder()
const copy = fixtureCopies()
const SHOWN_NAME = ODD_NAME.replace('\u202e\u2028', '\\u202e\\u2028')
let network: RealNetwork

const fuel = (...args: string[]) => inProcess('fuel', ...args)
const by = (organization: string, ...args: string[]) => fuel(...args, '--key', network.adminKeyFile(organization))
const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ')

let files = 0
async function evidenceOn(id: string): Promise<string> {
  const path = at(`evidence-${++files}.json`)
  expect((await fuel('verdict', id, '--out', path)).exit).toBe(0)
  return path
}

beforeAll(async () => {
  network = await RealNetwork.start(1, { organizations: 4 })
  vi.stubEnv('ETALON_URL', network.node(0).url)
  vi.stubEnv('ETALON_GENESIS', network.genesisPath)
  await surveyStations(network)
  const [nmi, utility] = [network.client(0, 0), network.client(0, 3)]
  await nmi.submit('fuel', 'openRegion', { region: 'north', country: 'br' })
  await utility.submit('fuel', 'registerStation', { station: 'harbour', region: 'north' })
  for (const dispenser of ['p1', 'p2', 'p3'])
    await utility.submit('fuel', 'registerDispenser', { dispenser, station: 'harbour' })
  await nmi.submit('fuel', 'analyse', { region: 'north' })
})

afterAll(async () => {
  vi.unstubAllEnvs()
  await network?.close()
})

it.each([
  [0, '1 to 1'],
  [2_995, '19 to 1'],
  [2_996, '20 to 1'],
  [9_000, '8,100 to 1'],
  [-700, '1 to 2'],
  [-2_303, '1 to 10'],
  [14_000_000, 'over 1,000,000 to 1'],
])('a log e-value of %i/1000 is shown as odds of %s', (milli, text) => {
  expect(oddsText(milli)).toBe(text)
})

describe('etalon fuel ranking', () => {
  it('ranks the stations to inspect with their addresses and evidence, and says how many stations were surveyed', async () => {
    const { exit, stdout } = await fuel('ranking', 'sp')
    expect(exit).toBe(0)
    expect(stdout.match(/sp\/\w+/g)).toEqual(RANKED)
    expect(oneLine(stdout)).toMatch(
      /^sp: 6 of 7 listed stations surveyed.* 1 sp\/short suspect diesel -9\.0 % \+\/- 1\.8 % [\d,]+ to 1 2 organizations, 20 vehicles, 60 refuels \S+ to \S+ Posto short, Avenida Brasil 1, Santos, SP 2 sp\/hilly lead/,
    )
    expect(stdout).toContain(`   ${SHOWN_NAME}, Avenida Brasil 3, Santos, SP\n   only nmi accuses it, with -6.0 %`)
    expect(stdout).toMatch(
      /earlier: suspect \(diesel, -8\.0 %.*passed on \d{4}-\d\d-\d\d, inspected by admin of utility/,
    )
  })

  it('filters by place, and reports when it stops at the limit', async () => {
    const { stations, ...rest } = lastJson(await fuel('ranking', 'sp', '--place', 'campinas', '--json'))
    expect(stations).toMatchObject([{ station: 'sp/hilly', stationVerdict: 'lead' }])
    expect(rest).toMatchObject({ analysis: null, dispensers: [], register: { stations: 7 }, complete: true })
    expect((await fuel('ranking', 'sp', '--place', 'Rio')).stdout).toContain('no station with a current result in Rio')
    expect((await fuel('ranking', 'sp', '--limit', '2')).stdout).toContain('Showing the first 2')
    expect((await fuel('ranking', '--place', 'Rio')).exit).toBe(2)
  })

  it('reports when the replica could not search all stations', async () => {
    const value = { register: { region: 'sp', stations: 9, surveyed: 9 }, stations: [], complete: false }
    const spy = vi.spyOn(EtalonClient.prototype, 'query').mockResolvedValueOnce(value as never)
    const { stdout } = await fuel('ranking', 'sp').finally(() => spy.mockRestore())
    expect(stdout).toContain('NOT COMPLETE')
  })

  it('lists all regions if none is given, and rejects an unknown region', async () => {
    expect((await fuel('ranking')).stdout).toBe('north\nsp\n')
    expect(lastJson(await fuel('ranking', '--json'))).toEqual({ regions: ['north'], registers: ['sp'] })
    expect(await fuel('ranking', 'rj')).toMatchObject({ exit: 1, stderr: expect.stringContaining('unknown-region') })
  })

  it("shows a region's dispensers, preceded by its station ranking if the region has a station list", async () => {
    const dispensers = (await fuel('ranking', 'north')).stdout
    expect(dispensers).toMatch(/^north: 0 suspect of \d/)
    expect((await fuel('ranking', 'north', '--place', 'Rio')).stderr).toContain('fuel/unknown-register')
    await network.client(0).submit('fuel', 'listStations', { region: 'north', stations: [{ id: '1', name: 'One' }] })
    const both = (await fuel('ranking', 'north')).stdout
    expect([both.startsWith('north: 0 of 1 listed'), both.endsWith(`\n\n${dispensers}`)]).toEqual([true, true])
  })
})

describe('the evidence on a station', () => {
  it.each(RANKED)('gives the same verdict in the query, the command and the library: %s', async (station) => {
    const { instruments, ...judged } = lastJson(await fuel('verdict', station, '--json'))
    expect(instruments).toEqual([])
    const path = await evidenceOn(station)
    const printed = lastJson(await inProcess('verify', path, '--json'))
    const { timeMs } = await network.node(0).block(Number(printed.height))
    const expected = { key: `fuel/station-evidence/${station}`, fuel: { kind: 'station', station, timeMs, judged } }
    expect(printed).toMatchObject({ valid: true, present: true, value: { listing: { station } }, ...expected })
    expect(await verifyEvidence(readFileSync(path), { genesis: network.genesis })).toMatchObject(expected)
  })

  it('states the station, the verdict, the shortage, the supporting evidence, and what is not proven', async () => {
    const text = oneLine((await inProcess('verify', await evidenceOn('sp/short'))).stdout)
    expect(text).toMatch(/^valid The station sp\/short \(Posto short\) is SUSPECT: fleets report about 9\.0 % less/)
    expect(text).toMatch(/holds until \d{4}-\d\d-01.* as of \d{4}-.*Z, the time of block \d+/)
    expect(text).toMatch(/nmi diesel level \S+ to \S+ -10\.0 % \+\/- 1\.0 % over 1,000,000 to 1 10 30 yes utility/)
    expect(text).toContain('A lead or suspect is a reason to test the pump, and no evidence of fraud.')
  })

  it.each([
    ['sp/hilly', /is a LEAD.* too weak for a suspicion.* 1 to 1 without odometers/],
    ['sp/accused', /is a LEAD.* from nmi alone\. Its deviation is -10\.0 % without the credit/],
    [
      'sp/visited',
      /is inconclusive: no result of a fleet counts\. Its verdict before an inspection was suspect.*no: began/,
    ],
    ['sp/fair', /is inconclusive: the results do not show a shortage/],
    ['sp/unknown', /is inconclusive: nobody has surveyed or inspected it/],
  ])('states the verdict on %s, and why the evidence supports no stronger one', async (station, words) => {
    expect(oneLine((await inProcess('verify', await evidenceOn(station))).stdout)).toMatch(words)
  })

  it.each(['sp/accused', 'sp/visited'])(
    'is escaped for display, both in a terminal and on a page: %s',
    async (station) => {
      const page = at(`page-${++files}.html`)
      const { stdout } = await inProcess('verify', await evidenceOn(station), '--page', page)
      expect(oneLine(stdout)).toContain(SHOWN_NAME)
      expect(readFileSync(page, 'utf8')).toContain('&#60;img src=x')
      expect(readFileSync(page, 'utf8')).not.toMatch(/<img|\u202e/)
    },
  )

  it('yields no verdict and no HTML page if the evidence file was tampered with', async () => {
    const file = JSON.parse(readFileSync(await evidenceOn('sp/fair'), 'utf8'))
    file.answer.value = btoa(atob(file.answer.value).replace('Posto fair', 'Posto else'))
    writeFileSync(at('changed.json'), JSON.stringify(file))
    expect(await inProcess('verify', at('changed.json'), '--page', at('changed.html'))).toMatchObject({
      exit: 1,
      stdout: '',
    })
    expect(existsSync(at('changed.html'))).toBe(false)
  })

  it("is not confused with a state proof of the region's station list, so --page is refused for that proof", async () => {
    await inProcess('state', 'fuel/registers/sp', '--out', at('register.json'))
    const refused = await inProcess('verify', at('register.json'), '--page', at('register.html'))
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('--page does not apply')])
  })
})

describe('single pumps', () => {
  beforeAll(() => surveyPumps(network))

  it('have a row in the ranking if they need attention, and move their station up', async () => {
    const { stdout } = await fuel('ranking', 'mg')
    expect(stdout.match(/mg\/\w+( pump \d+)? +\w+/g)?.map(oneLine)).toEqual([
      ...['mg/mixed inconclusive', 'mg/mixed pump 3 suspect', 'mg/mixed pump 12 lead'],
      ...['mg/sealed inconclusive', 'mg/sealed pump 2 inconclusive'],
      ...['mg/framed inconclusive', 'mg/framed pump 1 lead'],
      'mg/cleared inconclusive',
    ])
    const text = oneLine(stdout)
    expect(text).toMatch(/pump 3 suspect diesel -11\.0 % \+\/- 1\.5 % .{1,20} to 1 2 organizations, 12 vehicles/)
    expect(text).toContain('pump 1: -20.0 % without the credit for saturated sensors')
    expect(text).toContain('Posto mixed, Betim pump 12: only nmi accuses it, with -9.0 %')
    expect(text).toMatch(/pump 2: it FAILED its last inspection on \S+ pump 2: before an inspection, it was suspect/)
  })

  it('lead to their instruments, starting with the suspect pump', async () => {
    await enterDispensers(network)
    expect(oneLine((await fuel('verdict', 'mg/mixed')).stdout)).toMatch(
      /legal status 3 \(suspect\) nmi::b - REJECTED since \S+ 1 nmi::a - verified until 2091-01-01\S+ $/,
    )
    expect(lastJson(await fuel('verdict', 'mg/mixed', '--json')).instruments).toMatchObject([
      { instrument: 'nmi::a', pump: '1', status: 'verified' },
      { instrument: 'nmi::b', pump: '3', status: 'rejected' },
    ])
  })

  it('have a verdict without instruments before pki 2.4.0', async () => {
    const answer = await network.client(0).query('fuel', 'stationVerdict', { station: 'mg/mixed', timeMs: Date.now() })
    const spy = vi.spyOn(EtalonClient.prototype, 'query').mockResolvedValueOnce(answer as never)
    spy.mockRejectedValueOnce(EtalonError.reported('runtime/unknown-query', 'unknown query pki/register'))
    const { exit, stdout } = await fuel('verdict', 'mg/mixed').finally(() => spy.mockRestore())
    expect([exit, stdout.includes('SUSPECT'), stdout.includes('Instruments')]).toEqual([0, true, false])
  })

  it('are counted if the answer had no room for some that may need attention', async () => {
    const answer = lastJson(await fuel('ranking', 'mg', '--limit', '1', '--json'))
    const [mixed] = answer.stations as [JudgedStation]
    const shown = async (count: number): Promise<string> => {
      const value = { ...answer, stations: [{ ...mixed, pumps: mixed.pumps?.slice(0, count), morePumps: 2 }] }
      const spy = vi.spyOn(EtalonClient.prototype, 'query').mockResolvedValueOnce(value as never)
      return (await fuel('ranking', 'mg').finally(() => spy.mockRestore())).stdout
    }
    expect(await shown(1)).toContain('2 more pumps not shown: etalon fuel verdict mg/mixed')
    expect(await shown(3)).not.toContain('not shown')
  })

  it.each([
    [
      'mixed',
      'bad',
      /^valid At the station mg\/mixed \(Posto mixed\), pump 3 is SUSPECT: fleets report about 11\.0 % less diesel.* Pump 12 is a LEAD.* The station as a whole is inconclusive.* Results for pump 3 .* utility diesel level .* 6 12 yes .* easier to frame/,
    ],
    [
      'sealed',
      'bad',
      /Pump 2 FAILED its last inspection\. Pump 2 was accused before.* its note: =1\+1 .* Results for pump 2 .* nmi .* no: began before inspection/,
    ],
    ['framed', 'open', /pump 1 is a LEAD.* from nmi alone/],
    ['cleared', 'open', /^valid The station mg\/cleared \(Posto cleared\) is inconclusive(?!.*(Pumps|pump \d))/],
  ])('are named by `etalon verify`, with the verdicts of the contract: %s', async (id, tone, words) => {
    const path = await evidenceOn(`mg/${id}`)
    const { instruments: _, ...judged } = lastJson(await fuel('verdict', `mg/${id}`, '--json'))
    expect(lastJson(await inProcess('verify', path, '--json')).fuel).toEqual(expect.objectContaining({ judged }))
    expect(oneLine((await inProcess('verify', path, '--page', `${path}.html`)).stdout)).toMatch(words)
    const page = readFileSync(`${path}.html`, 'utf8')
    expect(page).toContain(`<section class="${tone}"><h1>`)
    expect(page.includes('<h2>Pumps</h2>')).toBe(id !== 'cleared')
    expect(page).not.toMatch(/<img|\u202e/)
  })

  it('show which of their results count, and are listed together if several have the same verdict', async () => {
    const answer = await network.client(0).query('fuel', 'stationVerdict', { station: 'mg/framed', timeMs: Date.now() })
    const [[result], [pump]] = [answer.pumpResults, answer.pumps] as [[PumpResult], [JudgedPump]]
    const others: Partial<PumpResult>[] = [{ organization: 'maker' }, { past: 'former' }, { untilMs: 1 }]
    const pumpResults = [result, ...others.map((it) => ({ ...result, ...it }))]
    const pumps = ['1', '4', '7'].map((number) => ({ ...pump, pump: number }))
    const { sentence, pumpTables } = stationReport({ ...answer, pumps, pumpResults }, Date.now())
    expect(sentence).toContain('pumps 1, 4 and 7 are LEADS.')
    expect(pumpTables?.[1]?.rows.map((row) => row.at(-1))).toEqual([
      'counts',
      'yes',
      'no: the same figures as another',
      'no: under a former owner',
      'no: expired',
    ])
  })

  it('are not mentioned for an answer from before fuel 1.3.0', async () => {
    const timeMs = Date.now()
    const answer = await network.client(0).query('fuel', 'stationVerdict', { station: 'mg/mixed', timeMs })
    const { pumps: _, pumpResults: __, ...older } = answer
    expect(fuelText(stationReport(older, timeMs))).toMatch(/^The station mg\/mixed (?!.*(Pump|pump \d))/s)
  })
})

describe('the evidence on a dispenser', () => {
  it.each(['p1', 'p3'])(
    'is printed with the verdict first, and is saved as a standard state proof file: %s',
    async (dispenser) => {
      const path = await evidenceOn(dispenser)
      const { stdout } = await inProcess('verify', path, '--page', `${path}.html`)
      const sentence = `The last analysis of the region north found the dispenser ${dispenser} inconclusive.`
      expect(stdout.split('\n').slice(0, 2)).toEqual(['valid', sentence])
      expect(readFileSync(`${path}.html`, 'utf8')).toContain(`<h1>${sentence}</h1>`)
      expect(Object.keys(JSON.parse(readFileSync(path, 'utf8')))).toEqual([
        'format',
        'network',
        'key',
        'answer',
        'views',
      ])
    },
  )

  it("states a suspect's shortage, and lists the suspect first", () => {
    const short = { ...emptyFinding('p2', 0), verdict: 'suspect', errorPpm: -52_000, deviationPpm: 9_000 } as const
    const all = [emptyFinding('p1', 0), short]
    expect(dispenserReport('north', short, all).sentence).toContain('p2 SUSPECT: vehicles measured about 5.20 % less')
    const { sentence, table } = groupReport('north', all)
    expect(sentence).toContain('found these SUSPECT: p2.')
    expect(table.rows[1]?.slice(0, 3)).toEqual(['p2', 'suspect', '-5.20 % +/- 0.90 %'])
  })

  it('comes with a warning if its finding predates the last inspection', async () => {
    const warns = async () => (await fuel('verdict', 'p2')).stderr.includes('from before the last inspection')
    expect(await warns()).toBe(false)
    const found = { errorPpm: 0, uncertaintyPpm: 500, passed: true, untilMs: Date.now() + 86_400_000 }
    await network.client(0).submit('fuel', 'inspect', { dispenser: 'p2', ...found })
    expect(await warns()).toBe(true)
  })

  it('shows all dispensers in the region if the file names no dispenser', async () => {
    await inProcess('state', 'fuel/findings/north/00', '--out', at('unmarked.json'))
    const { stdout } = await inProcess('verify', at('unmarked.json'))
    expect(stdout).toContain('findings on 3 dispensers of the region north')
    expect(stdout.match(/^ +p\d/gm)).toHaveLength(3)
    expect(lastJson(await inProcess('verify', at('unmarked.json'), '--json')).fuel).toMatchObject({ dispenser: null })
  })
})

describe('etalon fuel', () => {
  it("inspect records a failed inspection, and keeps the station's earlier verdict visible", async () => {
    const { stdout } = await by('utility', 'inspect', 'sp/short', '--failed', '--note', 'pump 2')
    expect(stdout).toMatch(/^sp\/short failed; .*the earlier verdict suspect stays visible/)
    const inspection = { passed: false, note: 'pump 2', organization: 'utility' }
    expect(lastJson(await fuel('verdict', 'sp/short', '--json'))).toMatchObject({ finding: null, inspection })
    expect((await fuel('verdict', 'sp/short')).stdout).toMatch(
      /^The station sp\/short \(Posto short\) FAILED its last inspection/,
    )
    expect(oneLine((await fuel('ranking', 'sp')).stdout)).toMatch(/ 1 sp\/short [^/]* it FAILED its last inspection/)
  })

  it("withdraw removes only the calling organization's results", async () => {
    expect((await by('nmi', 'withdraw', 'sp/accused', 'sp/fair', 'sp/fair')).exit).toBe(0)
    expect(lastJson(await fuel('verdict', 'sp/fair', '--json')).results).toMatchObject([{ organization: 'utility' }])
    expect(await by('nmi', 'withdraw', 'sp/fair')).toMatchObject({
      exit: 1,
      stderr: expect.stringMatching(/no-result/),
    })
  })

  it.each([
    'inspect sp/fair',
    'inspect sp/fair --passed --failed',
    'inspect p1 --passed',
    'inspect sp/fair --passed --date 2026-02-30',
    'withdraw fair',
    `withdraw ${Array.from({ length: 17 }, (_, i) => `sp/${i}`).join(' ')}`,
  ])('rejects invalid usage: %s', async (line) => {
    expect(await by('nmi', ...line.split(' '))).toMatchObject({ exit: 2, stderr: expect.stringContaining('cli/usage') })
  })
})

it('the CLI ranks dispensers and saves verifiable evidence on a network that runs fuel 1.0.0', async () => {
  const old = copy('1e5742b')
  await resume(old, 'network', async (client, urls) => {
    const run = (line: string) => etalon(old, `${line} G ${urls.map((url) => `--url ${url}`).join(' ')}`)
    await client.submit('fuel', 'analyse', { region: 'sp' })
    const ranking = { dispensers: [{ dispenser: 's1-p1', readings: 1 }], register: null, stations: [] }
    await expect.poll(() => run('fuel ranking sp'), { timeout: 60_000 }).toMatchObject({ exit: 0, json: ranking })
    await run('fuel verdict s1-p1 --out /evidence.json')
    expect((await etalon(old, 'verify /evidence.json G')).json.fuel).toMatchObject({ dispenser: 's1-p1' })
  })
})
