// Runs a replicated service with checkpoints, and notes what its replica answers about it.
import { setTimeout as pause } from 'node:timers/promises'
import { shapeFacts } from './facts.mjs'

const WAIT_MS_MAX = 200_000

/** Any 32 bytes are an X25519 key. */
const RECIPIENT = '09'.padEnd(64, '0')

/** Fetches the reply to a command as a client without the SDK does. Only the command's signer gets it. */
async function fetchReply(url, networkId, signer, { height, transaction }) {
  const path = `/v1/logs/orders/replies/${transaction}?minHeight=${height}&recipient=${RECIPIENT}`
  const untilMs = Date.now() + 60_000
  const statement = Buffer.concat([Buffer.from('etalon/read/1\0'), networkId, Buffer.from(`${untilMs} ${path}`)])
  const signature = Buffer.from(await signer.sign(statement)).toString('hex')
  const authorization = `Etalon key=${signer.publicKey}, type=${signer.keyType}, until=${untilMs}, signature=${signature}`
  const response = await fetch(url + path, { headers: { authorization } })
  if (!response.ok) throw new Error(`the reply was refused: ${await response.text()}`)
  return response.json()
}

/**
 * Has a network of its own, because a log must be in the genesis or be added by a vote.
 * @param {(path: string) => Promise<any>} load imports a module of the build
 * @returns {Promise<[string, string[]][]>}
 */
export async function observeService(load) {
  const { startNetwork } = await load('index.js')
  const { defineLog } = await load('contracts/index.js')
  const { EtalonClient } = await load('entries/client.js')
  const orders = defineLog({ name: 'orders', checkpointEvery: 2 })
  const { adminKey, genesis, nodes, stop } = await startNetwork({ replicas: 1, contracts: [orders] })
  const [node] = nodes
  const facts = []
  const get = async (route) => (await fetch(`${node.url}/v1/${route}`)).json()
  const apply = (block) => {
    facts.push(
      ...shapeFacts('a block for apply', { ...block, commands: block.commands.map((it) => ({ ...it, bytes: [] })) }),
    )
    return block.commands.map(({ bytes }) => bytes)
  }
  try {
    const service = node.replicate(orders, { apply, save: () => Buffer.from('state'), load: () => undefined })
    const identity = adminKey('nmi')
    const client = new EtalonClient({ genesis, identity, urls: [node.url], timeoutMs: WAIT_MS_MAX })
    const receipt = await client.log(orders).submit(Buffer.from('one pizza'))
    await service.sync()
    const reply = await fetchReply(node.url, client.light.networkId, identity.signer, receipt)
    await service.submit(Buffer.from('two pizzas'))
    const deadlineMs = Date.now() + WAIT_MS_MAX
    while ((await get('status')).checkpoints[0].stable === 0 && Date.now() < deadlineMs) await pause(100)
    await service.sync()
    const { services, checkpoints } = await get('status')
    const stable = JSON.parse(Buffer.from((await get('state/orders/checkpoints')).value, 'base64').toString())
    return [
      ...facts,
      ...shapeFacts('GET /v1/logs/replies', reply),
      ...shapeFacts('service GET /v1/status', { services, checkpoints }),
      ...shapeFacts('state orders/checkpoints', stable),
    ]
  } finally {
    await stop()
  }
}
