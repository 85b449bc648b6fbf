import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { governanceScene } from '../../../src/apps/demo/governance.js'
import type { Stage, Submit } from '../../../src/apps/demo/stage.js'
import { surveyScene } from '../../../src/apps/surveys/demo.js'
import { resultOf } from '../../../src/apps/surveys/listings.js'
import { Random } from '../../../src/base/random.js'
import { temporaryFolder } from '../../cli/support.js'
import { matches, stepsOf } from '../../support/console.js'
import { Processes } from '../../support/processes.js'
import { Terminal } from '../../support/terminal.js'

/** The pages on fuel, command by command, in a network with the demo's survey. Each page continues the one before. */

const PAGES = [
  'how-to/survey-stations.md',
  'how-to/pool-a-club.md',
  'how-to/inspect-stations.md',
  'explanation/contracts/fuel.md',
]

const at = temporaryFolder()
let network: Processes
let shell: Terminal

beforeAll(async () => {
  network = await Processes.start(4)
  const { folder, genesis } = network.cluster
  const clientOf = (id: string) => network.client(genesis.organizations.findIndex((it) => it.id === id))
  const submit: Submit = async (id, contract, method, args) =>
    resultOf(await clientOf(id).submit(contract, method, args))
  for (const scene of [governanceScene, surveyScene]) {
    const step: Stage['step'] = async (_, run) => run(submit)
    await scene.play({ random: new Random(1), folder, clientOf, submit, step })
  }
  mkdirSync(at('.etalon'))
  symlinkSync(folder, at('.etalon', 'up'))
  const urls = [0, 1, 2, 3].map((id) => network.url(id)).join(' ')
  shell = new Terminal(at('.'), { ETALON_URL: urls, ETALON_GENESIS: at('.etalon', 'up', 'genesis.json') })
})

afterAll(async () => {
  shell?.close()
  await network?.close(false)
})

it.each(PAGES)('%s', async (page) => {
  const steps = stepsOf(readFileSync(`docs/${page}`, 'utf8'))
  expect(steps.length).toBeGreaterThan(2)
  for (const { line, command, expected } of steps) {
    const output = await shell.run(command)
    expect(matches(expected, output), `${page}:${line}\n$ ${command}\nprints\n${output}`).toBe(true)
  }
})

it('the README shows what the survey of the demo prints', async () => {
  const [, command = '', shown = ''] =
    /\$ npx (etalon fuel survey .*)\n([^`]*)```/.exec(readFileSync('README.md', 'utf8')) ?? []
  const output = (await shell.run(command)).replaceAll(/ +/g, ' ')
  const parts = shown.split(/[\n…]/).map((it) => it.trim().replaceAll(/ +/g, ' '))
  expect(parts.join('')).toContain('lead')
  for (const part of parts) expect(output).toContain(part)
})
