import { setFlagsFromString } from 'node:v8'
import { group } from '../../command.ts'
import { importRegister } from './import.ts'
import { pool } from './pool.ts'
import { ranking } from './ranking.ts'
import { read } from './read.ts'
import { commit, declare, reveal } from './refuel.ts'
import { repeat, report } from './report.ts'
import { inspect, withdraw } from './stations.ts'
import { survey } from './survey.ts'
import { verdict } from './verdicts.ts'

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
