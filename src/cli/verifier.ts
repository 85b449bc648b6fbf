import { verify } from './commands/verify/index.js'
import { usage } from './output.js'
import { runCommand } from './run-command.js'
import { versionText } from './version.js'

/**
 * The entry point of the `etalon-verify` package. scripts/pack.mjs substitutes this module for program.ts and
 * commands/ledger.ts.
 */

export function run(args: readonly string[]): Promise<number> {
  return runCommand(
    verify.name('etalon-verify').description('verify a receipt, proof or bill offline').version(versionText(args)),
    args,
  )
}

export function printLedger({ data }: { readonly data: string }): never {
  throw usage(
    `${data} is a replica's data folder, which etalon-verify cannot read`,
    'Install the etalon package and run `etalon verify`.',
  )
}
