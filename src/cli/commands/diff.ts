import type { ProvenBlockDocument } from '../../codec/proven-block.js'
import { HEADER_FIELDS } from '../../replica/index.js'
import type { BlockHeader, Height } from '../../types/index.js'
import { command } from '../command.js'
import { endpointsOf } from '../network.js'
import { failUnless, printResult, usage } from '../output.js'
import { type Ask, askingAs } from '../read-access.js'
import { optionalReader } from '../submitter.js'
import { card } from '../table.js'

/** Answer to GET /v1/blocks/{height}. */
interface Block extends BlockHeader {
  readonly hash: string
}

interface Status {
  readonly network: string
  readonly oldest: Height
  readonly finalized: Height
}

type Pair<T> = readonly [T, T]

interface Replicas {
  readonly urls: Pair<string>
  readonly ask: Ask
}

type Field = (typeof HEADER_FIELDS)[number]

/** Finds the first height at which the blocks of two replicas differ. */
export const diff = command('diff')
  .argument('<url>', 'address of a replica')
  .argument('<other>', 'address of another replica')
  .option('--key <file>', 'key file of the member who reads, if a replica lets only members read')
  .option('--genesis <file>', 'genesis file of the network (or ETALON_GENESIS), needed with a key')
  .addHelpText(
    'after',
    `
The answers of the replicas are compared without proof. The command names the header fields that differ, and the first
transaction with another receipt. It does not name state keys, because the API does not list the changes of a block.`,
  )
  .action(async (url, other, options) => {
    const urls = pairOf(url, other)
    const replicas = { urls, ask: askingAs({ ...options, url: urls }, optionalReader(options)) }
    const statuses = await both<Status>(replicas, '/v1/status')
    if (statuses[0].network !== statuses[1].network) {
      throw usage('the replicas belong to different networks', 'Pass two replicas of one network.')
    }
    const oldest = Math.max(...statuses.map((status) => status.oldest))
    const finalized = statuses.map((status) => status.finalized)
    const newest = Math.min(...finalized)
    const height = await firstHeight(oldest, newest, async (candidate) => {
      const [a, b] = await blocksAt(replicas, candidate)
      return a.hash !== b.hash
    })
    if (height === undefined) {
      const rows = urls.map((address, i) => [address, `final up to ${finalized[i]}`] as const)
      printResult(options.json, { equal: true, upTo: newest, finalized }, card(`equal up to height ${newest}`, rows))
      return
    }
    const difference = await differenceAt(replicas, height)
    // The blocks below were pruned and may differ too.
    const isOldest = height === oldest && oldest > 1
    const { blocks: _, ...result } = difference
    printResult(options.json, { equal: false, height, isOldest, ...result }, differenceText(difference, isOldest))
    failUnless(false)
  })

interface Difference {
  readonly blocks: Pair<Block>
  readonly hashes: Pair<string>
  readonly fields: readonly Field[]
  /** The first transaction that both replicas executed at the same position, but with different receipts. */
  readonly transaction?: string
}

async function differenceAt(replicas: Replicas, height: Height): Promise<Difference> {
  const blocks = await blocksAt(replicas, height)
  const [a, b] = await both<Pick<ProvenBlockDocument, 'transactions'>>(replicas, `/v1/blocks/${height}/receipts`)
  const transaction = a.transactions.find((mine, i) => {
    const theirs = b.transactions[i]
    return mine.id === theirs?.id && JSON.stringify(mine) !== JSON.stringify(theirs)
  })?.id
  return {
    blocks,
    hashes: [blocks[0].hash, blocks[1].hash],
    fields: HEADER_FIELDS.filter((name) => blocks[0][name] !== blocks[1][name]),
    ...(transaction === undefined ? {} : { transaction }),
  }
}

function differenceText({ blocks, fields, transaction }: Difference, isOldest: boolean): string {
  const [a, b] = blocks
  return card(`the blocks differ from height ${a.height} on${isOldest ? ' or earlier; older ones were pruned' : ''}`, [
    ['meaning', meaningOf(fields)],
    ...(transaction === undefined ? [] : [['transaction', `${transaction} has different receipts`] as const]),
    ...(['hash', ...fields] as const).map((name) => [name, `${a[name]}  ${b[name]}`] as const),
  ])
}

/** @throws EtalonError `cli/usage` */
function pairOf(...given: Pair<string>): Pair<string> {
  const [first, second, ...more] = endpointsOf({ url: given }).map(({ url }) => url)
  if (first !== undefined && second !== undefined && more.length === 0) return [first, second]
  throw usage('expected two addresses', 'Write each like http://127.0.0.1:8001.')
}

async function both<T>({ urls, ask }: Replicas, path: string): Promise<Pair<T>> {
  return (await Promise.all([ask(urls[0], path), ask(urls[1], path)])) as [T, T]
}

const blocksAt = (replicas: Replicas, height: Height): Promise<Pair<Block>> => both(replicas, `/v1/blocks/${height}`)

/** Binary search: every header contains the hash of the previous one, so all blocks above a difference differ. */
async function firstHeight(
  from: Height,
  to: Height,
  differs: (height: Height) => Promise<boolean>,
): Promise<Height | undefined> {
  let [low, high] = [from, to]
  if (low > high || !(await differs(high))) return undefined
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (await differs(middle)) high = middle
    else low = middle + 1
  }
  return low
}

function meaningOf([first]: readonly Field[]): string {
  if (first === 'previous') return 'the blocks below differ too'
  if (first === 'value' || first === 'timeMs') return 'the replicas ordered different transactions'
  if (first === 'contracts') return 'the replicas run different versions of the contracts'
  return 'the replicas executed the same transactions with different results'
}
