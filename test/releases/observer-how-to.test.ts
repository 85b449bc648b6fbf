import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { journey } from '../support/journey.ts'
import { PREVIOUS, releaseFolder } from './builds.ts'

const { expectOutput, folder, follow, stepsIn, terminal, withPorts } = await journey()

/** The steps for a network whose governance has no observers yet. */
const SWITCH = /^etalon org propose contract governance|^approve 0 /

it('the steps in run-an-observer.md add an observer to a running network founded by the previous release, then promote, demote and remove it', async () => {
  const { version } = JSON.parse(readFileSync(join(releaseFolder(PREVIOUS), 'package.json'), 'utf8'))
  const main = join(releaseFolder(PREVIOUS), 'dist/bundle/cli/main.js')
  mkdirSync(join(folder, 'old'))
  writeFileSync(join(folder, 'old/etalon'), `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@" 3>&-\n`, {
    mode: 0o755,
  })
  await terminal.run('current=$PATH; PATH=$PWD/old:$PATH')
  // That release may word its output differently.
  for (const { command } of stepsIn('found-a-network.md')) await terminal.run(withPorts(command))
  await terminal.run('PATH=$current')
  await expectOutput('etalon status --wait 3m', new RegExp(`(?:running .* ${version}\n.*){4}`))
  await terminal.run('etalon init observer --organization nmi --out early')
  const early = await terminal.run('etalon org propose add-observer early/public.json --key nmi/admin.key.json')
  // It takes the place of the switch, so later proposals have the numbers that the page shows.
  expect(early).toContain('proposal 0: add an observer of nmi')
  // The page expects no proposal to await a vote.
  for (const name of ['nmi', 'notified']) await terminal.run(`etalon org vote 0 --reject --key ${name}/admin.key.json`)
  for (const name of ['nmi', 'notified', 'maker', 'utility'])
    await terminal.run(`stop ${name}; start ${name}; etalon status --wait 3m`)

  await follow('run-an-observer.md', (steps) => steps.filter(({ command }) => !SWITCH.test(command)))

  const listed = await terminal.run('old/etalon org proposals --key nmi/admin.key.json')
  for (const change of ['add an observer of lab', 'remove an observer']) expect(listed).toContain(change)
}, 600_000)
