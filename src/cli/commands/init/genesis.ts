import { EtalonError } from '../../../base/errors.js'
import { parseTime } from '../../../base/time-text.js'
import { DEFAULT_PARAMETERS, parseGenesis } from '../../../codec/genesis.js'
import { type Contract, createRuntime, foundingVersions } from '../../../contracts/index.js'
import { nobleSuite } from '../../../crypto/index.js'
import { loadContracts } from '../../../node/contract-modules.js'
import type { Genesis } from '../../../types/index.js'
import { collect, command, MODULE, type OptionsOf } from '../../command.js'
import { refuseExisting, writeNewFile } from '../../files.js'
import { type Founder, readFounder } from '../../founder.js'
import { genesisSummary, genesisText } from '../../genesis-text.js'
import { printResult, readInteger, say, usage } from '../../output.js'
import { checkName } from '../../public-part.js'

const declared = command('genesis')
  .description("found a network, step 2: create the genesis file from the founders' public files")
  .argument('<files...>', 'files public.json of all founders, in any order')
  .requiredOption('--network <name>', 'name of the network')
  .option('--created <time>', 'founding time with time zone, e.g. 2026-07-01T12:00:00Z (default: now)')
  .option('--window <n>', 'maximum number of open consensus instances')
  .option('--dedup-window-ms <ms>', 'maximum validity of a transaction, in ms')
  .option('--clock-drift-ms-max <ms>', "maximum difference between a proposal's time and a replica's clock, in ms")
  .option('--endorsements <n>', 'endorsements needed by the key of an instrument')
  .option('--proposal-transactions-max <n>', 'maximum number of transactions in a proposal')
  .option('--proposal-bytes-max <n>', 'maximum size of the batches of a proposal, in bytes')
  .option('--proposal-cost-max <n>', 'maximum cost of the transactions of a block, in cost units')
  .option(...MODULE, collect)
  .requiredOption('--out <file>', 'genesis file to write')

type Options = OptionsOf<typeof declared>

/**
 * Creates the genesis document from the public files of the founders. Its bytes do not depend on the order of the
 * files.
 */
export const genesis = declared.action(async (paths, options) => {
  checkName('--network', options.network)
  refuseExisting(options.out)
  const createdMs = options.created === undefined ? Date.now() : readTime(options.created)
  const contracts = await loadContracts(options.module)
  const genesis = { ...assemble(paths.map(readFounder), options, createdMs), contracts: foundingVersions(contracts) }
  const text = `${JSON.stringify(genesis, undefined, 2)}\n`
  checkGenesis(text, contracts)
  writeNewFile(options.out, text)
  const summary = genesisSummary(genesis)
  printResult(options.json, { file: options.out, ...summary }, `wrote ${options.out}\n${genesisText(summary)}`)
  say('compare the network id with the other founders over another channel, such as the telephone')
  say(`with the same release, other founders get the same file with: --created ${summary.created}`)
})

function assemble(founders: readonly Founder[], options: Options, createdMs: number): Genesis {
  const organizations = founders
    .map(({ organization: { id, name, roles, members } }) => ({
      id,
      name,
      roles,
      members: members.map(({ name, keyType, publicKey, kind }) => ({ name, keyType, publicKey, kind })),
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1))
  const replicas = founders
    .flatMap(({ organization, replica }) => {
      if (replica === undefined) return []
      const { id, consensusKey, peerId, addresses } = replica
      return [{ id, organization: organization.id, consensusKey, peerId, addresses }]
    })
    .sort((a, b) => a.id - b.id)
  const parameters = parametersOf(options)
  return { format: 'etalon-genesis-1', network: options.network, createdMs, organizations, replicas, parameters }
}

function parametersOf(options: Options): Genesis['parameters'] {
  const read = (option: string, text: string | undefined, otherwise: number) =>
    text === undefined ? otherwise : readInteger(option, text, 0, Number.MAX_SAFE_INTEGER)
  const otherwise = DEFAULT_PARAMETERS
  const { proposalTransactionsMax, proposalBytesMax, proposalCostMax } = options
  return {
    window: read('--window', options.window, otherwise.window),
    dedupWindowMs: read('--dedup-window-ms', options.dedupWindowMs, otherwise.dedupWindowMs),
    clockDriftMsMax: read('--clock-drift-ms-max', options.clockDriftMsMax, otherwise.clockDriftMsMax),
    endorsements: read('--endorsements', options.endorsements, otherwise.endorsements),
    proposalTransactionsMax: read(
      '--proposal-transactions-max',
      proposalTransactionsMax,
      otherwise.proposalTransactionsMax,
    ),
    proposalBytesMax: read('--proposal-bytes-max', proposalBytesMax, otherwise.proposalBytesMax),
    proposalCostMax: read('--proposal-cost-max', proposalCostMax, otherwise.proposalCostMax),
  }
}

/** Runs the checks of a replica's first start. @throws EtalonError `init/founders-disagree` */
function checkGenesis(text: string, contracts: readonly Contract[]): void {
  try {
    const genesis = parseGenesis(text)
    createRuntime({ contracts, suite: nobleSuite, genesis }).genesisState()
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    const remedy =
      'Pass each file once. Each organization and replica needs its own id and keys, and the network needs a replica.'
    throw new EtalonError('init/founders-disagree', error.message, { remedy, cause: error })
  }
}

/**
 * Reads a time with its time zone, because founders in different places must get the same result. @throws EtalonError
 * `cli/usage`
 */
function readTime(text: string): number {
  const timeMs = parseTime(text)
  if (timeMs === undefined) throw usage(`--created ${text} is not a time`, 'Write it like 2026-07-01T12:00:00Z.')
  return timeMs
}
