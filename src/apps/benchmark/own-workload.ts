import { EtalonError } from '../../base/errors.ts'
import { importModule } from '../../node/config/index.ts'
import type { MixedWorkload, NextQuery } from './load.ts'
import { type Call, type Senders, transactionOf } from './workloads.ts'

type Query = Omit<NextQuery, 'home'>

/** The `workload` export of a module passed to `etalon bench run --module`. docs/how-to/benchmark.md has an example. */
interface OwnWorkload {
  /** Returns an organization's calls that must be final before the load starts. They run in any order. */
  prepare?(sender: { readonly organization: string }): readonly Call[]
  /** Returns the next call or query. No two calls of a run have the same `id`. */
  next(sender: { readonly organization: string; readonly client: number; readonly id: string }): Call | Query
}

/** @throws EtalonError `config/contract-module` */
export async function readWorkload(path: string): Promise<OwnWorkload> {
  const { workload } = (await importModule(path)) as { readonly workload?: Partial<OwnWorkload> }
  if (typeof workload?.next === 'function') return workload as OwnWorkload
  throw new EtalonError('config/contract-module', `${path} exports no \`workload\` with a \`next\` function`, {
    remedy: 'See docs/how-to/benchmark.md for an example.',
  })
}

const isQuery = (it: Call | Query): it is Query =>
  typeof it?.contract === 'string' && 'query' in it && typeof it.query === 'string'

function checked(call: Call): Call {
  if (typeof call?.contract === 'string' && typeof call.method === 'string') return { ...call, args: call.args ?? {} }
  throw new EtalonError(
    'cluster/load-failed',
    'the workload must return { contract, method, args }, or for a query { contract, query, args }, not a promise',
  )
}

function checkedQuery(query: Query): Query {
  if (query.fresh === undefined || typeof query.fresh === 'boolean') return { ...query, args: query.args ?? {} }
  throw new EtalonError(
    'cluster/load-failed',
    `a query's \`fresh\` must be true or false, not ${JSON.stringify(query.fresh)}`,
  )
}

/** Adapts a user's workload. @param generator the load generator's number. Only generator 0 runs the preparation */
export function ownWorkload(senders: Senders, own: OwnWorkload, generator: number): MixedWorkload {
  const { organizations } = senders
  const callsOf = (organization: string, client: number) =>
    (own.prepare?.({ organization }) ?? []).map(
      (call) => () => transactionOf(senders, organization, client, checked(call)),
    )
  const first = generator === 0 ? organizations.flatMap(callsOf) : []
  let sent = 0
  return {
    preparation: [{ count: first.length, at: (index) => (first[index] as (typeof first)[number])() }],
    next(client) {
      const organization = organizations[client % organizations.length] as string
      sent += 1
      const next = own.next({ organization, client, id: `${generator}-${sent}` })
      if (isQuery(next)) return { ...checkedQuery(next), home: client % organizations.length }
      return transactionOf(senders, organization, client, checked(next))
    },
  }
}
