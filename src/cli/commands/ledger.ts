import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { nativeSuite } from '../../crypto/native.js'
import { type LedgerReport, linkedCopy, markedNetwork, type VerifyProgress, verifyLedger } from '../../ledger/index.js'
import { readConfig } from '../../node/config.js'
import { configuredRuntime, missingContractsError } from '../../node/configured-ledger.js'
import { genesisBlock } from '../../node/genesis-block.js'
import type { Genesis } from '../../types/index.js'
import { checking, collect, group, MODULE, type NetworkOptions } from '../command.js'
import { LedgerAudit } from '../ledger-audit.js'
import { type DataProblem, lostBlocks, readWitness, witnessText } from '../ledger-log.js'
import { genesisOf } from '../network.js'
import { failUnless, printResult, say, usage } from '../output.js'
import { card, indent } from '../table.js'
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
  .action(async (options) => {
    const { data, genesis, modules = [] } = placeOf(options)
    const path = join(data, 'ledger')
    const runtime = await configuredRuntime({
      genesisDocument: genesis,
      contracts: [...modules, ...(options.module ?? [])],
    })
    const { sealed } = genesisBlock(genesis, runtime)
    const audit = new LedgerAudit(genesis, sealed.hash, runtime, options.replay === true)
    await checkFolder(path, toHex(audit.networkId))
    say(`checking ${path}`)
    // Read first: a replica that stops meanwhile has a newer ledger than log here, never an older one.
    const witness = await readWitness(data, genesis.parameters.window)
    const copy = linkedCopy(path)
    const verified = await verifyLedger(
      { path: copy.path, copyOf: path },
      {
        suite: nativeSuite,
        onState: (state) => audit.useState(state),
        checkRecoveries: (links) => audit.recoveriesProblem(links),
        checkCertificate: (certificate) => audit.certificateProblem(certificate),
        checkBody: (record, receipts) => audit.bodyProblem(record, receipts),
        onProgress: progress(),
      },
    ).finally(copy.remove)
    const lost = lostBlocks(verified.blocks, witness)
    const report = { ...verified, problems: [witness.problem ?? [], lost ?? [], verified.problems].flat() }
    const holds = report.problems.length === 0
    if (holds && audit.lacksContracts) throw await missingContractsError({ data, genesisDocument: genesis }, runtime)
    // Execution needs the state before the first block, which a pruned ledger lacks.
    const replayed = options.replay === true && report.oldest === 1
    if (options.replay === true && !replayed) say('blocks were pruned, so no transaction is executed again')
    const result = {
      holds,
      network: genesis.network,
      ...report,
      certified: audit.certified,
      replayed,
      ...(witness.reached === undefined ? {} : { reached: witness.reached, accepted: witness.accepted }),
    }
    printResult(options.json, result, reportText(result, witnessText(witness)))
    failUnless(holds)
  })

/** Finds the ledger and its genesis. @throws EtalonError `cli/usage` */
function placeOf({ config, data, ...network }: Place): Found {
  if (config !== undefined && data === undefined) {
    const read = readConfig(config)
    return { data: read.data, genesis: read.genesisDocument, modules: read.contracts ?? [] }
  }
  if (config === undefined && data !== undefined) return { data, genesis: genesisOf(network) }
  throw usage('no ledger given', 'Use --config FILE, or --data DIR with --genesis FILE.')
}

interface Found {
  readonly data: string
  readonly genesis: Genesis
  /** Modules of contracts that the config names. */
  readonly modules?: readonly string[]
}

interface Place extends NetworkOptions {
  readonly config?: string
  readonly data?: string
}

/**
 * Checks that the folder contains a ledger of the network, because LevelDB would create an empty one. @throws
 * EtalonError `cli/no-ledger`, `ledger/other-network`, `ledger/corrupt`
 */
async function checkFolder(path: string, networkId: string): Promise<void> {
  if (!existsSync(join(path, 'CURRENT'))) {
    throw new EtalonError('cli/no-ledger', `there is no ledger in ${path}`)
  }
  const network = await markedNetwork(path)
  if (network === undefined || network === networkId) return
  throw new EtalonError(
    'ledger/other-network',
    `the ledger belongs to network ${network}, the genesis to ${networkId}`,
    { remedy: 'Use the genesis file of the network of this ledger.' },
  )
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

function reportText(report: Report, log: string): string {
  const { blocks, certified, oldest, replayed, transactions, stateKeys, problems } = report
  const text = card(problems.length === 0 ? 'the ledger is valid' : 'the ledger is invalid', [
    ['blocks', `${blocks}, ${certified} with their own certificate`],
    ...(oldest === 1 ? [] : [['kept', `from block ${oldest} on; older blocks were pruned`] as const]),
    ['log', log],
    ['transactions', `${transactions}${replayed ? ', executed again' : ''}`],
    ['state', `${stateKeys} keys`],
    ['problems', problems.length === 0 ? 'none' : String(problems.length)],
  ])
  if (problems.length === 0) return text
  const lines = problems.slice(0, PROBLEMS_SHOWN).map(({ code, height, detail }) => {
    return `${code}${height === undefined ? '' : ` at height ${height}`}: ${detail}`
  })
  const more =
    problems.length > PROBLEMS_SHOWN ? [`and ${problems.length - PROBLEMS_SHOWN} more; --json lists all`] : []
  return `${text}\n${indent([...lines, ...more].join('\n'), '    ')}`
}

export const ledger = group('ledger').addCommand(ledgerVerify).addCommand(ledgerPrune)
