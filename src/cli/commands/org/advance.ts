import {
  advance as makeBlocks,
  missingWarnings,
  refuseStop,
  reportedReleases,
  switchesOnTheWay,
} from '../../../apps/operations/index.ts'
import { submittingAs } from '../../command.ts'
import { confirm, YES } from '../../confirm.ts'
import { printResult, readInteger, say, WaitText } from '../../output.ts'
import { submittingClient } from '../../submit/submit-call.ts'

export const advance = submittingAs('advance')
  .description('produce blocks up to a height, to reach an approved switch; signed by an admin')
  .argument('<height>', 'height to reach')
  .option(...YES)
  .action(async (text, options) => {
    const to = readInteger('height', text, 1, Number.MAX_SAFE_INTEGER)
    const { client, urls } = submittingClient(options)
    const states = await reportedReleases(urls)
    const switches = switchesOnTheWay(states, to, client.light.genesis.parameters.window)
    refuseStop(switches)
    for (const warning of missingWarnings(states)) say(warning)
    if (switches.length > 0)
      await confirm({ question: 'Stop those replicas?', otherwise: 'no blocks were produced' }, options)
    const from = Math.max(0, ...states.map(({ finalized }) => finalized))
    const progress = new WaitText()
    const height = await makeBlocks(client, { from, to }, (final) =>
      progress.show(`${Math.floor((100 * (final - from)) / (to - from))} % of blocks produced`),
    )
    progress.end()
    printResult(options.json, { height }, `the ledger is at height ${height}`)
  })
