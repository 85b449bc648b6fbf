import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { checkPeers } from '../../../src/node/checkup/peer-checkup.ts'
import { platformFindings } from '../../../src/node/checkup/platform-checkup.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { createDevelopmentNetwork } from '../../../src/node/config/network-files.ts'
import { openConfiguredLedger } from '../../../src/node/storage/configured-ledger.ts'
import { genesisView } from '../../../src/protocol/codec/genesis.ts'
import { genesisBounds } from '../../../src/protocol/types/proposal-bounds.ts'
import { ViewSchedule } from '../../../src/replica/index.ts'
import { silent } from '../../support/in-process.ts'
import { LONG_VALIDITY, RealNetwork, soleNode } from '../../support/real-network.ts'
import { writeCertificate } from '../../support/tls-files.ts'
import { inProcess, lastJson, spawned, temporaryFolder } from '../support.ts'

const at = temporaryFolder()
const servers: Server[] = []
const listen = (port: number) =>
  new Promise<void>((resolve) => {
    servers.push(createServer((socket) => socket.destroy()).listen(port, () => resolve()))
  })

afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => new Promise((resolve) => server.close(resolve))))
})

interface Result {
  readonly healthy: boolean
  readonly running: boolean
  readonly findings: readonly { readonly what: string; readonly isGood: boolean; readonly text: string }[]
}

async function examine(
  config: string,
): Promise<{ readonly exit: unknown; readonly bad: string[]; readonly result: Result }> {
  const outcome = await inProcess('doctor', config, '--json')
  const result = lastJson(outcome) as unknown as Result
  const bad = result.findings.flatMap(({ what, isGood, text }) => (isGood ? [] : [`${what}: ${text}`]))
  return { exit: outcome.exit, bad, result }
}

it('etalon doctor accepts the configs that `up` writes, which omit peers that have never started', async () => {
  const configOf = (organization: string): string => at('up', organization, 'config.json')
  const up = async (): Promise<readonly string[]> => {
    const { exit, stderr } = await spawned(['up', '--replicas', '1', '--no-demo', '--for', '1s', '--data', at('up')])
    expect(exit).toBe(0)
    expect(stderr.includes('is in use; using random ports')).toBe(!stderr.includes('127.0.0.1:8001'))
    expect(stderr).toMatch(/^final height \d+, 0 divergent replicas$/m)
    return Object.keys(JSON.parse(readFileSync(configOf('nmi'), 'utf8')).peers)
  }
  expect(await up()).toEqual(['0'])
  for (const organization of ['nmi', 'maker']) {
    const { findings } = (await examine(configOf(organization))).result
    expect(findings.filter(({ what }) => what === 'config')).toEqual([])
  }
  // A replica that has joined gets a new port at each start, so the others need its address.
  mkdirSync(at('up', 'maker', 'data'))
  expect(await up()).toEqual(['0', '2'])
})

it('etalon doctor reports unreachable peers, wrong keys, low disk space and a port in use for a stopped replica', async () => {
  const ports = await freePorts(8)
  const pairs = [0, 1, 2, 3].map((id) => ({ p2p: ports[id] ?? 0, api: ports[id + 4] ?? 0 }))
  await createDevelopmentNetwork({ folder: at('network'), replicas: 4, ports: pairs, createdMs: Date.now() })
  const path = at('network', 'nmi', 'config.json')

  const alone = await examine(path)
  expect(alone.exit).toBe(1)
  expect(alone.bad).toEqual(['peers: 0 of 3 peers answer (2 needed); no answer from notified, maker, utility'])

  for (const { p2p } of pairs.slice(1, 3)) await listen(p2p)
  expect(await examine(path)).toMatchObject({ exit: 0, bad: [], result: { healthy: true, running: false } })

  await listen(readConfig(path).api.port)
  const config = JSON.parse(readFileSync(path, 'utf8'))
  writeFileSync(path, JSON.stringify({ ...config, keys: '../maker/keys.json', diskFreeBytesMin: 1024 ** 5 }))
  const { bad } = await examine(path)
  expect(bad).toHaveLength(3)
  expect(bad).toEqual([
    expect.stringMatching(/^keys: config\/wrong-key/),
    expect.stringMatching(/^disk: .* \(1073741824 MiB needed\)/),
    `ports: another program is using ${config.api.port}`,
  ])
})

it('etalon doctor warns if the config has peer addresses for an unknown replica', async () => {
  const files = await soleNode()
  const warn = vi.spyOn(silent, 'warn')
  try {
    files.configure({ peers: { 9: ['/dns4/b.example/tcp/4001'] } })
    const text = '`peers` in the config has addresses of replica 9, but the known replicas are 0'
    const { exit, stdout } = await inProcess('doctor', files.path('config.json'))
    expect([exit, stdout]).toEqual([0, expect.stringMatching(/^WARNING +config +/m)])
    expect(stdout).toContain(text)
    await files.start({ logger: silent })
    expect(warn).toHaveBeenCalledWith(expect.anything(), text)
  } finally {
    warn.mockRestore()
    await files.network.close()
  }
})

it("etalon doctor queries a running replica's status", async () => {
  const files = await soleNode()
  try {
    await files.start()
    const { exit, result } = await examine(files.path('config.json'))
    expect([exit, result.running]).toEqual([0, true])
    expect(result.findings.map(({ what }) => what)).toEqual([
      'keys',
      'build',
      'self-test',
      'contracts',
      'files',
      'disk',
      // Whether Node has reached its end of life depends on the day.
      ...platformFindings().map(({ what }) => what),
      'token',
      'peers',
      'replica',
      'clock',
      'release',
      'members',
    ])
  } finally {
    await files.network.close()
  }
})

it('etalon doctor warns of a failed reload until one succeeds, even while the config is invalid', async () => {
  const files = await soleNode()
  const path = files.configPath
  const valid = readFileSync(path, 'utf8')
  const reloadWarnings = async () => (await examine(path)).result.findings.filter(({ what }) => what === 'reload')
  try {
    await files.start()
    writeFileSync(path, '')
    files.reload()
    expect((await examine(path)).bad).toEqual([expect.stringContaining('config: config/invalid')])
    expect(await reloadWarnings()).toMatchObject([{ isWarning: true }])
    writeFileSync(path, valid)
    expect(await reloadWarnings()).toMatchObject([{ isWarning: true }])
    files.reload()
    expect(await reloadWarnings()).toEqual([])
  } finally {
    await files.network.close()
  }
})

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'))

it.for([
  ['a certificate for a host name', '127.0.0.1', true, undefined],
  ['the address ::1', '::1', false, undefined],
  ['an automatically assigned port', '127.0.0.1', true, 0],
] as const)('etalon doctor finds a running replica with %s', async ([, host, hasTls, port], { skip }) => {
  skip(host === '::1' && !hasIpv6, 'this machine has no IPv6')
  const files = await soleNode()
  try {
    const tls = hasTls ? { tls: writeCertificate(files.path(), 'replica.example') } : {}
    files.configure({ api: { host, port: port ?? files.config().api.port, ...tls } })
    await files.start()
    expect(await examine(files.path('config.json'))).toMatchObject({ exit: 0, bad: [], result: { running: true } })
    if (!hasTls) return
    writeCertificate(files.path(), 'replica.example', -1_000)
    expect((await examine(files.path('config.json'))).bad).toEqual([expect.stringMatching(/^tls: .* expired at/)])
  } finally {
    await files.network.close()
  }
})

it('etalon doctor detects a wrong genesis file by comparing it with both the peers and the data folder', async () => {
  const network = await RealNetwork.found(4, LONG_VALIDITY)
  const at = (...names: string[]) => join(network.folder, ...names)
  const config = at('utility', 'config.json')
  try {
    for (const id of [0, 1, 3]) await network.start(id)
    await network.stop(3)
    expect((await examine(config)).bad).toEqual([])

    const genesis = JSON.parse(readFileSync(at('genesis.json'), 'utf8'))
    writeFileSync(at('other.json'), JSON.stringify({ ...genesis, network: 'other' }))
    network.node(3).configure({ genesis: '../other.json' })
    const peers = 'peers: 2 of 3 peers run another network or protocol version: nmi, notified'
    expect((await examine(config)).bad).toEqual([expect.stringMatching(/^ledger: ledger\/other-network/), peers])
    network.node(3).configure({ data: 'empty' })
    expect((await examine(config)).bad).toEqual([peers])
  } finally {
    await network.close()
  }
})

it('etalon doctor counts reachable peers against the current view, not against the genesis file', async () => {
  const ports = await freePorts(10)
  const pairs = [0, 1, 2, 3, 4].map((id) => ({ p2p: ports[id] ?? 0, api: ports[id + 5] ?? 0 }))
  await createDevelopmentNetwork({ folder: at('five'), replicas: 5, ports: pairs, createdMs: Date.now() })
  const config = readConfig(at('five', 'nmi', 'config.json'))
  const { genesisDocument: genesis } = config
  const views = new ViewSchedule(nativeSuite.sha256, { ...genesis, replicas: genesis.replicas.slice(0, 4) })
  for (const { p2p } of pairs.slice(1, 3)) await listen(p2p)
  expect(await checkPeers(config, views)).toMatchObject([{ isGood: true }])
  const { replicas } = genesisView(genesis)
  views.put({ id: 1, from: 10, replicas, bounds: genesisBounds(genesis.parameters) })
  views.enter(10)
  const [{ isGood, text }] = await checkPeers(config, views)
  expect([isGood, text]).toEqual([false, expect.stringMatching(/^2 of 4 peers answer \(3 needed\); no answer from/)])
})

it('etalon doctor reports a process that holds the lock on the data folder but does not respond', async () => {
  const files = await soleNode()
  const ledger = await openConfiguredLedger(readConfig(files.path('config.json')))
  try {
    const { bad } = await examine(files.path('config.json'))
    expect(bad).toEqual([expect.stringMatching(/^replica: a process is using the data folder but is not responding/)])
  } finally {
    await ledger.close()
    await files.network.close()
  }
})
