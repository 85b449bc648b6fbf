import { quorumOf } from '../../consensus/index.ts'
import type { Batch, ReplicaId, Verified } from '../../protocol/types/index.ts'
import type { OrderingParts } from './parts.ts'

/** Stores a batch, tells the core what it costs, and starts its tasks ahead of execution. */
export function feedBatch(parts: OrderingParts, batch: Verified<Batch>, from: ReplicaId | undefined): void {
  const { context, execution, peering, report, runtime, workers } = parts
  execution.store.add(batch)
  let [cost, expectedCost, codeCost] = [0, 0, 0]
  for (const transaction of batch.transactions) {
    const ofCode = execution.chain.codeCostOf(transaction)
    cost += runtime.costOf(transaction)
    expectedCost += Math.max(runtime.highestCostOf(transaction), ofCode)
    codeCost += ofCode
  }
  report({ kind: 'input', input: { kind: 'batch', batch, from, cost, expectedCost, codeCost } })
  // Skip the look-ahead unless the store still holds the decoded batch. The core drops batches that were already
  // executed, such as most of those restored from the log, and the store keeps some only as bytes.
  if (execution.store.get(batch.digest) !== batch || workers === undefined) return
  if (batch.lane === context.self || peering.time.payTasks(batch, cost)) execution.chain.lookAhead(batch)
}

/** Tells the core how long a round trip and a full proposal take (rule L4), and whether CPU time is short. */
export function feedMeasurements({ context: { self, views }, peering, report, uplink }: OrderingParts): void {
  const { view, bounds } = views.current
  const { votes } = quorumOf(view.replicas.length)
  // Include the batch acknowledgement time, which reveals a congested link sooner than the median ping time does.
  const roundTripMs = Math.max(peering.measures.roundTripMs(views.othersThan(self), votes), uplink.roundTripMs)
  const proposalMs = peering.measures.proposalMs(bounds.transactionsMax)
  const load = { windowBytes: uplink.windowBytes, isSaturated: peering.measures.isSaturated() }
  report({ kind: 'input', input: { kind: 'measured', roundTripMs, proposalMs, ...load } })
}
