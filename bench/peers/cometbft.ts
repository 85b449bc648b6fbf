import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Peer } from './peer.ts'
import { firstLine, freePorts, postJson, startNode, stopNodes, untilReady } from './processes.ts'

const NODES = 4

/**
 * CometBFT with its example application, a store in memory. `broadcast_tx_commit` answers when the transaction is in a
 * block. The nodes do not wait after a commit, and send messages at once instead of every 100 ms.
 */
export const cometbft: Peer = {
  name: 'CometBFT kvstore, 4 nodes',
  does: 'order and write to disk, unsigned',
  version: () => firstLine('cometbft', 'version'),
  async start(folder) {
    execFileSync('cometbft', ['testnet', '--v', `${NODES}`, '--o', folder], { stdio: 'ignore' })
    const all = Array.from({ length: NODES }, (_, node) => node)
    const ports = await freePorts(2 * NODES)
    const rpcPort = (node: number): number => ports[node] as number
    const homes = all.map((node) => join(folder, `node${node}`))
    const peers = homes.map((home, node) => {
      const id = execFileSync('cometbft', ['show-node-id', '--home', home], { encoding: 'utf8' }).trim()
      return `${id}@127.0.0.1:${ports[NODES + node]}`
    })
    const nodes = all.map((node) => {
      const home = homes[node] as string
      configure(join(home, 'config/config.toml'), {
        timeout_commit: '"0s"',
        skip_timeout_commit: 'true',
        create_empty_blocks: 'false',
        peer_gossip_sleep_duration: '"2ms"',
        flush_throttle_timeout: '"2ms"',
        max_subscription_clients: '10000',
        max_open_connections: '10000',
        persistent_peers: `"${peers.filter((_, other) => other !== node).join()}"`,
      })
      const options = {
        home,
        proxy_app: 'kvstore',
        'rpc.laddr': `tcp://127.0.0.1:${rpcPort(node)}`,
        'p2p.laddr': `tcp://127.0.0.1:${ports[NODES + node]}`,
        log_level: 'error',
      }
      const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value])
      return startNode('cometbft', ['node', ...args], folder, `node${node}`)
    })
    const submit = async (client: number, key: string, payload: string): Promise<void> => {
      const tx = Buffer.from(`${key}=${payload}`).toString('base64')
      const call = { jsonrpc: '2.0', id: 1, method: 'broadcast_tx_commit', params: { tx } }
      const { error } = (await postJson(rpcPort(client % NODES), '/', call)) as { error?: unknown }
      if (error !== undefined) throw new Error(JSON.stringify(error))
    }
    await untilReady(() => Promise.all(all.map((node) => submit(node, `ready${node}${performance.now()}`, '0'))))
    return { pids: nodes.flatMap(({ pid }) => pid ?? []), submit, stop: () => stopNodes(nodes) }
  },
}

/** Replaces settings of a configuration file. All of them must be there, so that none is ignored. */
function configure(path: string, settings: Readonly<Record<string, string>>): void {
  let text = readFileSync(path, 'utf8')
  for (const [name, value] of Object.entries(settings)) {
    const line = new RegExp(`^${name} = .*$`, 'm')
    if (!line.test(text)) throw new Error(`${path} has no setting ${name}`)
    text = text.replace(line, `${name} = ${value}`)
  }
  writeFileSync(path, text)
}
