import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs'
import { dirname } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { readConfig } from '../../src/node/config/config.ts'
import { readReplicaKeys } from '../../src/node/keys/keystore.ts'
import { inProcess } from '../cli/support.ts'
import { soleNode } from '../support/real-network.ts'

const files = await soleNode()
afterAll(() => files.network.close())

it('if stateDir is set, a node stores its start counter in that folder instead of next to the key file', async () => {
  files.configure({ stateDir: 'state' })
  const config = readConfig(files.path('config.json'))
  const before = readdirSync(dirname(config.keys)).sort()
  // One start and one stop each time.
  for (const count of [2, 4]) {
    await files.start()
    await files.stop()
    expect(readFileSync(files.path('state/keys.json.used'), 'utf8')).toMatch(new RegExp(`^${count}\n`))
  }
  expect(existsSync(`${config.keys}.used`)).toBe(false)
  expect(readdirSync(dirname(config.keys)).sort()).toEqual([...new Set([...before, 'data', 'state'])].sort())
})

it('a node starts with a read-only key file, and `etalon keys add` writes to a copy of that file in the state folder', async () => {
  const secret = files.path('secret')
  mkdirSync(secret, { mode: 0o700 })
  renameSync(files.path('keys.json'), files.path('secret/keys.json'))
  files.configure({ keys: 'secret/keys.json', stateDir: 'writable' })
  const before = readFileSync(files.path('secret/keys.json'), 'utf8')
  chmodSync(files.path('secret/keys.json'), 0o400)
  chmodSync(secret, 0o500)
  try {
    await files.start()
    await files.stop()
    expect((await inProcess('keys', 'add', '--config', files.path('config.json'))).exit).toBe(0)
    await files.start()
    await files.append('signed')
    await files.stop()
    expect(readReplicaKeys(files.path('writable/keys.json')).consensusSeeds).toHaveLength(2)
    // Root may write everywhere, so the permissions alone prove nothing.
    expect([readdirSync(secret), readFileSync(files.path('secret/keys.json'), 'utf8')]).toEqual([['keys.json'], before])
  } finally {
    chmodSync(secret, 0o700)
  }
})
