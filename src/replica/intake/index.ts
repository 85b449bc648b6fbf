import { unlessDamaged } from '../../base/damage.ts'
import type { BlockHeader, Transaction } from '../../protocol/types/index.ts'
import { type OwnRefusal, stopping } from '../common/refusals.ts'
import type { FinalBlock, StagedBlock } from '../execution/index.ts'
import type { ReplicaOptions } from '../options.ts'
import { DailyBudget } from './daily-budget.ts'
import type { Dependencies } from './dependencies.ts'
import { FreshReads } from './fresh-reads.ts'
import { KeyAnnouncer } from './governance/key-announcer.ts'
import { OldKeys } from './governance/old-keys.ts'
import { Readiness } from './governance/readiness.ts'
import { Lane } from './lane.ts'
import { OrderedCalls } from './ordered-calls.ts'
import { expiredCall } from './replica-call.ts'
import { Submissions } from './submissions.ts'

export type { OnFresh } from './fresh-reads.ts'
export type { CallSlot, OrderedCall } from './ordered-calls.ts'

/** Serves clients: packs their transactions into this replica's lane, and returns receipts and fresh reads. */
export interface Intake {
  readonly submissions: Submissions
  readonly calls: Pick<OrderedCalls, 'enqueue' | 'size'>
  readonly reads: Pick<FreshReads, 'answer' | 'begin' | 'problem' | 'take'>
  readonly lane: Pick<Lane, 'gatheredBytes' | 'renew' | 'resume'>
  readonly dailyBudget: Pick<DailyBudget, 'status'>
  /** The replica's own calls to `governance`. */
  readonly announcer: Pick<KeyAnnouncer, 'announced' | 'check'>
  readonly readiness: Pick<Readiness, 'heard' | 'statement'>
  laneTakeover(): BlockHeader | undefined
  /** Repacks client transactions whose batches belong to a view that has ended. */
  repack(transactions: readonly Transaction[]): void
  requestBlock(): void
  onFinal(block: FinalBlock, staged: StagedBlock): void
  tick(): void
  /** Refuses everything that is pending with `refusal`, and later transactions with `later`. */
  halt(refusal: OwnRefusal, later: OwnRefusal): void
  stop(): void
}

export function createIntake(dependencies: Dependencies, options: ReplicaOptions): Intake {
  const { context, host, ledger, ordering, report } = dependencies
  const lane = new Lane(dependencies, options.lane, options.start)
  const dailyBudget = new DailyBudget(dependencies, options.today)
  const reads = new FreshReads(dependencies, options.instance)
  const submissions = new Submissions({ ...dependencies, dailyBudget, lane })
  const modules = { ...dependencies, submissions }
  const calls = new OrderedCalls(modules)
  const announcer = new KeyAnnouncer(modules)
  const oldKeys = new OldKeys(modules)
  const readiness = new Readiness(modules)
  let takeover: BlockHeader | undefined
  return {
    submissions,
    calls,
    reads,
    lane,
    dailyBudget,
    announcer,
    readiness,
    laneTakeover: () => takeover,
    repack(transactions) {
      if (ordering.cores.signer === undefined) return
      // If ledger damage hides an executed transaction here, repacking it is harmless: execution skips duplicates.
      for (const transaction of transactions)
        if (unlessDamaged(() => ledger.locate(transaction.id)) === undefined) lane.add(transaction)
    },
    requestBlock() {
      if (lane.isIdle) lane.add(expiredCall(context))
    },
    onFinal(block, { heads, own, skipped, value }) {
      const head = heads.find((one) => one.lane === context.self)
      if (takeover === undefined && lane.isOwnHead(head, value.batches)) takeover = block.sealed.header
      if (head !== undefined) lane.taken(head)
      dailyBudget.onFinal(block.sealed.header, own)
      submissions.skipped(skipped)
      submissions.onFinal(block)
      calls.resume()
      reads.check()
    },
    tick() {
      submissions.sweep()
      calls.sweep()
      announcer.check()
      readiness.check()
      if (host.health.isRunning) oldKeys.check().catch((error: unknown) => report({ kind: 'failed', error }))
    },
    halt(refusal, later) {
      submissions.stop(refusal, later)
      calls.sweep()
      reads.stop(refusal)
    },
    stop() {
      submissions.stop()
      calls.sweep()
      reads.stop(stopping())
      lane.stop()
    },
  }
}
