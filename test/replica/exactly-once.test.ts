import { expect, it, onTestFinished } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../../src/contracts/index.ts'
import { systemClock } from '../../src/node/machine/system-clock.ts'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { makeValue } from '../../src/protocol/codec/block.ts'
import { decodeTransaction } from '../../src/protocol/codec/transaction.ts'
import type { Height, TimeMs, Transaction } from '../../src/protocol/types/index.ts'
import { BatchStore } from '../../src/replica/execution/batch-store.ts'
import { Executor } from '../../src/replica/execution/executor.ts'
import { Chain } from '../../src/replica/execution/staged-chain.ts'
import { contextOf } from '../../src/replica/index.ts'
import { Measures } from '../../src/replica/peering/measures.ts'
import { certificateOf, memoryDatabase, openWith, sha256 } from '../ledger/support.ts'
import { CONTEXT, digestOf, encodedTransaction } from '../protocol/codec/samples.ts'
import { testGenesis, until } from '../support/in-process.ts'

const genesis = testGenesis(4)
const context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)

it.each(['staged', 'written'])(
  'N4: rolling back future-dated blocks does not let a transaction from a %s block execute again',
  async (stage) => {
    const ledger = await openWith({ database: memoryDatabase() })
    const store = new BatchStore(context)
    const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: nativeSuite, genesis })
    const modules = {
      clock: systemClock,
      counters: new CounterMap(),
      ledger,
      store,
      measures: new Measures(systemClock),
    }
    const executor = new Executor(context, { ...modules, runtime })
    const chain = new Chain({
      context,
      ...modules,
      auditor: { isActive: () => false },
      executor,
      peering: { ingress: { finality: () => undefined }, measures: modules.measures },
      report: () => undefined,
      host: { watchdog: { watch: (_, result) => result } },
    })
    onTestFinished(() => chain.stop())
    const nowMs = ledger.tip().header.timeMs
    const transaction = {
      ...(decodeTransaction(CONTEXT, encodedTransaction('vouched')) as Transaction),
      validUntilMs: nowMs + 1_000,
    }

    /** Executes a block with a new batch that contains the same transaction. */
    const execute = async (height: Height, timeMs: TimeMs) => {
      const digest = digestOf(`batch ${height}`)
      store.add({
        digest,
        lane: 0,
        incarnation: 1,
        number: height,
        transactions: [transaction],
        bytes: new Uint8Array(1),
      })
      const value = makeValue(sha256, timeMs, [digest])
      chain.execute({ kind: 'execute', token: 0, height, value })
      await until(() => chain.executed(height)?.sealed.header.value === value.digest, `block ${height}`)
      return chain.executed(height)?.sealed ?? expect.fail()
    }

    const first = await execute(1, nowMs)
    expect(first.header.transactions).toBe(1)
    if (stage === 'written') chain.makeFinal(certificateOf(first))
    await chain.flushed()
    // A leader whose clock is ahead executes its own proposals, although no quorum votes for them.
    const { dedupWindowMs } = genesis.parameters
    await execute(2, nowMs + 2 * dedupWindowMs)
    await execute(3, nowMs + 4 * dedupWindowMs)
    expect((await execute(2, nowMs + 1)).header.transactions).toBe(0)
  },
)
