import { EtalonError } from '../../base/errors.js'
import { importModule } from '../../node/config/contract-modules.js'
import type { Workload } from './load.js'
import { type Call, type Senders, transactionOf } from './workloads.js'

/** The export `workload` of the module of `etalon bench run --module`. docs/how-to/benchmark.md has an example. */
interface OwnWorkload {
  /** Returns the calls of an organization that must be final before the load, in any order. */
  prepare?(sender: { readonly organization: string }): readonly Call[]
  /** Returns the next call. No two calls of a run have the same `id`. */
  next(sender: { readonly organization: string; readonly client: number; readonly id: string }): Call
}

/** @throws EtalonError `config/contract-module` */
export async function readWorkload(path: string): Promise<OwnWorkload> {
  const { workload } = (await importModule(path)) as { readonly workload?: Partial<OwnWorkload> }
  if (typeof workload?.next === 'function') return workload as OwnWorkload
  throw new EtalonError('config/contract-module', `${path} exports no \`workload\` with a function \`next\``, {
    remedy: 'See docs/how-to/benchmark.md for an example.',
  })
}

function checked(call: Call): Call {
  if (typeof call?.contract === 'string' && typeof call.method === 'string') return { ...call, args: call.args ?? {} }
  throw new EtalonError('cluster/load-failed', 'the workload must return { contract, method, args }, not a promise')
}

/** @param generator its number. Only the first one prepares. */
export function ownWorkload(senders: Senders, own: OwnWorkload, generator: number): Workload {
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
      return transactionOf(
        senders,
        organization,
        client,
        checked(own.next({ organization, client, id: `${generator}-${sent}` })),
      )
    },
  }
}
