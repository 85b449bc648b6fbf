import { randomBytes } from 'node:crypto'
import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync, truncateSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { inProcess } from '../../cli/support.ts'
import { soleNode } from '../../support/real-network.ts'

it('after a SIGBUS crash, a replica starts if a LevelDB table that holds blocks is damaged, but exits with status 4 if a table that holds state is damaged', async () => {
  const node = await soleNode()
  onTestFinished(() => node.network.close())
  await node.start()
  await node.append(randomBytes(2_000).toString('hex'))
  await node.stop()
  expect(existsSync(node.path('data', 'running.json'))).toBe(false)

  // The start writes the block into a table, and maps it. A page that the file lacks fails like one on a bad sector.
  const replica = await node.spawn()
  const tableIn = (...folder) =>
    node.path(
      'data',
      'ledger',
      ...folder,
      readdirSync(node.path('data', 'ledger', ...folder)).find((file) => file.endsWith('.ldb')),
    )
  truncateSync(tableIn('contents'))
  await fetch(`${replica.url}/v1/blocks/1`).catch(() => undefined)
  expect(await replica.closed).toEqual([null, 'SIGBUS'])

  const table = tableIn()
  copyFileSync(table, node.path('whole'))
  truncateSync(table)
  node.log = ''
  await node.spawn().catch(() => undefined)
  expect(await node.closed).toEqual([4, null])
  expect(node.log).toMatch(/error ledger\/unreadable: .*SIGBUS.*\n +what to do: .*replace the disk/)
  expect(node.log).toContain(table)
  await expect(node.start()).rejects.toMatchObject({ code: 'ledger/unreadable' })
  const config = node.path('config.json')
  expect((await inProcess('doctor', config)).stdout).toMatch(/PROBLEM +ledger +ledger\/unreadable/)
  expect((await inProcess('ledger', 'verify', '--config', config)).exit).toBe(4)

  renameSync(node.path('whole'), table)
  const marks = node.path('data', 'ledger', 'DAMAGE')
  const verified = await inProcess('ledger', 'verify', '--config', config)
  expect([verified.exit, verified.stdout]).toEqual([1, expect.stringMatching(/damaged blocks +1\n/)])
  expect(JSON.parse(readFileSync(marks, 'utf8')).blocks).toEqual([{ from: 1, to: 1 }])
  expect((await node.start()).replica.status()).toMatchObject({
    health: 'running',
    history: { damaged: [{ from: 1, to: 1 }] },
  })
})
