import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { Level } from 'level'
import { expect, it, onTestFinished, vi } from 'vitest'
import { copyLiveLedger } from '../../src/ledger/copy/live-copy.ts'
import { heightKey } from '../../src/ledger/keyspaces.ts'
import { TAIL_BLOCKS } from '../../src/ledger/open-ledger.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { backUpLedger } from '../../src/node/storage/ledger-backup.ts'
import { soleNode } from '../support/real-network.ts'

it('a backup retries if the copy lacks the oldest block, and fails if the source ledger lacks it too', async () => {
  const node = await soleNode()
  onTestFinished(() => node.network.close())
  node.configure({ sync: false })
  const running = await node.start()
  for (let i = 0; i <= TAIL_BLOCKS; i++) await node.append(`note ${i}`)
  await node.stop()
  const config = readConfig(node.path('config.json'))

  copyLiveLedger(join(config.data, 'ledger'), node.path('torn', 'ledger'))
  const contents = new Level<Buffer>(node.path('torn', 'ledger', 'contents'), { keyEncoding: 'buffer' })
  await contents.del(heightKey('content', 1))
  await contents.close()

  const copy = vi.fn(copyLiveLedger)
  copy.mockImplementationOnce((_, to) => cpSync(node.path('torn', 'ledger'), to, { recursive: true }))
  expect((await backUpLedger(config, node.path('whole'), copy)).hash).toBe(running.ledger.tip().hash)
  expect(copy).toHaveBeenCalledTimes(2)
  const torn = { ...config, data: node.path('torn') }
  await expect(backUpLedger(torn, node.path('refused'))).rejects.toMatchObject({ code: 'ledger/corrupt' })
})
