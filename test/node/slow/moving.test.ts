import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { expect, it, onTestFinished, vi } from 'vitest'
import { checkPeers } from '../../../src/node/checkup/peer-checkup.js'
import { readConfig } from '../../../src/node/config/config.js'
import { createDevelopmentNetwork } from '../../../src/node/config/network-files.js'
import { type NodeParts, startNode } from '../../../src/node/create-node.js'
import { freePorts } from '../../../src/node/local-ports.js'
import { silent } from '../../support/in-process.js'
import { writeCertificate } from '../../support/tls-files.js'

const DAY_MS = 86_400_000
const PATIENT = { timeout: 200_000 }
const tcp = (port: number | undefined): string => `/ip4/127.0.0.1/tcp/${port}`

function edit(path: string, change: (document: Record<string, never>) => object): void {
  const document = JSON.parse(readFileSync(path, 'utf8'))
  writeFileSync(path, JSON.stringify({ ...document, ...change(document) }))
}

/** Creates a network in this process, in which every config lists every other member's first address in `peers`. */
async function found(replicas: number, dialsOut?: number) {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-moving-'))
  const nodes = new Map<number, NodeParts>()
  const stopAll = () => Promise.all([...nodes.values()].map((node) => node.stop()))
  onTestFinished(async () => {
    await stopAll()
    rmSync(folder, { recursive: true })
  })
  const ports = (await freePorts(replicas)).map((p2p) => ({ p2p, api: 0 }))
  const ids = ports.map((_, id) => id)
  const { genesis } = await createDevelopmentNetwork({ folder, replicas, ports, createdMs: Date.now() })
  const members: { organization: string }[] = JSON.parse(readFileSync(genesis, 'utf8')).replicas
  edit(genesis, () => ({ replicas: members.map((it, id) => (id === dialsOut ? { ...it, addresses: [] } : it)) }))
  const pathOf = (id: number): string => join(folder, members[id]?.organization ?? '', 'config.json')
  const peers = Object.fromEntries(ids.filter((id) => id !== dialsOut).map((id) => [id, [tcp(ports[id]?.p2p)]]))
  for (const id of ids) edit(pathOf(id), () => ({ peers, verifyWorkers: 0, ...(id === dialsOut && { listen: [] }) }))
  const start = async (id: number) => void nodes.set(id, await startNode(readConfig(pathOf(id)), { logger: silent }))
  const node = (id: number) => nodes.get(id) as NodeParts
  return {
    folder,
    node,
    stopAll,
    startAll: () => Promise.all(ids.map(start)),
    allLinked: () =>
      expect
        .poll(() => ids.map((id) => node(id).transport.connected().length), PATIENT)
        .toEqual(ids.map(() => replicas - 1)),
    async move(id: number, listen: string, address: string): Promise<void> {
      await node(id).stop()
      edit(pathOf(id), () => ({ listen: [listen], peers: { ...peers, [id]: [address] } }))
      await start(id)
    },
    doctor: (id: number) => checkPeers(readConfig(pathOf(id)), node(id).context.views),
  }
}

/** Starts a reverse proxy that terminates TLS with a self-signed certificate, which this process then accepts. */
async function reverseProxy(folder: string, target: number | undefined, validForMs: number) {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
  vi.stubEnv('NODE_USE_ENV_PROXY', undefined)
  const context = (ms: number) => {
    const files = writeCertificate(folder, 'proxy', ms)
    return { cert: readFileSync(files.certificate), key: readFileSync(files.key) }
  }
  const server = createServer(context(validForMs), (outer) => {
    const inner = connect(Number(target), '127.0.0.1').on('error', () => outer.destroy())
    outer.on('error', () => inner.destroy())
    outer.pipe(inner).pipe(outer)
  })
  onTestFinished(() => {
    server.close()
    vi.unstubAllEnvs()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `${tcp((server.address() as AddressInfo).port)}/wss`
  return { address, renew: (ms: number) => server.setSecureContext(context(ms)) }
}

it('V5: two of five voters move by editing only their own configs, and all links survive a restart of everybody', async () => {
  const network = await found(5, 4)
  await network.startAll()
  await network.allLinked()
  const [first, second] = await freePorts(2)
  await network.move(2, tcp(first), tcp(first))
  await network.allLinked()
  const proxy = await reverseProxy(network.folder, second, 10 * DAY_MS)
  await network.move(3, `${tcp(second)}/ws`, proxy.address)
  await network.allLinked()
  await network.stopAll()
  await network.startAll()
  await network.allLinked()

  // The member behind the proxy and the others both see when its certificate expires.
  const daysLeft = async (id: number, isOwn: boolean) => {
    const metrics = await (await fetch(`${network.node(id).url}/metrics`)).text()
    const series = `etalon_wss_certificate_expiry_seconds{organization="utility",address="${proxy.address}",own="${isOwn}"} `
    return Math.round((Number.parseInt(metrics.split(series)[1] ?? '', 10) * 1_000 - Date.now()) / DAY_MS)
  }
  await expect.poll(() => Promise.all([daysLeft(3, true), daysLeft(0, false)]), PATIENT).toEqual([10, 10])

  await network.node(4).stop()
  const healthy = [
    { isGood: true, text: '4 of 4 peers answer (3 needed)' },
    { text: '1 of 1 WebSocket addresses prove the right key' },
  ]
  const warning = { isWarning: true, text: expect.stringContaining(`of utility at ${proxy.address} expires at 2`) }
  expect(await network.doctor(4)).toMatchObject([...healthy, warning])
  proxy.renew(15 * DAY_MS)
  expect(await network.doctor(4)).toMatchObject(healthy)
})
