import { isFormat2 } from '../../codec/format-2.js'
import type { Runtime } from '../../contracts/index.js'
import { nativeSuite } from '../../crypto/native.js'
import { type LedgerReport, linkedCopy, type VerifyProgress, verifyLedger } from '../../ledger/index.js'
import { verifyWorkersDefault } from '../../node/config-defaults.js'
import { configuredRuntime, missingContractsError } from '../../node/configured-ledger.js'
import { loadContracts } from '../../node/contract-modules.js'
import { genesisBlock } from '../../node/genesis-block.js'
import { refuseUnreadable } from '../../node/run-note.js'
import { systemClock } from '../../node/system-clock.js'
import { WorkerPool } from '../../node/worker-pool.js'
import { FirstStage } from '../../replica/index.js'
import { LedgerAudit } from '../../verify/ledger-audit.js'
import { checking, collect, group, MODULE } from '../command.js'
import { type DataFolder, type DataOptions, dataFolderOf } from '../data-folder.js'
import { type DataProblem, lostBlocks, readWitness, witnessText } from '../ledger-log.js'
import { failUnless, printResult, say } from '../output.js'
import { card, escaped, indent } from '../table.js'
import { ledgerPrune } from './ledger-prune.js'

const PROGRESS_MS = 1_000
const PROBLEMS_SHOWN = 20

/** Verifies the whole ledger of a stopped replica. */
export const ledgerVerify = checking('verify')
  .description('verify a whole ledger: chain, certificates, transactions, receipts and state')
  .option('--config <file>', 'config file of the replica')
  .option('--data <dir>', 'data folder of the replica, together with --genesis')
  .option('--replay', 'also execute all transactions again, and compare the receipts')
  .option(...MODULE, collect)
  .action((options) => printLedger(options))

/** Returns further fields of the JSON result. */
type More = (holds: boolean) => object

/** Verifies a ledger, and prints the report. */
export async function printLedger(options: DataOptions & VerifyFlags, more: More = () => ({})): Promise<void> {
  const folder = await dataFolderOf(options)
  const { data, ledger: path, genesis, modules = [] } = folder
  await refuseUnreadable(data)
  if (isFormat2(genesis)) return await verifyFormat2(folder, options, more)
  const paths = [...modules, ...(options.module ?? [])]
  const runtime = await configuredRuntime({ genesisDocument: genesis, contracts: paths })
  const { sealed } = genesisBlock(genesis, runtime)
  const audit = new LedgerAudit(genesis, sealed.hash, runtime, options.replay === true)
  say(`checking ${path}`)
  // Read first: a replica that stops meanwhile has a newer ledger than log here, never an older one.
  const witness = await readWitness(data, genesis.parameters.window)
  const stages = options.replay === true ? await startStages(runtime, paths) : undefined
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
      onProgress: progress(),
    },
  )
    .finally(copy.remove)
    .finally(() => stages?.workers.close())
  const lost = lostBlocks(verified.blocks, witness)
  const report = { ...verified, problems: [witness.problem ?? [], lost ?? [], verified.problems].flat() }
  const holds = report.problems.length === 0
  if (holds && audit.lacksContracts) throw await missingContractsError({ data, genesisDocument: genesis }, runtime)
  // Execution needs the state before the first block, which a pruned ledger lacks.
  const replayed = options.replay === true && report.oldest === 1
  if (options.replay === true && !replayed) say('blocks were pruned, so no transaction is executed again')
  const result = {
    holds,
    ...more(holds),
    network: genesis.network,
    ...report,
    certified: audit.certified,
    replayed,
    ...(witness.reached === undefined ? {} : { reached: witness.reached, accepted: witness.accepted }),
  }
  printResult(options.json, result, reportText(result, [['log', witnessText(witness)]]))
  failUnless(holds)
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

/** This release lacks the contracts of the format-2 release, so it verifies everything except their execution. */
async function verifyFormat2(
  { ledger, genesis }: DataFolder,
  { json, replay }: VerifyFlags,
  more: More,
): Promise<void> {
  say(`checking ${ledger}`)
  const report = await (await import('../../format-2/index.js')).verifyLedger(ledger, genesis, progress())
  if (replay === true)
    say('no transaction is executed again, because this release lacks the contracts of release 138621a')
  const { blocks, finalized, problems } = report
  const result = {
    holds: problems.length === 0,
    ...more(problems.length === 0),
    network: genesis.network,
    release: '138621a',
    ...report,
    replayed: false,
  }
  const open = `up to block ${finalized}; no quorum signed the later results, or the state`
  const rows = [
    ['release', '138621a; transactions are not executed again'],
    ...(finalized === blocks ? [] : [['final', open] as const]),
  ] as const
  printResult(json, result, reportText(result, rows))
  failUnless(result.holds)
}

interface VerifyFlags {
  readonly json?: true | undefined
  readonly replay?: true | undefined
  readonly module?: readonly string[]
}

/** Reports the progress once per second. */
function progress(): (progress: VerifyProgress) => void {
  let next = Date.now() + PROGRESS_MS
  return ({ phase, done, total }) => {
    if (Date.now() < next) return
    next = Date.now() + PROGRESS_MS
    say(total === undefined ? `  ${phase}: ${done}` : `  ${phase}: ${done} of ${total}`)
  }
}

interface Report extends Omit<LedgerReport, 'problems'> {
  readonly problems: readonly DataProblem[]
  readonly certified: number
  readonly replayed: boolean
}

function reportText(report: Report, rows: readonly (readonly [string, string])[]): string {
  const { blocks, certified, oldest, replayed, transactions, stateKeys, problems } = report
  const text = card(problems.length === 0 ? 'the ledger is valid' : 'the ledger is invalid', [
    ['blocks', `${blocks}, ${certified} with their own certificate`],
    ...(oldest === 1 ? [] : [['kept', `from block ${oldest} on; older blocks were pruned`] as const]),
    ...rows,
    ['transactions', `${transactions}${replayed ? ', executed again' : ''}`],
    ['state', `${stateKeys} keys`],
    ['problems', problems.length === 0 ? 'none' : String(problems.length)],
  ])
  if (problems.length === 0) return text
  const lines = problems.slice(0, PROBLEMS_SHOWN).map(({ code, height, detail }) => {
    return `${code}${height === undefined ? '' : ` at height ${height}`}: ${escaped(detail)}`
  })
  const more =
    problems.length > PROBLEMS_SHOWN ? [`and ${problems.length - PROBLEMS_SHOWN} more; --json lists all`] : []
  return `${text}\n${indent([...lines, ...more].join('\n'), '    ')}`
}

export const ledger = group('ledger').addCommand(ledgerVerify).addCommand(ledgerPrune)
