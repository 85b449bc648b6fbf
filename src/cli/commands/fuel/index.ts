import { setFlagsFromString } from 'node:v8'
import { group } from '../../command.js'
import { importRegister } from './import.js'
import { pool } from './pool.js'
import { ranking } from './ranking.js'
import { read } from './read.js'
import { commit, declare, reveal } from './refuel.js'
import { repeat, report } from './report.js'
import { inspect, withdraw } from './stations.js'
import { survey } from './survey.js'
import { verdict } from './verdicts.js'

/**
 * A survey holds all its rows in memory. By default, the heap would grow to four times their size between two full
 * collections.
 */
const HEAP_GROWTH = '--heap-growing-percent=12'

export const fuel = group('fuel')
  .hook('preAction', () => setFlagsFromString(HEAP_GROWTH))
  .addCommand(survey)
  .addCommand(pool)
  .addCommand(report)
  .addCommand(withdraw)
  .addCommand(importRegister)
  .addCommand(ranking)
  .addCommand(verdict)
  .addCommand(repeat)
  .addCommand(inspect)
  .addCommand(read)
  .addCommand(commit)
  .addCommand(declare)
  .addCommand(reveal)
