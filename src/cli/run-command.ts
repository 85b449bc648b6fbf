import { CommanderError, type CommandUnknownOpts } from '@commander-js/extra-typings'
import { CheckFailed, EXIT, errorDocument, exitOf, printJson, sayError } from './output.ts'

/** Runs a program, prints its error if it fails, and returns the exit status. */
export async function runCommand(program: CommandUnknownOpts, args: readonly string[]): Promise<number> {
  let json = false
  program.hook('preAction', (_, action) => {
    json = action.opts().json === true
  })
  try {
    await program.parseAsync(args, { from: 'user' })
    return EXIT.ok
  } catch (error) {
    if (error instanceof CheckFailed) return error.exit
    // Commander has already printed the help or the error.
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage
    sayError(error)
    if (json) printJson({ error: errorDocument(error) })
    return exitOf(error)
  }
}
