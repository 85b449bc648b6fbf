import { group } from '../../command.js'
import { ranking } from './ranking.js'
import { read } from './read.js'
import { commit, declare, reveal } from './refuel.js'
import { inspect, withdraw } from './stations.js'
import { verdict } from './verdicts.js'

export const fuel = group('fuel')
  .addCommand(read)
  .addCommand(commit)
  .addCommand(declare)
  .addCommand(reveal)
  .addCommand(ranking)
  .addCommand(verdict)
  .addCommand(inspect)
  .addCommand(withdraw)
