import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { pruneStopped } from '../../src/apps/operations/prune-stopped.ts'
import { candidateOf } from '../../src/apps/operations/recovery/candidate.ts'
import { readerOf } from '../../src/cli/submit/submit-call.ts'
import { createNode, readConfig, startNetwork } from '../../src/index.ts'
import { backUpLedger } from '../../src/node/storage/ledger-backup.ts'
import { silent } from '../support/in-process.ts'
import { Journal, orders } from '../support/replicated.ts'

it("an embedded replica reports its service, and its folder needs no contracts for an operator's commands", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-embedded-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const network = await startNetwork({ replicas: 1, contracts: [orders], folder: join(folder, 'net'), logger: silent })
  onTestFinished(network.stop)
  const node = network.nodes[0] ?? expect.fail()
  const journal = new Journal()
  await node.replicate(orders, { apply: (block) => journal.apply(block) }).submit(Buffer.from('a'))
  expect(await (await fetch(`${node.url}/v1/status`)).json()).toMatchObject({ services: [{ state: 'running' }] })
  const metrics = await (await fetch(`${node.url}/metrics`)).text()
  expect(metrics).toContain('etalon_service_state{log="orders",state="running"} 1')
  await network.stop()

  const config = readConfig(join(folder, 'net', 'nmi', 'config.json'))
  const applied = journal.last?.height ?? expect.fail()
  expect((await backUpLedger(config, join(folder, 'backup'))).header.height).toBeGreaterThanOrEqual(applied)
  expect(await pruneStopped(config, 1_000)).toMatchObject({ removed: [], oldest: 1 })
  expect((await candidateOf(config)).base?.height).toBeGreaterThanOrEqual(applied)
})

it("a command reads proven state before the first block, although it lacks the network's log", async () => {
  const network = await startNetwork({ replicas: 1, contracts: [orders], logger: silent })
  onTestFinished(network.stop)
  const options = { url: [network.nodes[0].url], genesis: join(network.folder, 'genesis.json') }
  expect(await readerOf(options).state('orders/checkpoints')).toMatchObject({ height: 1, value: undefined })
})

it('both entry points give an embedded replica its attester', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-embedded-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const attesting = { attestation: { timeMsMax: 10_000 } }
  const network = await startNetwork({ replicas: 1, folder, logger: silent })
  onTestFinished(network.stop)
  expect(network.nodes[0].replica.status()).toMatchObject(attesting)
  await network.stop()
  const node = await createNode(readConfig(join(folder, 'nmi', 'config.json')), { logger: silent })
  onTestFinished(node.stop)
  expect(node.replica.status()).toMatchObject(attesting)
})
