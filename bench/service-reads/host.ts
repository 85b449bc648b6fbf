import { setTimeout as sleep } from 'node:timers/promises'
import { nowUs } from '../chaos/linearizability/history.ts'
import log from '../peers/log-contract.ts'
import type { Call } from './history.ts'

/** A program that embeds a replica with a counter. An empty command reads the counter, and any other increments it. */

/** What the host does until its next order, which it answers with its increments in between. */
export interface HostOrder {
  readonly incrementsPerSecond: number
  readonly lies: boolean
}

const TICK_MS = 4

const entry = 'etalon'
const { createNode, createLogger, readConfig }: typeof import('../../src/index.ts') = await import(entry)
process.on('disconnect', () => process.exit())

let order: HostOrder = { incrementsPerSecond: 0, lies: false }
let count = 0
/** The best lie is a count that was true a moment ago. */
const answer = (): Uint8Array => Buffer.from(`${order.lies ? Math.max(0, count - 1_000) : count}`)

const node = await createNode(readConfig(process.argv[2] as string), { logger: createLogger('error') })
const service = node.replicate(log, {
  apply: ({ commands }) => commands.map(({ bytes }) => (bytes.length === 0 ? answer() : ++count)),
  query: answer,
  onHalt: () => process.exit(1),
})

async function increment(): Promise<Call> {
  const callUs = nowUs()
  const reply = await service.submit(Uint8Array.of(1))
  return [callUs, nowUs(), reply as number]
}

/** Keeps its pace however long the increments take. */
async function follow(own: HostOrder): Promise<Call[]> {
  const calls: Promise<Call>[] = []
  for (const startMs = performance.now(); order === own && own.incrementsPerSecond > 0; await sleep(TICK_MS))
    while (calls.length < ((performance.now() - startMs) * own.incrementsPerSecond) / 1_000) calls.push(increment())
  return await Promise.all(calls)
}

let following = follow(order)
process.on('message', async (next: HostOrder) => {
  const ended = following
  order = next
  following = follow(next)
  process.send?.(await ended)
})
await service.sync({ timeoutMs: 120_000 })
process.send?.(node.url)
