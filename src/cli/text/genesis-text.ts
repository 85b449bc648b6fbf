import { quorumOf } from '../../consensus/index.ts'
import { networkOf } from '../../node/config/index.ts'
import { isFormat2 } from '../../protocol/codec/format-2.ts'
import type { Genesis, NetworkParameters, Role } from '../../protocol/types/index.ts'
import { card, columns, indent } from '../table.ts'

/** A genesis summary for scripts. The field names are stable. */
export interface GenesisSummary {
  readonly network: string
  readonly networkId: string
  readonly created: string
  readonly organizations: readonly {
    readonly id: string
    readonly name: string
    readonly roles: readonly Role[]
    readonly members: number
    /** Absent if the organization runs no replica. */
    readonly replica?: number
    readonly addresses?: readonly string[]
  }[]
  readonly replicas: number
  /** Number of Byzantine replicas that the network tolerates. */
  readonly faultsMax: number
  readonly parameters: NetworkParameters
  /** The contracts' initial versions. Absent if the genesis lists none. */
  readonly contracts?: Genesis['contracts']
  /** Present if the network belongs to a release whose protocol is no longer supported. */
  readonly release?: '138621a'
}

export function genesisSummary(genesis: Genesis): GenesisSummary {
  const { f } = quorumOf(genesis.replicas.length)
  return {
    network: genesis.network,
    networkId: networkOf(genesis),
    created: new Date(genesis.createdMs).toISOString(),
    organizations: genesis.organizations.map(({ id, name, roles, members }) => {
      const replica = genesis.replicas.find(({ organization }) => organization === id)
      const known = replica === undefined ? {} : { replica: replica.id, addresses: replica.addresses }
      return { id, name, roles, members: members.length, ...known }
    }),
    replicas: genesis.replicas.length,
    faultsMax: f,
    parameters: genesis.parameters,
    ...(genesis.contracts === undefined ? {} : { contracts: genesis.contracts }),
    ...(isFormat2(genesis) ? { release: '138621a' } : {}),
  }
}

/** Formats the contents of a genesis for people. */
export function genesisText(summary: GenesisSummary): string {
  const { network, networkId, created, organizations, replicas, faultsMax, parameters, contracts } = summary
  const rows = organizations.map(({ id, name, roles, replica, addresses }) => [
    id,
    replica === undefined ? 'no replica' : `replica ${replica}`,
    name,
    roles.join(' '),
    addresses?.join(' ') ?? '',
  ])
  const title = card(`network ${network}`, [
    ['id', networkId],
    ['created', created],
    ...(summary.release === undefined
      ? []
      : [['release', `${summary.release}; its evidence can be verified, but its replicas cannot be started`] as const]),
    [
      'replicas',
      faultsMax === 0
        ? `${replicas}, tolerates no faults; 4 replicas tolerate one`
        : `${replicas}, tolerates ${faultsMax} faulty ${faultsMax === 1 ? 'replica' : 'replicas'}`,
    ],
    ['parameters', pairsText(parameters)],
    ...(contracts === undefined ? [] : [['contracts', pairsText(contracts)] as const]),
  ])
  return `${title}\n${indent(columns(rows))}`
}

const pairsText = (values: object): string =>
  Object.entries(values)
    .map(([name, value]) => `${name} ${value}`)
    .join(', ')
