// A program that embeds replicas. It prints what it saw as JSON, and must end by itself.
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { createLogger, createNode, LocalCluster, readConfig } from 'etalon'
import { EtalonClient, readMemberKey } from 'etalon/client'

const [task, folder] = process.argv.slice(2)
const ENTRY = { category: 'c', subject: 's', payload: 'p' }
/** Four replicas that start in one process can take long on a busy machine. */
const timeoutMs = 200_000
const quiet = { logger: createLogger('silent') }

async function prepare(replicas) {
  const cluster = await LocalCluster.prepare({
    folder: join(folder, 'network'),
    replicas,
    config: { verifyWorkers: 1 },
  })
  const configs = cluster.genesis.organizations.map(({ id }) => readConfig(join(cluster.folder, id, 'config.json')))
  const identity = readMemberKey(readFileSync(cluster.adminKeyFile('nmi'), 'utf8'))
  return {
    cluster,
    configs,
    clientOf: ({ url }) => new EtalonClient({ genesis: cluster.genesis, urls: [url], identity, timeoutMs }),
  }
}

async function bundled() {
  const { cluster, configs, clientOf } = await prepare(1)
  const node = await createNode(configs[0])
  const client = clientOf(node)
  const calls = await Promise.all(Array.from({ length: 40 }, () => client.encode('logbook', 'append', ENTRY)))
  const outcomes = await Promise.all(
    calls.map(({ bytes }) => new Promise((done) => node.replica.submit(bytes, {}, done))),
  )
  const page = await fetch(`${node.url}/assets/private.txt`)
  await node.stop()
  const remedy = await cluster.start().catch((error) => error.remedy)
  return { final: outcomes.filter(({ kind }) => kind === 'final').length, page: page.status, remedy }
}

async function failToStart(config, port) {
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1')
  await once(server, 'listening')
  const code = await createNode(config, quiet).catch((error) => error.code)
  await new Promise((done) => server.close(done))
  return code
}

/** Returns what the process holds. Worker threads have descriptors of their own. */
const held = () => ({
  descriptors: readdirSync('/proc/self/fd').length,
  listeners: process.eventNames().reduce((sum, name) => sum + process.listenerCount(name), 0),
  timers: process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length,
})

async function round() {
  const { cluster, configs, clientOf } = await prepare(4)
  // Threads are slow to start, so only the first replica has one. A failed start ends it while it still loads.
  const nodes = await Promise.all(
    configs.map((config, id) => createNode({ ...config, verifyWorkers: id === 0 ? 1 : 0 }, quiet)),
  )
  const channel = await clientOf(nodes[0]).channel()
  const events = await fetch(`${nodes[0].url}/v1/events`)
  const idle = connect(configs[0].api.port, '127.0.0.1').on('error', () => undefined)
  const closed = [channel.closed, events.text().catch(() => undefined), new Promise((done) => idle.on('close', done))]
  await clientOf(nodes[0]).submit('logbook', 'append', ENTRY)
  await Promise.all(nodes.map((node) => node.stop()))
  await Promise.all(closed)
  const failures = [
    await failToStart(configs[0], configs[0].api.port),
    await failToStart(configs[0], cluster.peerPort(0)),
  ]
  return { failures, ...held() }
}

const restarts = async () => [await round(), await round()]

console.log(JSON.stringify(await { bundled, restarts }[task]()))
