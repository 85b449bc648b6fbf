import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { journey } from '../support/journey.js'
import { releaseFolder, testedSince } from './builds.js'

const { expectOutput, folder, follow, stepsIn, terminal, withPorts } = await journey()

/** The steps that switch a network of 0.5.0 to the governance with observers. */
const SWITCH = /^etalon org propose contract governance|^approve 0 /

// One terminal can follow the page only once.
it.each(testedSince('7129efe').slice(0, 1))(
  'the steps in run-an-observer.md add an observer to a running network founded by %s, then promote, demote and remove it',
  async (release) => {
    const { version } = JSON.parse(readFileSync(join(releaseFolder(release), 'package.json'), 'utf8'))
    const hasObservers = release !== '7129efe'
    const main = join(releaseFolder(release), 'dist/bundle/cli/main.js')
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
    // Where it succeeds, it takes the place of the switch, so later proposals have the numbers that the page shows.
    expect(early).toContain(hasObservers ? 'proposal 0: add an observer of nmi' : 'observers need governance 2.5.0')
    // The page expects no proposal to await a vote.
    for (const name of hasObservers ? ['nmi', 'notified'] : [])
      await terminal.run(`etalon org vote 0 --reject --key ${name}/admin.key.json`)
    for (const name of ['nmi', 'notified', 'maker', 'utility'])
      await terminal.run(`stop ${name}; start ${name}; etalon status --wait 3m`)

    await follow('run-an-observer.md', (steps) =>
      steps.filter(({ command }) => !(hasObservers && SWITCH.test(command))),
    )

    const listed = await terminal.run('old/etalon org proposals --key nmi/admin.key.json')
    const changes = hasObservers
      ? ['add an observer of lab', 'remove an observer']
      : ['governance to {"addObserver":{"organization":"lab","peerId":"12D3', 'governance to {"removeObserver"']
    for (const change of changes) expect(listed).toContain(change)
  },
  600_000,
)
