import { backup, restore } from './backup.ts'
import { exportReadings } from './export.ts'
import { move } from './move.ts'
import { run } from './run.ts'

export const gateway = run
  .enablePositionalOptions()
  .addCommand(backup)
  .addCommand(restore)
  .addCommand(exportReadings)
  .addCommand(move)
