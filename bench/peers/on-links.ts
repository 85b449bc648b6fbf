import { limitOf } from '../links/figures.ts'
import { addressOf, buildNetwork, commandIn } from '../links/namespaces.ts'
import { type LogRun, runLog } from './log.ts'
import { type Sites, UPLINKS } from './rows.ts'
import { runSmartBft, type SmartBftRun } from './smartbft.ts'

/** One run on shaped links. This is the first process of its namespaces, and sends its figures to its parent. */

const { run, folder } = JSON.parse(process.argv[2] as string) as { run: LogRun | SmartBftRun; folder: string }
const sites: Sites = { addressOf, commandAt: commandIn }

process.on('disconnect', () => process.exit(1))
buildNetwork(UPLINKS)
const figures = await ('programs' in run ? runSmartBft(run, sites, folder) : runLog(run, sites, folder))
const limitPerSecond = limitOf({ ...UPLINKS, oneSender: run.oneSender }, run.payload)
process.send?.({ ...figures, limitPercent: (100 * figures.perSecond) / limitPerSecond }, () => process.exit())
