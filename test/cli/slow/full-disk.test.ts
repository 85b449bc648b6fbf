import { existsSync, statSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { soleNode } from '../../support/real-network.ts'
import { inProcess, temporaryFolder, withFileLimit } from '../support.ts'

const at = temporaryFolder()

async function expectNoFile(blocks, path, command) {
  const { exit, stderr } = await withFileLimit(blocks, ...command, path)
  expect([exit, stderr, existsSync(path)]).toEqual([1, expect.stringContaining('EFBIG'), false])
  expect((await inProcess(...command, path)).exit).toBe(0)
}

it('a full disk leaves no partial key file, so the command can be repeated', async () => {
  await expectNoFile(0, at('key'), ['keys', 'member', '--organization', 'nmi', '--name', 'clerk', '--out'])
})

it('a full disk leaves no partial proof or snapshot, even if only the last bytes do not fit', async () => {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  const node = await files.start()
  await files.append('first')
  const network = ['--url', node.url, '--genesis', files.path('../genesis.json')]
  await expectNoFile(1, at('proof'), ['state', 'log/none', ...network, '--out'])
  await files.stop()

  const command = ['snapshot', 'export', '--config', files.path('config.json')]
  await inProcess(...command, at('whole'))
  await expectNoFile(Math.floor((statSync(at('whole')).size - 1) / 512), at('snapshot'), command)
})
