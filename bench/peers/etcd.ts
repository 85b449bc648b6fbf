import { join } from 'node:path'
import type { Peer } from './peer.ts'
import { firstLine, freePorts, postJson, startNode, stopNodes, untilReady } from './processes.ts'

const NODES = 3
const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** etcd, which tolerates crashes but no Byzantine faults. Transactions are writes of one key through the JSON gateway. */
export const etcd: Peer = {
  name: 'etcd, 3 nodes',
  does: 'order and write to disk; crash faults only',
  version: () => firstLine('etcd', '--version'),
  async start(folder) {
    const ports = await freePorts(2 * NODES)
    const clientPort = (node: number): number => ports[node] as number
    const peerUrl = (node: number): string => `http://127.0.0.1:${ports[NODES + node]}`
    const all = Array.from({ length: NODES }, (_, node) => node)
    const members = all.map((node) => `n${node}=${peerUrl(node)}`).join()
    const nodes = all.map((node) => {
      const url = `http://127.0.0.1:${clientPort(node)}`
      const options = {
        name: `n${node}`,
        'data-dir': join(folder, `n${node}`),
        'listen-client-urls': url,
        'advertise-client-urls': url,
        'listen-peer-urls': peerUrl(node),
        'initial-advertise-peer-urls': peerUrl(node),
        'initial-cluster': members,
        'log-level': 'error',
      }
      const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value])
      return startNode('etcd', args, folder, `n${node}`)
    })
    const submit = async (client: number, key: string, payload: string): Promise<void> => {
      await postJson(clientPort(client % NODES), '/v3/kv/put', { key: base64(key), value: base64(payload) })
    }
    await untilReady(() => Promise.all(all.map((node) => submit(node, 'ready', ''))))
    return { pids: nodes.flatMap(({ pid }) => pid ?? []), submit, stop: () => stopNodes(nodes) }
  },
}
