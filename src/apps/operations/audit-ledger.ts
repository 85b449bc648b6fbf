import { nativeSuite } from '../../base/crypto/native.js'
import type { Runtime } from '../../contracts/index.js'
import { type LedgerReport, linkedCopy, type VerifyProgress, verifyLedger } from '../../ledger/index.js'
import { verifyWorkersDefault } from '../../node/config/config-defaults.js'
import { loadContracts } from '../../node/config/contract-modules.js'
import { systemClock } from '../../node/machine/system-clock.js'
import { configuredRuntime, missingContractsError } from '../../node/storage/configured-ledger.js'
import { genesisBlock } from '../../node/storage/genesis-block.js'
import { WorkerPool } from '../../node/workers/worker-pool.js'
import { FirstStage } from '../../replica/index.js'
import { atMostEvery, type Say } from '../progress.js'
import { LedgerAudit } from '../verify/ledger-audit.js'
import { type DataProblem, type LogWitness, lostBlocks, readWitness } from './ledger-log.js'
import type { DataFolder } from './stopped-ledger.js'

const PROGRESS_MS = 1_000
export interface Report extends Omit<LedgerReport, 'problems'> {
  readonly problems: readonly DataProblem[]
  readonly certified: number
  readonly replayed: boolean
}

/** Verifies the whole ledger of a stopped replica. @param replay also executes its transactions again */
export async function auditLedger(
  { data, ledger: path, genesis, modules = [] }: DataFolder,
  replay: boolean,
  say: Say,
): Promise<Report & { readonly witness: LogWitness }> {
  const runtime = await configuredRuntime({ genesisDocument: genesis, contracts: modules })
  const { sealed } = genesisBlock(genesis, runtime)
  const audit = new LedgerAudit(genesis, sealed.hash, runtime, replay)
  say(`checking ${path}`)
  // Read first: a replica that stops meanwhile has a newer ledger than log here, never an older one.
  const witness = await readWitness(data, genesis.parameters.window)
  const stages = replay ? await startStages(runtime, modules) : undefined
  const copy = linkedCopy(path)
  const verified = await verifyLedger(
    { path: copy.path, copyOf: path },
    {
      suite: nativeSuite,
      refuseOtherFormat: true,
      onState: (state) => audit.useState(state),
      checkRecoveries: (links) => audit.recoveriesProblem(links),
      checkCertificate: (certificate) => audit.certificateProblem(certificate),
      checkBody: (record, receipts) =>
        stages === undefined
          ? audit.bodyProblem(record, receipts)
          : audit.bodyProblemInStages(record, receipts, stages.first),
      onProgress: progress(say),
    },
  )
    .finally(copy.remove)
    .finally(() => stages?.workers.close())
  const lost = lostBlocks(verified.blocks, witness)
  const report = { ...verified, problems: [witness.problem ?? [], lost ?? [], verified.problems].flat() }
  const holds = report.problems.length === 0
  if (holds && audit.lacksContracts) throw await missingContractsError({ data, genesisDocument: genesis }, runtime)
  // Execution needs the state before the first block, which a pruned ledger lacks.
  const replayed = replay && report.oldest === 1
  if (replay && !replayed) say('blocks were pruned, so no transaction is executed again')
  return { ...report, certified: audit.certified, replayed, witness }
}

/** Starts a worker on each free core. Returns nothing without one. */
async function startStages(
  runtime: Runtime,
  modules: readonly string[],
): Promise<{ readonly workers: WorkerPool; readonly first: FirstStage } | undefined> {
  const count = verifyWorkersDefault()
  if (count === 0) return undefined
  const workers = new WorkerPool(count, { modules, contracts: await loadContracts(modules) })
  const inMemory = { prefetch: async () => undefined, counters: { add: () => undefined } }
  return { workers, first: new FirstStage({ ...inMemory, clock: systemClock, runtime, workers }) }
}

/** Reports the progress once per second. */
export function progress(say: Say): (progress: VerifyProgress) => void {
  const report = atMostEvery(PROGRESS_MS, say)
  return ({ phase, done, total }) => report(`  ${phase}: ${done}${total === undefined ? '' : ` of ${total}`}`)
}
