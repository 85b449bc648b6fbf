import { readFileSync, writeFileSync } from 'node:fs'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { NodeConfigFile } from '../../src/node/config/config.ts'
import { RealNetwork } from '../support/real-network.ts'

/** After a rotation, the consensus key in the genesis no longer tells whose key file this is. */

let network: RealNetwork
beforeEach(async () => {
  network = await RealNetwork.found(4)
})
afterEach(() => network.close())

const path = (name: string) => network.node(1).path(name)

/** Starts replica 1 with changes to its config, after its key has rotated. */
function start(changes: Partial<NodeConfigFile>) {
  const keys = JSON.parse(readFileSync(path('keys.json'), 'utf8'))
  writeFileSync(path('keys.json'), JSON.stringify({ ...keys, erased: 1 }))
  return network.node(1).configure(changes).start()
}

it('a node refuses to start if its config and its key file belong to different replicas', async () => {
  await expect(start({ replica: 2 })).rejects.toMatchObject({
    code: 'config/wrong-key',
    message: 'the key file belongs to replica 1 of notified, but the config names replica 2',
  })
})

it('a node refuses to start if its config specifies the wrong organization', async () => {
  await expect(start({ organization: 'maker' })).rejects.toMatchObject({ code: 'config/wrong-key' })
})

it('a node starts after a key rotation if the replica id and organization in its config match its key file', async () => {
  const node = await start({ organization: 'notified' })
  await node.stop()
})
