import { setTimeout } from 'node:timers/promises'
import { ERRORS } from '../../base/error-catalogue.js'
import { EtalonError } from '../../base/errors.js'
import { OutcomeUnknownError } from '../../client/outcome-unknown.js'
import { type EncodedTransaction, encodeCall, jsonOf } from '../../client/transaction.js'
import { type VerifiedReceipt, verifiedReceipt } from '../../client/verified-receipt.js'
import type { Answer, Runtime } from '../../contracts/index.js'
import { validityMs } from '../../protocol/codec/genesis.js'
import type { Ledger } from '../../protocol/ports.js'
import { REPLICA_CLIENT } from '../../protocol/types/index.js'
import type { Outcome, Replica, ReplicaContext } from '../../replica/index.js'
import { provenReceipt } from '../api/index.js'
import type { LedgerTip } from './ledger-tip.js'
import type { CallerOptions } from './types.js'

/** Calls and queries of the program that runs the replica. They need no HTTP. */

/** The client that a replica vouches for, unless the program names another one. */
const EMBEDDED_CLIENT = 'embedded'
/** As for a client. A call waits for a busy replica for this time, ms. */
const VALIDITY_MS = 45_000
/**
 * Time an embedding program's query waits for a busy replica.
 * @limit ms: `replica/busy`
 */
const QUERY_WAIT_MS_MAX = 45_000
/** First pause before such a query is tried again, ms. */
const RETRY_MS_MIN = 25
/** The pause doubles up to this, ms. */
const RETRY_MS_MAX = 1_000
/** A replica may give these answers for a transaction that its peers have already. */
const LEAVE_OUTCOME_OPEN: readonly string[] = ['replica/halted', 'replica/stopping', 'transaction/outcome-unknown']

export interface CallModules {
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly replica: Replica
  readonly runtime: Runtime
  readonly tip: LedgerTip
}

interface Call {
  readonly contract: string
  readonly method: string
  readonly args: unknown
}

/**
 * Submits a call, and resolves when it is final.
 * @throws EtalonError if the replica rejects it, OutcomeUnknownError if it may have been executed
 */
export async function submitCall(modules: CallModules, call: Call, caller: CallerOptions): Promise<VerifiedReceipt> {
  const { context, replica, runtime } = modules
  if ('key' in caller && caller.key === undefined) {
    const remedy = '`readMemberKey` returns `undefined` if its input is not a member key file. Check the file.'
    throw new EtalonError('client/no-identity', 'the option `key` is undefined', { remedy })
  }
  const { client = EMBEDDED_CLIENT, key = { organization: context.organization, client } } = caller
  const submitter = 'client' in key ? { client: key.client } : {}
  if (submitter.client === REPLICA_CLIENT)
    throw new EtalonError('api/unauthorized', `only the replica itself may use the name ${REPLICA_CLIENT}`)
  const validUntilMs = replica.timeMs + validityMs(context.genesis.parameters, VALIDITY_MS)
  const transaction = await encodeCall(context, key, { ...call, validUntilMs })
  for (;;) {
    const { outcome, wasTaken } = await submitOnce(replica, transaction, submitter)
    if (outcome.kind === 'final')
      return verifiedReceipt(context.networkId, provenReceipt(modules, outcome.block, outcome.index))
    const { code, detail, retryAfterMs = 0 } = outcome
    const error = EtalonError.reported(code, detail, remedyOf(runtime, code))
    if (wasTaken && LEAVE_OUTCOME_OPEN.includes(code)) throw new OutcomeUnknownError(transaction, detail, error, code)
    if (code !== 'replica/busy' || replica.timeMs + retryAfterMs >= validUntilMs) throw error
    await setTimeout(retryAfterMs)
  }
}

/** A replica that has stopped or halted refuses at once, so the transaction has not left it. */
function submitOnce(
  replica: Replica,
  { bytes }: EncodedTransaction,
  submitter: { readonly client?: string },
): Promise<{ readonly outcome: Outcome; readonly wasTaken: boolean }> {
  return new Promise((resolve) => {
    let wasTaken = false
    replica.submit(bytes, submitter, (outcome) => resolve({ outcome, wasTaken }))
    wasTaken = true
  })
}

const stopped = (): EtalonError => new EtalonError('replica/stopping', 'the node has stopped')

function remedyOf(runtime: Runtime, code: string): string | undefined {
  if (code === 'runtime/signature-required') return 'Pass a member key: `node.contract(definition, { key })`.'
  // A contract need not describe its refusals, and the reference of errors does not have them.
  const fallback = code in ERRORS ? undefined : 'See the documentation of the contract.'
  return runtime.explain(code)?.remedy ?? fallback
}

/**
 * Answers a query from a state that has all calls that are final here. Like a call, it waits while the replica is busy.
 * @throws EtalonError with the code of the refusal
 */
export async function runQuery(modules: CallModules, call: Call): Promise<unknown> {
  // Arguments and answer are copied as by HTTP, so that program and contract share no object.
  const sent = { ...call, args: JSON.parse(jsonOf(call.args)) as unknown }
  const endMs = performance.now() + QUERY_WAIT_MS_MAX
  for (let pauseMs = RETRY_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, RETRY_MS_MAX)) {
    const answer = await queryOnce(modules, sent)
    if (answer.ok) return JSON.parse(JSON.stringify(answer.value))
    const { code, detail, remedy = remedyOf(modules.runtime, code) } = answer
    if (code !== 'replica/busy' || performance.now() >= endMs) throw EtalonError.reported(code, detail, remedy)
    // Without jitter, queries that were refused together would return together, and leave the queue idle in between.
    await setTimeout(pauseMs * (0.5 + Math.random()))
  }
}

async function queryOnce({ ledger, runtime, tip }: CallModules, { contract, method, args }: Call): Promise<Answer> {
  await tip.final()
  if (tip.isClosed) throw stopped()
  return await runtime.query(contract, method, args, ledger, tip.height).catch((error: unknown) => {
    throw tip.isClosed ? stopped() : error
  })
}
