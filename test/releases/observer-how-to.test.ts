import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { journey } from '../support/journey.js'
import { isCampaign, releaseFolder } from './builds.js'

const { expectOutput, folder, follow, stepsIn, terminal, withPorts } = await journey()

// The campaigns build only the older releases, and CI runs this test.
it.skipIf(isCampaign)(
  'adds an observer to a running network that 0.5.0 founded, and promotes, demotes and removes it',
  async () => {
    const main = join(releaseFolder('7129efe'), 'dist/bundle/cli/main.js')
    mkdirSync(join(folder, 'old'))
    writeFileSync(join(folder, 'old/etalon'), `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@" 3>&-\n`, {
      mode: 0o755,
    })
    await terminal.run('current=$PATH; PATH=$PWD/old:$PATH')
    // That release words its output differently.
    for (const { command } of stepsIn('found-a-network.md')) await terminal.run(withPorts(command))
    await terminal.run('PATH=$current')
    await expectOutput('etalon status --wait 3m', /(?:running .* 0\.5\.0\n.*){4}/)
    await terminal.run('etalon init observer --organization nmi --out early')
    const early = await terminal.run('etalon org propose add-observer early/public.json --key nmi/admin.key.json')
    expect(early).toContain('observers need governance 2.5.0')
    for (const name of ['nmi', 'notified', 'maker', 'utility'])
      await terminal.run(`stop ${name}; start ${name}; etalon status --wait 3m`)

    await follow('run-an-observer.md')

    const listed = await terminal.run('old/etalon org proposals --key nmi/admin.key.json')
    expect(listed).toMatch(/governance to \{"addObserver":\{"organization":"lab","peerId":"12D3/)
    expect(listed).toMatch(/governance to \{"removeObserver"/)
  },
  600_000,
)
