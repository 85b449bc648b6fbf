import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { readConfig } from '../../src/node/config/config.ts'
import { areVotesLost, countStart } from '../../src/node/identity/starts.ts'
import { readReplicaKeys, writeReplicaKeys } from '../../src/node/keys/keystore.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'

/** Votes that are missing from the data folder are noticed without the help of other replicas. */

let node: RealNode
beforeEach(async () => {
  node = await soleNode()
  await node.start()
})
afterEach(() => node.network.close())

/** The only replica of a network refuses to start. Others abstain. */
const check = () => areVotesLost(readConfig(node.path('config.json')), readReplicaKeys(node.path('keys.json')))

describe('the startup check for lost votes', () => {
  it('passes after a graceful shutdown, even if the start counter beside the key file is deleted', async () => {
    await node.stop()
    expect(check()).toBe(false)
    rmSync(node.path('keys.json.used'))
    expect(check()).toBe(false)
  })

  it('fails on a copy of the data folder that was made before the graceful shutdown', async () => {
    cpSync(node.path('data'), node.path('copy'), { recursive: true })
    await node.stop()
    rmSync(node.path('data'), { recursive: true })
    cpSync(node.path('copy'), node.path('data'), { recursive: true })
    expect(check).toThrow('does not have its latest votes')
  })

  it('fails if only the key file is left, as after copying it to a new machine', async () => {
    await node.stop()
    for (const name of ['data', 'keys.json.used']) rmSync(node.path(name), { recursive: true })
    expect(check).toThrow('does not have its latest votes')
    // The others know requests with the numbers of earlier starts, and ignore lower ones.
    mkdirSync(node.path('data'))
    const keys = readReplicaKeys(node.path('keys.json'))
    expect(countStart(readConfig(node.path('config.json')), keys)).toBeGreaterThan(1_000_000)
  })

  it('V5: reports lost votes but allows startup if the config shows that the network has other replicas', async () => {
    await node.stop()
    rmSync(node.path('data'), { recursive: true })
    node.configure({ peers: { 0: node.config().listen } })
    expect(check).toThrow('does not have its latest votes')
    node.configure({ peers: { 1: node.config().listen } })
    expect(check()).toBe(true)
    node.configure({ peers: {}, replica: 1, organization: 'nmi' })
    expect(check()).toBe(true)
  })

  it('passes on the first start', async () => {
    await node.stop()
    const { started: _, ...keys } = readReplicaKeys(node.path('keys.json'))
    for (const name of ['data', 'keys.json', 'keys.json.used']) rmSync(node.path(name), { recursive: true })
    writeReplicaKeys(node.path('keys.json'), keys)
    expect(check()).toBe(false)
  })
})

it('R2: a replica that is restored with an old start counter continues above every start that its peers have seen', async () => {
  const startNumber = () => Number.parseInt(readFileSync(node.path('keys.json.used'), 'utf8'), 10)
  cpSync(node.path('keys.json.used'), node.path('backup.used'))
  await node.stop()
  await node.start()
  const seen = startNumber()
  await node.stop()
  rmSync(node.path('data'), { recursive: true })
  cpSync(node.path('backup.used'), node.path('keys.json.used'))
  node.configure({ peers: { 1: ['/ip4/127.0.0.1/tcp/1'] } })
  await node.start()
  expect(startNumber()).toBeGreaterThan(seen)
})

it('startup makes an existing data folder inaccessible to other users', async () => {
  await node.stop()
  chmodSync(node.path('data'), 0o755)
  await node.start()
  expect(statSync(node.path('data')).mode & 0o777).toBe(0o700)
})
