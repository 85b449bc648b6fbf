import { group } from '../../command.js'
import { algorithms } from './algorithms.js'
import { read } from './raw-data.js'
import { reevaluate } from './reevaluate.js'
import { approve, identify, propose, run, showLog } from './software.js'

export const measure = group('measure')
  .addCommand(algorithms)
  .addCommand(propose)
  .addCommand(approve)
  .addCommand(read)
  .addCommand(run)
  .addCommand(identify)
  .addCommand(showLog)
  .addCommand(reevaluate)
