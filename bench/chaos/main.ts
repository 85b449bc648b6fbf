import { Command, InvalidArgumentError, Option } from 'commander'
import { printJson, say, sayError } from '../../src/cli/output.ts'
import { type ChaosOptions, runChaos } from './campaign.ts'
import { runDisks } from './disks/campaign.ts'
import { FAULTS, NAME_FAULTS } from './faults.ts'
import { type InvoiceOptions, runInvoices } from './invoices/campaign.ts'
import { MODES } from './linearizability/check.ts'
import { isInNamespaces, rerunInNamespaces } from './names.ts'
import { EPISODE_NAMES, runStorage, type StorageOptions } from './storage/campaign.ts'

/** Longest time for which dead names may stall the healthy quorum, ms. */
const STALL_MS_MAX = 10_000

const positive = (text: string): number => {
  const value = Number(text)
  if (!(value > 0 && Number.isFinite(value))) throw new InvalidArgumentError('a number above 0')
  return value
}

function print(result: object, json = false): void {
  if (json) printJson(result)
  else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
}

const abort = new AbortController()
// The network must be stopped and its file systems removed, so an interruption only ends the campaign early.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => abort.abort())

const program = new Command('npm run chaos --')
  .description('replica processes under load, while faults hit them')
  .option('--minutes <m>', 'duration', positive, 5)
  .option('--seed <n>', 'determines the order of the faults', positive, 1)
  .option('--replicas <n>', 'size of the network', positive, 4)
  .option('--observers <n>', 'observers, which also serve clients and suffer faults', positive)
  .option('--names', 'use DNS names, and let them die; needs unshare and ip')
  .addOption(
    new Option('--only <fault>', 'only this fault').choices([...FAULTS, ...NAME_FAULTS].map(({ name }) => name)),
  )
  .addOption(
    new Option(
      '--linearizability [mode]',
      'check the key-value example with Porcupine; needs Go. Only `fresh` should pass',
    )
      .choices(MODES)
      .preset('fresh'),
  )
  .option('--json', 'the result as one line of JSON')
  .exitOverride()
  .showHelpAfterError()
  .action(async ({ json, ...options }: Omit<ChaosOptions, 'signal'> & { json?: boolean }) => {
    const names = options.names === true || NAME_FAULTS.some(({ name }) => name === options.only)
    if (names && options.observers !== undefined) program.error('--observers does not work with names')
    if (names && !isInNamespaces()) {
      process.exitCode = await rerunInNamespaces(abort.signal)
      return
    }
    const result = await runChaos({ ...options, names, signal: abort.signal }, say)
    print(result, json)
    const { ackedLost, divergent, stuck, executedTwice, falseNotExecuted, transactions } = result
    if (ackedLost + divergent + stuck + executedTwice + falseNotExecuted > 0 || transactions === 0) process.exitCode = 1
    const { linearizability: checked } = result
    if (checked !== undefined && (checked.verdict !== 'Ok' || checked.completed === 0)) process.exitCode = 1
    if (names && result.longestGap.ms > STALL_MS_MAX) process.exitCode = 1
  })

program
  .command('storage')
  .description('kill a replica at each write, sync and rename, and fail these and its reads; needs strace')
  .addOption(new Option('--episode <names...>', 'only these parts of the history').choices(EPISODE_NAMES))
  .option('--match <regexp>', 'only the points with such a name', (text) => new RegExp(text))
  .option('--from <n>', 'first point', positive)
  .option('--to <n>', 'last point', positive)
  .option('--planted', 'plant a bug that the checks must find')
  .action(async (options: StorageOptions) => {
    const result = await runStorage({ ...options, signal: abort.signal }, say)
    print(result, program.opts().json)
    if (result.violations.length > 0 || result.ran === 0 || abort.signal.aborted) process.exitCode = 1
  })

program
  .command('disks')
  .description('damage the tables of four replicas under load, force compactions, and check that they heal')
  .option('--seeds <n>', 'number of seeds, from --seed on', positive, 1)
  .action(async ({ seeds }: { readonly seeds: number }) => {
    const result = await runDisks({ seed: program.opts().seed, seeds, signal: abort.signal }, say)
    print(result, program.opts().json)
    if (result.violations.length > 0 || abort.signal.aborted) process.exitCode = 1
  })

program
  .command('invoices')
  .description('pay invoices through every interface while payers and replicas are killed; needs the Python client')
  .option('--count <n>', 'number of invoices', positive, 1_000)
  .option('--no-keys', 'retry without idempotency keys, which must fail')
  .action(async (options: Pick<InvoiceOptions, 'count' | 'keys'>) => {
    const result = await runInvoices({ ...options, seed: program.opts().seed, signal: abort.signal }, say)
    print(result, program.opts().json)
    if (result.paidOnce < options.count || result.unsettled + result.forgotten > 0) process.exitCode = 1
  })

try {
  await program.parseAsync()
} catch (error) {
  const { exitCode } = error as { exitCode?: number }
  if (exitCode === undefined) sayError(error)
  process.exitCode = exitCode === undefined ? 1 : exitCode === 0 ? 0 : 2
}
