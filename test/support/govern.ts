import { expect } from 'vitest'
import { governanceKeys, type ProposalRecord } from '../../src/contracts/index.ts'
import { eventually } from './eventually.ts'
import type { RealNetwork } from './real-network.ts'

/** Proposes a change as organization 0, and lets the organizations of the given replicas vote until it is approved. */
export async function changeView(
  processes: RealNetwork,
  changes: readonly object[],
  voters: readonly number[],
  founders: readonly number[],
): Promise<void> {
  const args = { title: 'a change', changes, expiresMs: Date.now() + 3_600_000 }
  const { proposal } = await govern(processes, 0, 'propose', args)
  // Replicas announce their next keys after a change is proposed. If the vote ended earlier, they would keep their old
  // keys.
  for (const id of founders) await eventually(() => hasNextKey(processes, id), `next key of replica ${id}`)
  for (const voter of voters) {
    const { status, approvals = 0, needed = 1 } = await govern(processes, voter, 'vote', { proposal, approve: true })
    if (status === 'approved') return
    if (approvals >= needed)
      return await eventually(() => isApproved(processes, proposal), 'the joining replica is level')
  }
  throw new Error('the votes do not make a quorum')
}

/** A proposal with enough votes waits until the added replicas have caught up. */
async function isApproved(processes: RealNetwork, id: number): Promise<boolean> {
  const { value } = await processes.client(0).state(governanceKeys.proposal(id))
  return (value as ProposalRecord | undefined)?.status === 'approved'
}

async function hasNextKey(processes: RealNetwork, replica: number): Promise<boolean> {
  const key = `governance/next-keys/${String(replica).padStart(8, '0')}`
  return (await processes.client(0).state(key)).value !== undefined
}

async function govern(processes: RealNetwork, voter: number, method: string, args: unknown) {
  const receipt = await submitted(() => processes.client(voter).submit<string, string>('governance', method, args))
  expect(receipt.code).toBe('')
  return receipt.result as {
    readonly proposal: number
    readonly status?: string
    readonly approvals?: number
    readonly needed?: number
  }
}

/** Repeats a submission that expired, because it was not executed. Some networks allow it a few seconds only. */
async function submitted<T>(submit: () => Promise<T>): Promise<T> {
  try {
    return await submit()
  } catch (error) {
    if ((error as { readonly code?: string }).code !== 'transaction/expired') throw error
    return await submitted(submit)
  }
}

/** Waits until the given replicas are in a view. */
export const inView = (processes: RealNetwork, ids: readonly number[], view: number) =>
  eventually(
    async () =>
      (await Promise.all(ids.map((id) => processes.node(id).status()))).every((status) => status.view === view),
    `view ${view} at replicas ${ids.join()}`,
  )
