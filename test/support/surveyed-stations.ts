import type { ReportedPump, ReportedResult } from '../../src/contracts/index.ts'
import type { EtalonClient } from '../../src/entries/client.ts'

/** A name that a page, a terminal or a spreadsheet could take for code. The contract refuses control characters. */
export const ODD_NAME = `=1+1 <img src=x onerror=alert(1)> "Zé's" \u202e\u2028;--`

/** Returns the month that was `count` months ago, such as `2026-03`. */
function monthsAgo(count: number): string {
  const now = new Date()
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - count)).toISOString().slice(0, 7)
}

/** A result by levels that is `percent` off, with an uncertainty of 1 %. */
const result = (id: string, percent: number, changes: Partial<ReportedResult> = {}): ReportedResult => ({
  station: `sp/${id}`,
  product: 'diesel',
  method: 'level',
  deviationPpm: Math.round(1e6 * Math.log(1 + percent / 100)),
  uncertaintyPpm: 10_000,
  refuels: 30,
  vehicles: 10,
  ...changes,
})

/** The ranking after `surveyStations`. The stations `mistaken` and `unknown` have no result. */
export const RANKED = ['short', 'hilly', 'accused', 'visited', 'fair'].map((id) => `sp/${id}`)

interface Network {
  client(replica: number, organization: number): EtalonClient
}

async function submit(client: EtalonClient, method: string, args: object): Promise<void> {
  const { status, code, detail } = await client.submit('fuel', method, args as never)
  if (status !== 'done') throw new Error(`fuel.${method}: ${code}: ${detail}`)
}

const reporter =
  (region: string, survey: string) =>
  (client: EtalonClient, endedAgo: number, results: readonly ReportedResult[]): Promise<void> => {
    const head = { survey, region, from: monthsAgo(endedAgo + 5), to: monthsAgo(endedAgo) }
    return submit(client, 'reportSurvey', { ...head, calculation: 1, total: results.length, offset: 0, results })
  }

/**
 * Lists the stations of the region `sp`, on which nmi and utility then report. The results of utility expire first.
 * @param network `Nodes` or `Processes` with at least four organizations; replica 0 must run
 */
export async function surveyStations(network: Network): Promise<void> {
  const [nmi, utility] = [network.client(0, 0), network.client(0, 3)]
  const report = reporter('sp', 'a'.repeat(64))
  const stations = ['short', 'hilly', 'accused', 'visited', 'fair', 'mistaken', 'unknown'].map((id, i) => ({
    id,
    name: id === 'accused' ? ODD_NAME : `Posto ${id}`,
    address: `Avenida Brasil ${i + 1}`,
    city: id === 'hilly' ? 'Campinas' : 'Santos',
    area: 'SP',
  }))
  await submit(nmi, 'listStations', { region: 'sp', stations })
  const odometer = { method: 'odometer', uncertaintyPpm: 25_000 } as const
  const common = [result('hilly', -12, odometer), result('visited', -8), result('fair', 0.2)]
  await report(nmi, 1, [
    result('short', -10),
    result('accused', -6, { uncreditedPpm: -105_400 }),
    result('mistaken', -20),
    ...common,
  ])
  await report(utility, 3, [result('short', -9, { method: 'counter', uncertaintyPpm: 18_000 }), ...common])
  await submit(nmi, 'withdrawResults', { stations: ['sp/mistaken'] })
  await submit(utility, 'inspectStation', { station: 'sp/visited', passed: true, note: ODD_NAME })
}

/**
 * Lists the stations of the region `mg`, which are all inconclusive as a whole. At `mixed`, pump 3 is a suspect, and nmi
 * alone accuses pump 12. At `sealed`, pump 2 was a suspect until it failed its inspection. At `framed`, only nmi accuses
 * pump 1. At `cleared`, it did so too, but then reported again without pumps. The results of utility expire first.
 */
export async function surveyPumps(network: Network): Promise<void> {
  const [nmi, utility] = [network.client(0, 0), network.client(0, 3)]
  const report = reporter('mg', 'b'.repeat(64))
  const stations = ['mixed', 'sealed', 'framed', 'cleared'].map((id) => ({ id, name: `Posto ${id}`, city: 'Betim' }))
  await submit(nmi, 'listStations', { region: 'mg', stations })
  const at = (id: string, percents: Readonly<Record<string, number>>): ReportedResult => {
    const pumps = Object.entries(percents).map(([pump, percent]): ReportedPump => {
      const { method, deviationPpm } = result(id, percent)
      return {
        pump,
        method,
        deviationPpm,
        uncertaintyPpm: 15_000,
        refuels: 12,
        vehicles: 6,
        ...(id === 'framed' && { uncreditedPpm: -223_100 }),
      }
    })
    return result(id, -1, { station: `mg/${id}`, pumps })
  }
  const sealed = at('sealed', { 1: 0, 2: -8 })
  const accused = [at('framed', { 1: -15 }), at('cleared', { 1: -15 })]
  await report(nmi, 1, [at('mixed', { 1: 0.5, 3: -12, 12: -9 }), sealed, ...accused])
  await report(utility, 3, [at('mixed', { 1: 0, 3: -11, 12: 0 }), sealed])
  await reporter('mg', 'c'.repeat(64))(nmi, 1, [at('cleared', {})])
  await submit(utility, 'inspectStation', { station: 'mg/sealed', pump: '2', passed: false, note: ODD_NAME })
}

/** Enters a verified dispenser at pump 1 of `mg/mixed`, a rejected one at its suspect pump, and one elsewhere. */
export async function enterDispensers(network: RealNetwork): Promise<void> {
  const nmi = network.client(0, 0)
  for (const [id, place, pump] of [
    ['a', 'mg/mixed', '1'],
    ['b', 'mg/mixed', '3'],
    ['c', 'mg/sealed', '3'],
  ] as const) {
    const instrument = `nmi::${id}`
    await nmi.submit('pki', 'enter', { instrument, type: 'fuel dispenser', place, pump })
    const result = pump === '1' ? { passed: true, untilMs: Date.UTC(2091, 0, 1) } : { passed: false }
    await nmi.submit('pki', 'inspect', { instrument, ...result })
  }
}
