import { group } from '../../command.js'
import { algorithms } from './algorithms.js'
import { calibrate } from './calibration.js'
import { identify, showLog } from './inspection.js'
import { read } from './raw-data.js'
import { reevaluate } from './reevaluate.js'
import { approve, propose, show, withdraw } from './software.js'
import { register, run } from './systems.js'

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
