import { type Difference, differenceAt, type Field, findFork, type Pair } from '../../apps/operations/index.ts'
import { command } from '../command.ts'
import { askingAs } from '../connect/read-access.ts'
import { urlsOf } from '../network.ts'
import { failUnless, printResult, usage } from '../output.ts'
import { optionalReader } from '../submit/submitter.ts'
import { card } from '../table.ts'

/** Finds the first height at which the blocks of two replicas differ. */
export const diff = command('diff')
  .argument('<url>', 'replica URL')
  .argument('<other>', 'URL of another replica')
  .option('--key <file>', 'member key file, for replicas that restrict reads')
  .option('--genesis <file>', 'genesis file (or ETALON_GENESIS); required with a key')
  .addHelpText(
    'after',
    `
The answers of the replicas are compared without proof. The command names the header fields that differ, and the first
transaction with another receipt. It does not name state keys, because the API does not list the changes of a block.`,
  )
  .action(async (url, other, options) => {
    const urls = pairOf(url, other)
    const replicas = { urls, ask: askingAs({ ...options, url: urls }, optionalReader(options)) }
    const { height, oldest, newest, finalized } = await findFork(replicas)
    if (height === undefined) {
      const rows = urls.map((address, i) => [address, `final up to ${finalized[i]}`] as const)
      printResult(options.json, { equal: true, upTo: newest, finalized }, card(`equal up to height ${newest}`, rows))
      return
    }
    const difference = await differenceAt(replicas, height)
    // If the oldest available block already differs, the pruned blocks before it may differ too.
    const isOldest = height === oldest && oldest > 1
    const { blocks: _, ...result } = difference
    printResult(options.json, { equal: false, height, isOldest, ...result }, differenceText(difference, isOldest))
    failUnless(false)
  })

function differenceText({ blocks, fields, transaction }: Difference, isOldest: boolean): string {
  const [a, b] = blocks
  return card(`the ledgers diverge at height ${a.height}${isOldest ? ' or earlier; older blocks were pruned' : ''}`, [
    ['meaning', meaningOf(fields)],
    ...(transaction === undefined ? [] : [['transaction', `${transaction} has different receipts`] as const]),
    ...(['hash', ...fields] as const).map((name) => [name, `${a[name]}  ${b[name]}`] as const),
  ])
}

/** @throws EtalonError `cli/usage` */
function pairOf(...given: Pair<string>): Pair<string> {
  const [first, second, ...more] = urlsOf({ url: given })
  if (first !== undefined && second !== undefined && more.length === 0) return [first, second]
  throw usage('expected two addresses', 'Use URLs such as http://127.0.0.1:8001.')
}

function meaningOf([first]: readonly Field[]): string {
  if (first === 'previous') return 'earlier blocks differ too'
  if (first === 'value' || first === 'timeMs') return 'the replicas ordered different transactions'
  if (first === 'contracts') return 'the replicas run different versions of the contracts'
  return 'the replicas executed the same transactions with different results'
}
