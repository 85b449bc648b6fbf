import { group } from '../../command.js'
import { algorithms } from './algorithms.js'
import { read } from './raw-data.js'
import { reevaluate } from './reevaluate.js'
import { approve, identify, propose, show, showLog } from './software.js'
import { register, run } from './systems.js'

export const measure = group('measure')
  .addCommand(algorithms)
  .addCommand(propose)
  .addCommand(show)
  .addCommand(approve)
  .addCommand(register)
  .addCommand(read)
  .addCommand(run)
  .addCommand(identify)
  .addCommand(showLog)
  .addCommand(reevaluate)
