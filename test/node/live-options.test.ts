import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:tls'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { REQUESTS_PER_SECOND_MAX } from '../../src/node/api/index.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { LiveOptions } from '../../src/node/config/live-options.ts'
import { tokenHash } from '../../src/node/config/network-files.ts'
import { startNode } from '../../src/node/create-node.ts'
import type { LogFields } from '../../src/protocol/ports.ts'
import { eventually } from '../support/eventually.ts'
import { silent } from '../support/in-process.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { writeCertificate } from '../support/tls-files.ts'

let node: RealNode
let path: string

beforeEach(async () => {
  node = await soleNode()
  path = node.path('config.json')
  node.configure({ clients: [{ name: 'billing', tokenHash: tokenHash('old'), requestsPerSecond: 5 }] })
})
afterEach(() => node.network.close())

function reload(live: LiveOptions) {
  const problems: LogFields[] = []
  const note = (fields: LogFields) => void problems.push(fields)
  const logger = { ...silent, level: 'warn', warn: note, error: note }
  live.reload(path, logger)
  return { level: logger.level, problems }
}

describe('a config reload', () => {
  it('replaces client tokens, rate limits and the log level', () => {
    const live = new LiveOptions(readConfig(path))
    expect([live.quotaOf('billing'), live.quotaOf('')]).toEqual([5, REQUESTS_PER_SECOND_MAX])
    const clients = [{ name: 'billing', tokenHash: tokenHash('new'), requestsPerSecond: 9 }]
    node.configure({ clients, logLevel: 'debug', api: { ...node.config().api, requestsPerSecond: 3 } })
    expect(reload(live)).toEqual({ level: 'debug', problems: [] })
    expect([live.authenticate('old'), live.authenticate('new')?.client]).toEqual([undefined, 'billing'])
    expect([live.quotaOf('billing'), live.quotaOf('')]).toEqual([9, 3])
  })

  it.each([
    ['config/invalid', 'did you mean logLevel', () => node.configure({ clients: [], logLevl: 'debug' })],
    ['config/invalid', 'not JSON', () => writeFileSync(path, '{"format":')],
    ['config/unreadable', 'config.json', () => rmSync(path)],
  ])('keeps the old options if it fails with %s (%s)', (code, why, spoil) => {
    const live = new LiveOptions(readConfig(path))
    spoil()
    expect(reload(live)).toEqual({ level: 'warn', problems: [{ code, problem: expect.stringContaining(why) }] })
    expect(live.authenticate('old')?.client).toBe('billing')
  })

  it('lists the changed options that need a restart, lists them again on the next reload, and omits options that were merely set to their default value', () => {
    const live = new LiveOptions(readConfig(path))
    const api = { ...node.config().api, port: 1, reads: 'open', tls: writeCertificate(node.path(), 'a.example') }
    node.configure({ retainBlocks: 7, sync: true, api })
    const genesis = JSON.parse(readFileSync(node.network.genesisPath, 'utf8'))
    writeFileSync(node.network.genesisPath, JSON.stringify({ ...genesis, network: 'other' }))
    for (const _ of [1, 2]) {
      const names = String(reload(live).problems[0]?.options).split(', ')
      expect(names.sort()).toEqual(['api.port', 'api.tls', 'genesis', 'retainBlocks'])
    }
  })

  it('switches to a new TLS certificate, and keeps that certificate if the next one is invalid', async () => {
    const { api } = node.config()
    node.configure({ api: { ...api, tls: writeCertificate(node.path(), 'a.example') } })
    const live = new LiveOptions(readConfig(path))
    const running = await startNode(readConfig(path), { logger: silent, live })
    const served = () =>
      new Promise((resolve, reject) => {
        const socket = connect({ host: api.host, port: api.port, rejectUnauthorized: false }, () => {
          resolve(socket.getPeerCertificate().subject.CN)
          socket.end()
        }).on('error', reject)
      })
    try {
      expect(await served()).toBe('a.example')
      const tls = writeCertificate(node.path(), 'b.example')
      node.configure({ api: { ...api, tls } })
      expect(reload(live).problems).toEqual([])
      await eventually(async () => (await served()) === 'b.example', 'the new certificate')
      node.configure({ api: { ...api, tls: { ...tls, key: 'a.example.key' } }, clients: [] })
      expect(reload(live).problems).toMatchObject([{ code: 'api/bad-certificate' }])
      expect([live.tls, live.authenticate('old'), await served()]).toEqual([tls, undefined, 'b.example'])
    } finally {
      await running.stop()
    }
  })
})
