import { verifyWith } from './commands/verify/index.ts'
import { usage } from './output.ts'
import { runCommand } from './run-command.ts'
import { versionText } from './version.ts'

/** The program `etalon-verify`, which has no other command, and reads no data folders. */

export function run(args: readonly string[]): Promise<number> {
  return runCommand(
    verifyWith(async () => ({ printLedger }))
      .name('etalon-verify')
      .description('verify a receipt, proof or bill offline')
      .version(versionText(args)),
    args,
  )
}

function printLedger({ data }: { readonly data?: string | undefined }): never {
  throw usage(
    `${data} is a replica's data folder, which etalon-verify cannot read`,
    'Install the etalon package and run `etalon verify`.',
  )
}
