import { RELEASE } from '../base/release.js'
import { verify } from './commands/verify/index.js'
import { usage } from './output.js'
import { runCommand } from './run-command.js'

/** In the package `etalon-verify`, scripts/pack.mjs puts this module in the place of program.ts and commands/ledger.ts. */

export function run(args: readonly string[]): Promise<number> {
  return runCommand(
    verify.name('etalon-verify').description('verify a receipt, proof or bill offline').version(RELEASE),
    args,
  )
}

export function printLedger({ data }: { readonly data: string }): never {
  throw usage(
    `${data} is a replica's data folder, which etalon-verify cannot read`,
    'Install the etalon package and run `etalon verify`.',
  )
}
