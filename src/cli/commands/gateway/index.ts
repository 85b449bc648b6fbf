import { backup, restore } from './backup.js'
import { exportReadings } from './export.js'
import { move } from './move.js'
import { run } from './run.js'

export const gateway = run
  .enablePositionalOptions()
  .addCommand(backup)
  .addCommand(restore)
  .addCommand(exportReadings)
  .addCommand(move)
