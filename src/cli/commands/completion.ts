import { Argument, type CommandUnknownOpts } from '@commander-js/extra-typings'
import { group } from '../command.ts'
import { completionScript, SHELLS } from '../completion-script.ts'

/**
 * Prints the script that completes commands and options in a shell.
 * @param program loads all commands
 */
export const completion = (program: () => Promise<CommandUnknownOpts>) =>
  group('completion')
    .addArgument(new Argument('<shell>', 'name of the shell').choices(SHELLS))
    .action(async (shell) => {
      process.stdout.write(completionScript(await program(), shell))
    })
