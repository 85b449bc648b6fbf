import { execFile } from 'node:child_process'
import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { inProcess, lastJson } from '../../cli/support.ts'
import { eventually } from '../../support/eventually.ts'
import { LONG_VALIDITY, RealNetwork } from '../../support/real-network.ts'
import { MAIN } from '../../support/real-node.ts'

it('a replica restored from a backup taken under load has a valid ledger, abstains, catches up and votes again', async () => {
  const network = await RealNetwork.found(4, LONG_VALIDITY)
  onTestFinished(() => network.close())
  const at = (...names: string[]) => join(network.folder, 'utility', ...names)
  const config = ['--config', at('config.json'), '--json']
  for (const id of [0, 1, 2, 3]) await network.start(id)
  const before = await network.node(3).appendDirectly('before the backup')
  await eventually(() => network.node(3).parts.ledger.tip().header.height >= before, 'the written block')

  let isLoaded = true
  const load = (async () => {
    for (let i = 0; isLoaded; i++) await network.node(i % 4).appendDirectly(`note ${i}`)
  })()
  const made = await promisify(execFile)(process.execPath, [MAIN, 'backup', '--out', at('backup'), ...config]).finally(
    () => {
      isLoaded = false
    },
  )
  await load
  const { height, hash } = JSON.parse(made.stdout) as { height: number; hash: string }
  expect(height).toBeGreaterThanOrEqual(before)
  const after = await network.node(3).appendDirectly('a vote that the backup lacks')
  await eventually(() => network.node(0).parts.ledger.header(height)?.hash === hash, 'the same block at a peer')

  await network.stop(3)
  for (const name of ['data', 'keys.json', 'keys.json.used']) renameSync(at(name), at(`lost-${name}`))
  expect(lastJson(await inProcess('restore', at('backup'), ...config))).toMatchObject({ height, keys: 'restored' })
  const verified = await inProcess('ledger', 'verify', '--replay', ...config)
  expect(lastJson(verified)).toMatchObject({ holds: true, blocks: height })

  const { replica, context } = await network.node(3).start()
  expect(replica.status().silent).toBe('lost')
  await eventually(() => replica.status().silent === undefined, 'the end of the abstention')
  expect(replica.status().finalized).toBeGreaterThan(after + context.genesis.parameters.window)
  await network.stop(2)
  expect(await network.node(3).appendDirectly('needs the vote of the restored replica')).toBeGreaterThan(after)
})
