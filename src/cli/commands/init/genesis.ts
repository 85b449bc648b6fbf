import { assemble, checkGenesis, readFounder } from '../../../apps/operations/index.ts'
import { defined } from '../../../base/defined.ts'
import { parseTime } from '../../../base/time-text.ts'
import { foundingVersions } from '../../../contracts/index.ts'
import { loadContracts } from '../../../node/config/index.ts'
import { refuseExisting, writePublicFile } from '../../../platform/new-file.ts'
import { DEFAULT_PARAMETERS } from '../../../protocol/codec/genesis.ts'
import type { Genesis } from '../../../protocol/types/index.ts'
import { collect, command, MODULE, type OptionsOf } from '../../command.ts'
import { checkName } from '../../options/names.ts'
import { printResult, say, usage, wholeNumber } from '../../output.ts'
import { genesisSummary, genesisText } from '../../text/genesis-text.ts'

const declared = command('genesis')
  .description("found a network, step 2: create the genesis file from the founders' public files")
  .argument('<files...>', "every founder's public.json, in any order")
  .requiredOption('--network <name>', 'network name')
  .option('--created <time>', 'founding time with time zone, e.g. 2026-07-01T12:00:00Z (default: now)')
  .option('--window <n>', 'maximum number of open consensus instances')
  .option('--dedup-window-ms <ms>', 'longest transaction lifetime, in ms')
  .option('--clock-drift-ms-max <ms>', "maximum difference between a proposal's time and a replica's clock, in ms")
  .option('--endorsements <n>', 'endorsements that an instrument key needs')
  .option('--proposal-transactions-max <n>', 'maximum number of transactions in a proposal')
  .option('--proposal-bytes-max <n>', "maximum total size of a proposal's batches, in bytes")
  .option('--proposal-cost-max <n>', "maximum total cost of a block's transactions, in cost units")
  .option(...MODULE, collect)
  .requiredOption('--out <file>', 'genesis file to write')

type Options = OptionsOf<typeof declared>

/**
 * Creates the genesis document from the founders' public files. The output does not depend on the order of the files.
 */
export const genesis = declared.action(async (paths, options) => {
  checkName('--network', options.network)
  refuseExisting(options.out)
  const createdMs = options.created === undefined ? Date.now() : parseTime(options.created)
  if (createdMs === undefined)
    throw usage(`--created ${options.created} is not a time`, 'Use a time such as 2026-07-01T12:00:00Z.')
  const contracts = await loadContracts(options.module)
  const founders = paths.map(readFounder)
  const settings = { network: options.network, createdMs, parameters: parametersOf(options) }
  const genesis = { ...assemble(founders, settings), contracts: foundingVersions(contracts) }
  const text = `${JSON.stringify(genesis, undefined, 2)}\n`
  checkGenesis(text, contracts, say)
  writePublicFile(options.out, text)
  const summary = genesisSummary(genesis)
  printResult(options.json, { file: options.out, ...summary }, `wrote ${options.out}\n${genesisText(summary)}`)
  warnOfFewFounders(genesis)
  say('compare the network id with the other founders over a separate channel, for example by phone')
  say(`other founders on the same release can reproduce this file with: --created ${summary.created}`)
})

/** The smallest number of voting organizations that can tolerate a faulty one. */
const FOUNDERS_MIN = 4

/**
 * Warns if too few founders run a replica. Every proof starts from the genesis, so the founders' keys must be trusted
 * however large the network grows.
 */
function warnOfFewFounders({ replicas }: Genesis): void {
  // The number of replicas equals the number of founders that run one, because a genesis has at most one replica per
  // organization.
  const size = replicas.length
  if (size >= FOUNDERS_MIN) return
  const [who, keys] =
    size === 1 ? ['one founder runs', 'its keys alone'] : [`${size} founders run`, 'a quorum of their keys']
  say(`warning: only ${who} a replica, and ${keys} can forge receipts even after the network has grown`)
  say(
    `use this network only as a trial; tolerating a faulty organization takes ${FOUNDERS_MIN} founders with a replica each`,
  )
}

function parametersOf(options: Options): Genesis['parameters'] {
  const given = defined({
    window: wholeNumber('--window', options.window),
    dedupWindowMs: wholeNumber('--dedup-window-ms', options.dedupWindowMs),
    clockDriftMsMax: wholeNumber('--clock-drift-ms-max', options.clockDriftMsMax),
    endorsements: wholeNumber('--endorsements', options.endorsements),
    proposalTransactionsMax: wholeNumber('--proposal-transactions-max', options.proposalTransactionsMax),
    proposalBytesMax: wholeNumber('--proposal-bytes-max', options.proposalBytesMax),
    proposalCostMax: wholeNumber('--proposal-cost-max', options.proposalCostMax),
  })
  return { ...DEFAULT_PARAMETERS, ...given }
}
