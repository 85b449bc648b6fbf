import { mkdirSync, symlinkSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { office } from '../../cli/office.ts'
import { followPage } from '../../support/pages.ts'
import { Terminal } from '../../support/terminal.ts'

const PAGE = 'docs/how-to/keep-a-register.md'

const { at, network } = office()

it(`the commands in ${PAGE} run as shown`, async () => {
  const stations = ['1002', '1003', '1005'].map((id) => ({ id, name: `Station ${id}` }))
  const listed = await network().client(0, 3).submit('fuel', 'listStations', { region: 'exampleton', stations })
  expect(listed.status).toBe('done')
  mkdirSync(at('.etalon'))
  symlinkSync(at('up'), at('.etalon', 'up'))
  const shell = new Terminal(at('.'), { ETALON_URL: network().node(0).url, ETALON_GENESIS: network().genesisPath })
  onTestFinished(() => shell.close())
  await followPage(PAGE, shell, { varying: [/^due by (\d{4}-\d\d)/] })
})
