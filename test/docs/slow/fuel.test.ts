import { mkdirSync, symlinkSync } from 'node:fs'
import { afterAll, beforeAll, it } from 'vitest'
import { governanceScene } from '../../../src/apps/demo/governance.ts'
import type { Stage, Submit } from '../../../src/apps/demo/stage.ts'
import { surveyScene } from '../../../src/apps/demo/survey.ts'
import { resultOf } from '../../../src/apps/fuel/surveys/listings.ts'
import { Random } from '../../../src/base/random.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { followPage } from '../../support/pages.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { Terminal } from '../../support/terminal.ts'

/** The pages on fuel, command by command, in a network with the demo's survey. Each page continues the one before. */

const PAGES = [
  'how-to/survey-stations.md',
  'how-to/pool-a-club.md',
  'how-to/inspect-stations.md',
  'explanation/contracts/fuel.md',
]

/**
 * The demo invents refuels for the last six months, and counters and odometers are corrected for seasons and weekends.
 * Figures that draw on them, or on a part of the period, therefore change with the calendar.
 */
const VARYING = [
  /^1 +exampleton\/1004 .* -([\d.]+) % \+\/- ([\d.]+) %/,
  /^2 +exampleton\/1001 +inconclusive +(.*)/,
  /exampleton\/1001 pump 3 +suspect +diesel +-([\d.]+) % \+\/- ([\d.]+) %/,
  /^3 +exampleton\/(\d+) +inconclusive +(.*)/,
  /^1 of (2[0-3]) stations shows/,
  /organizations, (\d+) vehicles, (\d+) refuels/,
  /fleets report about ([\d.]+) %/,
  / all +(-?[\d.]+) % \+\/- ([\d.]+) %/,
  // Pseudonyms are random.
  /^driver-\d+ +m(\d+)/,
]

const at = temporaryFolder()
let network: RealNetwork
let shell: Terminal

beforeAll(async () => {
  network = await RealNetwork.start(4, { processes: true })
  const { folder, genesis } = network
  const clientOf = (id: string) => network.node(genesis.organizations.findIndex((it) => it.id === id)).client()
  const submit: Submit = async (id, contract, method, args) =>
    resultOf(await clientOf(id).submit(contract, method, args))
  for (const scene of [governanceScene, surveyScene]) {
    const step: Stage['step'] = async (_, run) => run(submit)
    await scene.play({ random: new Random(1), folder, clientOf, submit, step })
  }
  mkdirSync(at('.etalon'))
  symlinkSync(folder, at('.etalon', 'up'))
  const urls = [0, 1, 2, 3].map((id) => network.node(id).url).join(' ')
  shell = new Terminal(at('.'), { ETALON_URL: urls, ETALON_GENESIS: at('.etalon', 'up', 'genesis.json') })
})

afterAll(async () => {
  shell?.close()
  await network?.close()
})

it.each(PAGES)('the commands in %s run as shown', (page) => followPage(`docs/${page}`, shell, { varying: VARYING }))

it('the survey in README.md runs as shown', async () => {
  await shell.run('npx() { "$@"; }')
  await followPage('README.md', shell, {
    select: (steps) => steps.filter(({ command }) => command.includes('fuel survey')),
  })
})
