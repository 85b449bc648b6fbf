import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { FUEL_VERSIONS } from '../../../src/contracts/fuel/index.ts'
import {
  BUILT_IN_CONTRACTS,
  type Contract,
  codeHashOf,
  foundingVersions,
  type JudgedStation,
} from '../../../src/contracts/index.ts'
import type { Role } from '../../../src/protocol/types/index.ts'
import { Chain, genesisOf, hashOf, keyOf, type Result, VIEW } from '../support.ts'

export const fuelOf = (version: string) => FUEL_VERSIONS.find((it) => it.version === version) as Contract

export const FLEETS = ['bus', 'cab', 'post', 'taxi', 'van'] as const

const ROLES: Readonly<Record<string, readonly Role[]>> = {
  inmetro: ['nmi'],
  ptb: ['nmi'],
  body: ['notified-body'],
  maker: ['manufacturer'],
  watch: ['surveillance'],
  oil: ['owner'],
  ...Object.fromEntries(FLEETS.map((fleet) => [fleet, ['enroller']])),
}

/** `keyOf` gives all long names the same key. */
const signerOf = (id: string) => keyOf(id.slice(0, 8))

const organizationsOf = (all: typeof ROLES) =>
  Object.entries(all).map(([id, roles]) => {
    const { keyType, publicKey } = signerOf(id) as { keyType: 'p256'; publicKey: string }
    return { id, name: id, roles, members: [{ name: 'admin', keyType, publicKey, kind: 'admin' as const }] }
  })

export const at = (day: string): number => Date.parse(`${day}T12:00:00Z`)

/** A result by levels that is `percent` off, with an uncertainty of 1 %. */
export const result = (id: string, percent: number, changes: object = {}) => ({
  station: `sp/${id}`,
  product: 'diesel',
  method: 'level',
  deviationPpm: Math.round(percent * 10_000),
  uncertaintyPpm: 10_000,
  refuels: 30,
  vehicles: 10,
  ...changes,
})

/** A network in July 2026, in which the authority `watch` has listed the stations a, b and c of the region sp. */
export class SurveyChain extends Chain {
  #proposals = 0

  /** @param fleets further organizations that may report */
  constructor(version = '1.1.0', fleets: readonly string[] = []) {
    const contracts = { ...foundingVersions(), fuel: version }
    super(
      BUILT_IN_CONTRACTS,
      genesisOf({
        organizations: organizationsOf({
          ...ROLES,
          ...Object.fromEntries(fleets.map((it) => [it, ['enroller'] as const])),
        }),
        replicas: VIEW,
        contracts,
      }),
    )
    this.timeMs = at('2026-07-05')
    if (version !== '1.0.0') this.list(['a', 'b', 'c'])
  }

  do(method: string, from: string, args: unknown): Result {
    return this.send(`fuel.${method}`, { from, args, authentication: signerOf(from) })
  }

  must(method: string, from: string, args: unknown): Result {
    const done = this.do(method, from, args)
    if (done.code !== '') throw new Error(`${method}: ${done.code} ${done.receipt.detail}`)
    return done
  }

  list(ids: readonly string[], changes: object = {}): Result {
    const stations = ids.map((id) => ({ id, name: `Posto ${id}`, address: `Rua ${id} 1`, city: 'Santos', ...changes }))
    return this.must('listStations', 'watch', { region: 'sp', stations })
  }

  reportArgs(results: readonly object[], changes: object = {}) {
    const head = { survey: hashOf(`${this.height}`), region: 'sp', from: '2026-01', to: '2026-06', calculation: 1 }
    return { ...head, total: results.length, offset: 0, results, ...changes }
  }

  report(fleet: string, results: readonly object[], changes: object = {}): Result {
    return this.must('reportSurvey', fleet, this.reportArgs(results, changes))
  }

  /** The organizations that run replicas approve a change. */
  decide(change: object): void {
    const args = { title: 'a change', changes: [change], expiresMs: this.timeMs + 100_000 }
    const proposed = this.send('governance.propose', { from: 'maker', args })
    const vote = { proposal: this.#proposals, approve: true }
    const votes = ['inmetro', 'ptb'].map((from) => this.send('governance.vote', { from, args: vote }))
    if (votes.at(-1)?.value.status !== 'approved') throw new Error(`${proposed.code} ${proposed.receipt.detail}`)
    this.#proposals += 1
  }

  switchTo(version: string): void {
    const from = this.height + 5_000
    this.decide({ kind: 'contract', contract: 'fuel', version, code: codeHashOf(fuelOf(version), nativeSuite), from })
    this.height = from
  }

  async read<T>(query: string, args: object): Promise<T> {
    const answer = await this.ask(`fuel.${query}`, args)
    if (!answer.ok) throw new Error(answer.code)
    return answer.value as T
  }

  verdict(id: string, timeMs = this.timeMs) {
    return this.read<JudgedStation & { results: object[] }>('stationVerdict', { station: `sp/${id}`, timeMs })
  }

  ranking(changes: object = {}) {
    const args = { region: 'sp', timeMs: this.timeMs, ...changes }
    return this.read<{ stations: JudgedStation[]; complete: boolean; register: object }>('stationRanking', args)
  }

  async order(changes: object = {}): Promise<string[]> {
    return (await this.ranking(changes)).stations.map(({ station }) => station.slice(3))
  }
}

/** Returns a pump's figures for a result's `pumps`. */
export function pump(number: number, percent: number, changes: object = {}) {
  const { station: _, product: __, ...figures } = result('', percent)
  return { ...figures, pump: String(number), ...changes }
}
