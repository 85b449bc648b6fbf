import { Command } from 'commander'
import { say, sayError } from '../src/cli/output.ts'
import { addApplicationCommands } from './commands/applications.ts'
import { addReplicaCommands } from './commands/replicas.ts'
import { addVersionCommands } from './commands/versions.ts'
import { BenchError } from './report/bench-error.ts'

const program = new Command('npm run bench --').exitOverride().showHelpAfterError()
addReplicaCommands(program)
addApplicationCommands(program)
addVersionCommands(program)

try {
  await program.parseAsync()
} catch (error) {
  const { exitCode } = error as { exitCode?: number }
  if (error instanceof BenchError) say(error.message)
  else if (exitCode === undefined) sayError(error)
  process.exitCode = exitCode === undefined ? 1 : exitCode === 0 ? 0 : 2
}
