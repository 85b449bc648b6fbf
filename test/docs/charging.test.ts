import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { type Caller, World } from '../apps/gateway/support.ts'
import { temporaryFolder } from '../cli/support.ts'
import { followPage } from '../support/pages.ts'
import { Terminal } from '../support/terminal.ts'

const PAGE = 'docs/how-to/bill-charges.md'

const at = temporaryFolder()
const world = new World()

it(`the steps in ${PAGE} turn an OCPP log into verified bills`, async () => {
  mkdirSync(at('.etalon'))
  symlinkSync(world.nodes.folder, at('.etalon', 'up'))
  symlinkSync(resolve('examples'), at('examples'))
  const shell = new Terminal(at('.'), {
    ETALON_URL: world.urls.join(' '),
    ETALON_GENESIS: at('.etalon/up/genesis.json'),
  })
  onTestFinished(() => shell.close())
  let gateway: Caller | undefined
  const execute = async (command: string) => {
    if (command.startsWith('export GATEWAY'))
      gateway = await world.start({ data: at('gateway'), http: { host: '127.0.0.1', port: 0, tokens: 'own' } })
    const outcome = await shell.execute(command.replace('http://127.0.0.1:8100', gateway?.url ?? ''))
    await gateway?.drained()
    return outcome
  }
  await followPage(PAGE, shell, { execute })
  expect(await gateway?.health()).toMatchObject({ aside: 0 })
  expect(readFileSync(at('bills/3_B-2.json'), 'utf8')).not.toContain('04A1A1A1A1')
  const again = await shell.run(
    "etalon meter import backend/ocpp.log --type 'charging station' --json --key $KEYS/maker/admin.key.json",
  )
  expect(again).toContain('"already":2')
})
