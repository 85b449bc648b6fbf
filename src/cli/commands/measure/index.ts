import { group } from '../../command.js'
import { algorithms } from './algorithms.js'
import { reevaluate } from './reevaluate.js'
import { approve, identify, propose, run, showLog } from './software.js'

export const measure = group('measure')
  .addCommand(algorithms)
  .addCommand(propose)
  .addCommand(approve)
  .addCommand(run)
  .addCommand(identify)
  .addCommand(showLog)
  .addCommand(reevaluate)
