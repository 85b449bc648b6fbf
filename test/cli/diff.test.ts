import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { readConfig } from '../../src/node/config/config.ts'
import { type NodeParts, startNode } from '../../src/node/create-node.ts'
import { silent } from '../support/in-process.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
let files: RealNode
let node: NodeParts
let copy: NodeParts

/** Starts the only replica of a network twice, from copies of one data folder. No other replica can notice it. */
beforeAll(async () => {
  files = await soleNode()
  await files.start()
  for (const payload of ['one', 'two', 'three']) await files.append(payload)
  await files.stop()
  cpSync(files.path('..'), at('copy'), { recursive: true })
  const path = at('copy', 'nmi', 'config.json')
  const config = JSON.parse(readFileSync(path, 'utf8'))
  const api = { host: '127.0.0.1', port: 0, reads: 'open' }
  // Nobody listens at this address, so the copy does not notice that its key is in use.
  const peers = { 0: ['/ip4/127.0.0.1/tcp/1'] }
  writeFileSync(path, JSON.stringify({ ...config, listen: ['/ip4/127.0.0.1/tcp/0'], peers, api }))
  node = await files.start()
  copy = await startNode(readConfig(path), { logger: silent })
})
afterAll(async () => {
  await copy?.stop()
  await files?.network.close()
})

it('etalon diff reports the height up to which two replicas agree', async () => {
  const equal = await inProcess('diff', node.url, copy.url, '--json')
  expect([equal.exit, lastJson(equal)]).toMatchObject([0, { equal: true, upTo: 3, finalized: [3, 3] }])
})

it('etalon diff finds the first block that differs, and the header fields that differ', async () => {
  for (const payload of ['four', 'five', 'six']) {
    await files.append(payload)
    await files.network
      .client([copy.url])
      .submit('logbook', 'append', { category: 'c', subject: 's', payload: `another ${payload}` })
  }
  const different = await inProcess('diff', node.url, copy.url, '--json')
  expect(different.exit).toBe(1)
  expect(lastJson(different)).toMatchObject({ equal: false, height: 4, fields: expect.arrayContaining(['value']) })
  const text = await inProcess('diff', node.url, copy.url)
  expect(text.stdout).toMatch(/^the ledgers diverge at height 4\n {2}meaning +the replicas ordered different/)
})

it('etalon diff rejects an invalid or missing second URL', async () => {
  expect((await inProcess('diff', node.url, 'nowhere')).exit).toBe(2)
  expect((await inProcess('diff', node.url)).exit).toBe(2)
})
