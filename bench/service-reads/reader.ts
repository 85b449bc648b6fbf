import { readFileSync } from 'node:fs'
import { nowUs } from '../chaos/linearizability/history.ts'
import type { Call } from './history.ts'

/** Reads the counter through the TypeScript SDK. reader.py does the same in Python. */

export interface ReaderOrder {
  readonly genesis: string
  readonly key: string
  readonly urls: readonly string[]
  readonly method: 'query' | 'invoke'
  readonly callers: number
  readonly warmUpSeconds: number
  readonly seconds: number
}

/** The second line of a reader's output. The first one marks the end of the warm-up. */
export interface ReaderResult {
  readonly calls: readonly Call[]
  readonly cpuMicros: number
}

const entry = 'etalon/client'
const { EtalonClient, readMemberKey }: typeof import('../../src/entries/client.ts') = await import(entry)
const { genesis, key, urls, method, callers, warmUpSeconds, seconds } = JSON.parse(process.argv[2] ?? '') as ReaderOrder
const identity = readMemberKey(readFileSync(key, 'utf8'))
const log = new EtalonClient({ genesis: JSON.parse(readFileSync(genesis, 'utf8')), urls, identity }).log('commands')

async function readFor(duration: number): Promise<Call[]> {
  const calls: Call[] = []
  const endUs = nowUs() + duration * 1e6
  const call = async (): Promise<void> => {
    for (let callUs = nowUs(); callUs < endUs; callUs = nowUs()) {
      const count = Number(Buffer.from(await log[method](new Uint8Array())).toString())
      calls.push([callUs, nowUs(), count])
    }
  }
  await Promise.all(Array.from({ length: callers }, call))
  return calls
}

await readFor(warmUpSeconds)
console.log('warm')
const before = process.cpuUsage()
const calls = await readFor(seconds)
const { user, system } = process.cpuUsage(before)
console.log(JSON.stringify({ calls, cpuMicros: user + system } satisfies ReaderResult))
