import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { createServer } from 'node:tls'
import { expect, it, onTestFinished, vi } from 'vitest'
import { checkPeers } from '../../../src/node/checkup/peer-checkup.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { addressAt, RealNetwork } from '../../support/real-network.ts'
import { writeCertificate } from '../../support/tls-files.ts'

const DAY_MS = 86_400_000
const PATIENT = { timeout: 200_000 }

/** Founds a network in which every config lists every other member's first address in `peers`. */
async function found(replicas: number, dialsOut: number) {
  const network = await RealNetwork.found(replicas)
  onTestFinished(() => network.close())
  const { genesis, nodes } = network
  const members = genesis.replicas.map((it) => (it.id === dialsOut ? { ...it, addresses: [] } : it))
  writeFileSync(network.genesisPath, JSON.stringify({ ...genesis, replicas: members }))
  const peers = { ...network.node(0).config().peers, [dialsOut]: undefined }
  for (const node of nodes) node.configure({ peers, ...(node.id === dialsOut && { listen: [] }) })
  return {
    network,
    allLinked: () =>
      expect
        .poll(() => nodes.map(({ parts }) => parts.transport.connected().length), PATIENT)
        .toEqual(nodes.map(() => replicas - 1)),
    async move(id: number, listen: string, address: string): Promise<void> {
      await network.stop(id)
      await network
        .node(id)
        .configure({ listen: [listen], peers: { ...peers, [id]: [address] } })
        .start()
    },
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
  const address = `${addressAt((server.address() as AddressInfo).port)}/wss`
  return { address, renew: (ms: number) => server.setSecureContext(context(ms)) }
}

it('V5: two of five voters move by editing only their own configs, and all links survive a restart of everybody', async () => {
  const { network, allLinked, move } = await found(5, 4)
  await network.start()
  await allLinked()
  const [first, second] = await freePorts(2)
  await move(2, addressAt(first), addressAt(first))
  await allLinked()
  const proxy = await reverseProxy(network.folder, second, 10 * DAY_MS)
  await move(3, `${addressAt(second)}/ws`, proxy.address)
  await allLinked()
  await network.stop()
  await network.start()
  await allLinked()

  // The member behind the proxy and the others both see when its certificate expires.
  const daysLeft = async (id: number, isOwn: boolean) => {
    const metrics = await (await fetch(`${network.node(id).url}/metrics`)).text()
    const series = `etalon_wss_certificate_expiry_seconds{organization="utility",address="${proxy.address}",own="${isOwn}"} `
    return Math.round((Number.parseInt(metrics.split(series)[1] ?? '', 10) * 1_000 - Date.now()) / DAY_MS)
  }
  await expect.poll(() => Promise.all([daysLeft(3, true), daysLeft(0, false)]), PATIENT).toEqual([10, 10])

  const { views } = network.node(4).parts.context
  const doctor = () => checkPeers(readConfig(network.node(4).configPath), views)
  await network.stop(4)
  const healthy = [
    { isGood: true, text: '4 of 4 peers answer (3 needed)' },
    { text: '1 of 1 WebSocket addresses prove the right key' },
  ]
  const warning = { isWarning: true, text: expect.stringContaining(`of utility at ${proxy.address} expires at 2`) }
  expect(await doctor()).toMatchObject([...healthy, warning])
  proxy.renew(15 * DAY_MS)
  expect(await doctor()).toMatchObject(healthy)
})
