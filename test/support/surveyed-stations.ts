import type { EtalonClient } from '../../src/client/index.js'
import type { ReportedResult } from '../../src/contracts/index.js'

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

/**
 * Lists the stations of the region `sp`, on which nmi and utility then report. The results of utility expire first.
 * @param network `Nodes` or `Processes` with at least four organizations; replica 0 must run
 */
export async function surveyStations(network: {
  client(replica: number, organization: number): EtalonClient
}): Promise<void> {
  const [nmi, utility] = [network.client(0, 0), network.client(0, 3)]
  const submit = async (client: EtalonClient, method: string, args: object): Promise<void> => {
    const { status, code, detail } = await client.submit('fuel', method, args as never)
    if (status !== 'done') throw new Error(`fuel.${method}: ${code}: ${detail}`)
  }
  const report = (client: EtalonClient, endedAgo: number, results: readonly ReportedResult[]): Promise<void> => {
    const head = { survey: 'a'.repeat(64), region: 'sp', from: monthsAgo(endedAgo + 5), to: monthsAgo(endedAgo) }
    return submit(client, 'reportSurvey', { ...head, calculation: 1, total: results.length, offset: 0, results })
  }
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
  await report(nmi, 1, [result('short', -10), result('accused', -6), result('mistaken', -20), ...common])
  await report(utility, 3, [result('short', -9, { method: 'counter', uncertaintyPpm: 18_000 }), ...common])
  await submit(nmi, 'withdrawResults', { stations: ['sp/mistaken'] })
  await submit(utility, 'inspectStation', { station: 'sp/visited', passed: true, note: ODD_NAME })
}
