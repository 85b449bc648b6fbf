import { writeFileSync } from 'node:fs'
import { expect, it, onTestFinished, vi } from 'vitest'
import { EtalonClient } from '../../../src/entries/client.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

const COUNT = 100_000
const at = temporaryFolder()

it('a short list among 100,000 instruments takes at most 20 queries', { timeout: 1_800_000 }, async () => {
  const cluster = await RealNetwork.start(1, { folder: at('up'), organizations: 4 })
  onTestFinished(() => cluster.stop())
  const network = ['--url', cluster.urls()[0] ?? '', '--genesis', at('up', 'genesis.json'), '--json']
  const rows = Array.from({ length: COUNT }, (_, i) => `d-${i},scale,north/${i % 10_000}\n`)
  writeFileSync(at('register.csv'), `instrument,type,place\n${rows.join('')}`)
  const key = ['--key', cluster.adminKeyFile('utility')]
  const imported = await inProcess('meter', 'import', at('register.csv'), '--without-keys', ...key, ...network)
  expect(lastJson(imported)).toMatchObject({ done: COUNT })

  const query = vi.spyOn(EtalonClient.prototype, 'query')
  onTestFinished(() => query.mockRestore())
  const startMs = performance.now()
  const { instruments } = lastJson(await inProcess('meter', 'list', '--place', 'north/7', ...network))
  process.stderr.write(`${query.mock.calls.length} queries in ${Math.round(performance.now() - startMs)} ms\n`)
  expect(instruments).toHaveLength(10)
  expect(query.mock.calls.length).toBeGreaterThanOrEqual(10)
  expect(query.mock.calls.length).toBeLessThanOrEqual(20)
})
