import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { builtInCode } from '../../../src/apps/operations/versions.ts'
import { journey } from '../../support/journey.ts'
import { releaseFolder } from '../builds.ts'

/** Follows the manual on a network that 0.4.0 has founded, and whose switch of governance lies far ahead. */

const { follow, stepsIn, terminal, withPorts } = await journey()

/** Returns the commands of a page from a heading on, up to the next one. */
function stepsUnder(page, heading) {
  const lines = readFileSync(join('docs/how-to', page), 'utf8').split('\n')
  const headingAbove = (line) => lines.slice(0, line).findLast((text) => text.startsWith('## '))
  return stepsIn(page).filter(({ line }) => headingAbove(line) === `## ${heading}`)
}

it('operators can add blocks to reach a distant governance version switch, cancel a switch, and replace a lost admin key', async () => {
  const run = (command) => terminal.run(withPorts(command))

  // The function hides the program of this checkout. The shell must know the process of a replica, so that it can stop it.
  const old = `'${process.execPath}' '${join(releaseFolder('26fc2e1'), 'dist/bundle/cli/main.js')}'`
  await run(`etalon() { if [ $1 = start ]; then exec ${old} "$@"; else ${old} "$@"; fi; }`)
  for (const { command } of stepsIn('found-a-network.md')) await run(command)
  const code = builtInCode('governance', '2.4.0')
  await run(`etalon org propose contract governance 2.4.0 --code ${code} --from 100 --key nmi/admin.key.json`)
  const votes = 'for o in nmi notified utility; do etalon org vote 0 --approve --unseen --key $o/admin.key.json; done'
  expect(await run(votes)).toContain('proposal 0 is approved')
  await run('unset -f etalon')

  const steps = stepsUnder('upgrade.md', 'Move or cancel a switch')
  const advance = steps.pop()
  // Only the previous release can run beside this one, so all replicas are upgraded together.
  await run('for o in nmi notified maker utility; do stop $o; done')
  await run('for o in nmi notified maker utility; do start $o; done')
  expect(await run('etalon status --wait 3m; echo $?')).toMatch(/^0$/m)
  expect(await run('etalon org propose cancel-switch governance --key nmi/admin.key.json')).toContain(
    'org/needs-governance',
  )
  expect(await run('etalon org propose contract governance 2.4.0 --key nmi/admin.key.json')).toContain(
    '`etalon org advance 100` reaches that height',
  )
  const keySteps = ['Member keys', 'Lost or stolen admin keys'].flatMap((it) => stepsUnder('rotate-keys.md', it))
  await follow('upgrade.md', () => [advance, ...steps])
  await follow('rotate-keys.md', () => keySteps)
  await run('etalon keys member --organization utility --name clerk --out clerk.key.json --public clerk.json')
  const enrolment = 'etalon org enroll clerk --public clerk.json --kind operator --key utility/new-admin.key.json'
  expect(await run(enrolment)).toMatch(/outcome +done/)
  expect(await run('etalon status')).toMatch(/^ledger space used in \d+ of \d+ blocks: nmi \d+\.\d kB, /m)
})
