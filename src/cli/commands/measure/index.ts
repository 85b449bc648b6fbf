import { group } from '../../command.ts'
import { algorithms } from './algorithms.ts'
import { calibrate } from './calibration.ts'
import { identify, showLog } from './inspection.ts'
import { read } from './raw-data.ts'
import { reevaluate } from './reevaluate.ts'
import { approve, propose, show, withdraw } from './software.ts'
import { register, run } from './systems.ts'

export const measure = group('measure')
  .addCommand(algorithms)
  .addCommand(propose)
  .addCommand(show)
  .addCommand(approve)
  .addCommand(withdraw)
  .addCommand(register)
  .addCommand(calibrate)
  .addCommand(read)
  .addCommand(run)
  .addCommand(identify)
  .addCommand(showLog)
  .addCommand(reevaluate)
