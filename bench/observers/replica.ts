// A replica process for the benchmark of observers. As `timed`, it reports its lag. As `withholding`, it misleads observers.
import { appendFileSync } from 'node:fs'
import { readConfig } from '../../src/node/config/config.ts'
import { startNode } from '../../src/node/create-node.ts'
import { createLogger } from '../../src/node/monitoring/logger.ts'
import { decodeFrame, encodeFrame } from '../../src/protocol/codec/frame.ts'
import type { Transport } from '../../src/protocol/ports.ts'
import type { ReplicaContext } from '../../src/replica/index.ts'

/** Blocks that a withholding voter claims beyond its own, so that it always seems to be the first to have one. */
const INVENTED_BLOCKS = 1_000

function withholding(transport: Transport, { sha256, views }: ReplicaContext): Transport {
  const send: Transport['send'] = (to, traffic, bytes) => {
    const frame = views.current.members.has(to) ? undefined : decodeFrame(sha256, bytes)
    if (frame?.kind === 'reply') return true
    if (frame?.kind !== 'status') return transport.send(to, traffic, bytes)
    const status = { ...frame.status, final: frame.status.final + INVENTED_BLOCKS }
    return transport.send(to, traffic, encodeFrame({ kind: 'status', status }))
  }
  return { ...transport, send }
}

const [role, configPath = ''] = process.argv.slice(2)
const config = readConfig(configPath)
const logger = createLogger('warn', { replica: config.replica })
const node = await startNode(config, role === 'withholding' ? { logger, wrapTransport: withholding } : { logger })
if (role === 'timed') {
  const lines: string[] = []
  node.replica.onFinal(({ sealed }) => lines.push(`${sealed.header.timeMs} ${Date.now()}\n`))
  setInterval(() => appendFileSync(`${configPath}.times`, lines.splice(0).join('')), 500).unref()
}
process.send?.({ url: node.url, finalized: node.replica.status().finalized })
await new Promise((resolve) => process.once('SIGTERM', resolve).once('disconnect', resolve))
await node.stop()
process.exit(0)
