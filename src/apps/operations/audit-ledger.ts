import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Contract, Runtime } from '../../contracts/index.ts'
import { SandboxFailed } from '../../contracts/sandbox/faults.ts'
import { type LedgerReport, linkedCopy, type VerifyProgress, verifyLedger } from '../../ledger/index.ts'
import { loadContracts, verifyWorkersDefault } from '../../node/config/index.ts'
import { systemClock } from '../../node/machine/index.ts'
import {
  configuredRuntime,
  genesisBlock,
  hasContractsOf,
  lacksCustomContracts,
  missingContractsText,
  partialRuntime,
  withLedgerCopy,
} from '../../node/storage/index.ts'
import { WorkerPool } from '../../node/workers/index.ts'
import { FirstStage } from '../../replica/index.ts'
import { LedgerAudit } from '../evidence/index.ts'
import { atMostEvery, type Say } from '../reporting/index.ts'
import { backupDamage, missingManifest } from './backup/manifest-check.ts'
import { type DataProblem, type LogWitness, lostBlocks, readWitness } from './ledger-log.ts'
import type { DataFolder } from './stopped-ledger.ts'

const PROGRESS_MS = 1_000
export interface Report extends Omit<LedgerReport, 'problems'> {
  readonly problems: readonly DataProblem[]
  readonly certified: number
  readonly replayed: boolean
  /** Number of results from measuring programs, which a replay cannot recompute. Present only after a replay. */
  readonly attestedResults?: number
  /**
   * Set if a custom contract's module is missing. Without its methods' costs, nothing shows whether a block was right to
   * skip a transaction.
   */
  readonly withoutModules?: true
}

/** Verifies a stopped replica's whole ledger. @param replay whether to also re-execute its transactions */
export async function auditLedger(
  { data, ledger: path, genesis, modules = [], isConfigured = false }: DataFolder,
  replay: boolean,
  say: Say,
): Promise<Report & { readonly witness: LogWitness }> {
  const runtime = replay
    ? await configuredRuntime({ genesisDocument: genesis, contracts: modules })
    : partialRuntime(genesis, await availableContracts(modules, say))
  const { sealed } = genesisBlock(genesis, runtime)
  const audit = new LedgerAudit(genesis, sealed.hash, runtime, replay)
  say(`checking ${path}`)
  // Read the write-ahead log first, so that if a replica stops in the meantime, the ledger is never older than the log.
  const witness = await readWitness(data, genesis.parameters.window)
  const stages = replay ? await startStages(runtime, modules) : undefined
  const copy = linkedCopy(path)
  const verified = await verifyLedger(
    { path: copy.path, copyOf: path, checksAll: true },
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
    .catch(explainSandboxFailure)
    .finally(copy.remove)
    .finally(() => stages?.workers.close())
  const lost = lostBlocks(verified.blocks, witness)
  const problems: DataProblem[] = [witness.problem ?? [], lost ?? [], verified.problems].flat()
  const isUnexplained = problems.length === 0 && audit.lacksContracts
  const mismatch = isUnexplained ? await contractsMismatch({ data, genesis }, runtime, audit, replay) : undefined
  if (typeof mismatch === 'object') problems.push(mismatch)
  const backup = backupDamage(data) ?? (isConfigured ? undefined : missingManifest(data))
  if (backup !== undefined) {
    const lacks = (backup.height ?? 0) > verified.blocks ? `; the backup should reach block ${backup.height}` : ''
    problems.unshift({ code: backup.error.code, detail: backup.error.message + lacks })
  }
  const report = { ...verified, problems, ...(mismatch === 'module' && { withoutModules: true as const }) }
  // A replay needs the state before the oldest stored block, which a pruned ledger lacks.
  const isPruned = report.oldest !== 1
  if (replay && isPruned) say('skipping the replay, because blocks were pruned')
  const replayed = replay && !isPruned && !audit.lacksContracts && report.damaged === undefined
  const { certified, attestedResults } = audit
  return { ...report, certified, replayed, ...(replayed && { attestedResults }), witness }
}

/** Loads the modules, or returns `undefined` if one cannot be loaded. */
function availableContracts(modules: readonly string[], say: Say): Promise<readonly Contract[] | undefined> {
  return loadContracts(modules).catch((error: unknown) => {
    if (!(error instanceof EtalonError)) throw error
    say(`warning: ${error.message}`)
    return undefined
  })
}

/** Rethrows an error. @throws EtalonError `system/self-test` if a replay needs the sandbox and it cannot run here */
function explainSandboxFailure(error: unknown): never {
  if (!(error instanceof SandboxFailed)) throw error
  const remedy =
    'Remove any limit on the address space, such as `ulimit -v`, or reinstall etalon. Only --replay needs the sandbox.'
  throw new EtalonError('system/self-test', `the replay calls deployed code, but ${error.message}`, {
    remedy,
    cause: error,
  })
}

/**
 * Explains a header whose contracts hash does not match. A missing module and a wrong header look the same, but
 * installed contracts are never removed. So if the runtime matches both the first and the newest header, no module is
 * missing, and the header in between is wrong.
 * @returns `module` if a custom contract is missing, and the audit can do without it
 * @throws EtalonError `runtime/contract-missing` if any other contract may be missing
 */
function contractsMismatch(
  { data, genesis }: Pick<DataFolder, 'data' | 'genesis'>,
  runtime: Runtime,
  { otherContractsAt: height }: LedgerAudit,
  replay: boolean,
): Promise<DataProblem | 'module'> {
  return withLedgerCopy({ data, genesisDocument: genesis }, runtime, async (ledger) => {
    if (height === undefined || !hasContractsOf(ledger, runtime)) {
      if (!replay && (await lacksCustomContracts(genesis, ledger, runtime))) return 'module'
      throw new EtalonError('runtime/contract-missing', await missingContractsText(data, ledger, runtime))
    }
    const detail = 'the header names contracts that were not in force; later blocks may have skipped transactions'
    return { code: 'ledger/wrong-body', height, detail }
  })
}

/** Starts as many workers as a replica would by default. Returns `undefined` if that number is 0. */
async function startStages(
  runtime: Runtime,
  modules: readonly string[],
): Promise<{ readonly workers: WorkerPool; readonly first: FirstStage } | undefined> {
  const count = verifyWorkersDefault()
  if (count === 0) return undefined
  const workers = new WorkerPool(count, { modules, contracts: await loadContracts(modules) })
  const inMemory = { prefetch: async () => undefined, pause: () => undefined, counters: { add: () => undefined } }
  return { workers, first: new FirstStage({ ...inMemory, clock: systemClock, runtime, workers }) }
}

/** Returns a callback that prints the progress at most once per second. */
export function progress(say: Say): (progress: VerifyProgress) => void {
  const report = atMostEvery(PROGRESS_MS, say)
  return ({ phase, done, total }) => report(`  ${phase}: ${done}${total === undefined ? '' : ` of ${total}`}`)
}
