import '../../src/base/polyfill.js'
import { Command, InvalidArgumentError, Option } from 'commander'
import { printJson, say, sayError } from '../../src/cli/output.js'
import { runChaos } from './campaign.js'
import { FAULTS } from './faults.js'

const positive = (text: string): number => {
  const value = Number(text)
  if (!(value > 0 && Number.isFinite(value))) throw new InvalidArgumentError('a number above 0')
  return value
}

const program = new Command('npm run chaos --')
  .description('four replica processes under load, while faults hit them')
  .option('--minutes <m>', 'duration', positive, 5)
  .option('--seed <n>', 'determines the order of the faults', positive, 1)
  .addOption(new Option('--only <fault>', 'only this fault').choices(FAULTS.map(({ name }) => name)))
  .option('--json', 'the result as one line of JSON')
  .exitOverride()
  .showHelpAfterError()
  .action(async ({ json, ...options }: { minutes: number; seed: number; only?: string; json?: boolean }) => {
    const abort = new AbortController()
    // The network must be stopped and its file systems removed, so an interruption only ends the campaign early.
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => abort.abort())
    const result = await runChaos({ ...options, signal: abort.signal }, say)
    if (json === true) printJson(result)
    else process.stdout.write(`${JSON.stringify(result, undefined, 2)}\n`)
    const { ackedLost, divergent, stuck, executedTwice, falseNotExecuted, transactions } = result
    if (ackedLost + divergent + stuck + executedTwice + falseNotExecuted > 0 || transactions === 0) process.exitCode = 1
  })

try {
  await program.parseAsync()
} catch (error) {
  const { exitCode } = error as { exitCode?: number }
  if (exitCode === undefined) sayError(error)
  process.exitCode = exitCode === undefined ? 1 : exitCode === 0 ? 0 : 2
}
