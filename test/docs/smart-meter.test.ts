import { mkdirSync, symlinkSync } from 'node:fs'
import { resolve } from 'node:path'
import { it, onTestFinished } from 'vitest'
import { World } from '../apps/gateway/support.ts'
import { temporaryFolder } from '../cli/support.ts'
import { followPage } from '../support/pages.ts'
import { Terminal } from '../support/terminal.ts'

const PAGE = 'docs/how-to/check-a-smart-meter.md'

const at = temporaryFolder()
const world = new World()

it(`the steps in ${PAGE} attest a key and then verify a bill`, async () => {
  mkdirSync(at('.etalon'))
  symlinkSync(world.nodes.folder, at('.etalon', 'up'))
  symlinkSync(resolve('examples'), at('examples'))
  const shell = new Terminal(at('.'), {
    ETALON_URL: world.urls.join(' '),
    ETALON_GENESIS: at('.etalon/up/genesis.json'),
  })
  onTestFinished(() => shell.close())
  await followPage(PAGE, shell)
})
