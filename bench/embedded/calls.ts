import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { lastCore } from '../process-family.js'
import { type Checkout, otherCheckout, ownCheckout } from '../report/checkout.js'
import { type Spread, spreadOf } from '../report/figures.js'

/** CPU time of ordinary embedded calls and queries, against another version. bench/README.md describes the method. */

const LOADS = {
  vouched: { callers: 200, calls: 60_000 },
  single: { callers: 1, calls: 1_500 },
  signed: { callers: 200, calls: 1_600 },
  query: { callers: 1, calls: 60_000 },
} as const

type Load = keyof typeof LOADS

interface CallCosts {
  readonly load: Load
  /** Median CPU time of one call in the other version, and in this one. */
  readonly beforeMicros: number
  readonly afterMicros: number
  readonly ratio: Spread
}

/** It imports the package of the checkout that it runs in. The first half is warm-up. */
const programOf = (load: Load): string => `
  const { startNetwork } = await import('etalon')
  const { defineContract } = await import('etalon/contracts')
  const idle = defineContract({ name: 'idle', methods: { call: { handler: () => 1 } }, queries: { ask: { handler: () => 1 } } })
  const { nodes, adminKey, stop } = await startNetwork({ replicas: 1, contracts: [idle], config: { checkContracts: false } })
  const handle = nodes[0].contract(idle, ${load === 'signed' ? "{ key: adminKey('nmi') }" : '{}'})
  const { callers, calls } = ${JSON.stringify(LOADS[load])}
  const caller = async () => { for (let i = 0; i < calls / callers; i++) await handle.${load === 'query' ? 'ask' : 'call'}() }
  const run = () => Promise.all(Array.from({ length: callers }, caller))
  await run()
  const start = process.cpuUsage()
  await run()
  const { user, system } = process.cpuUsage(start)
  await stop()
  console.log((user + system) / calls)`

async function microsPerCall({ root }: Checkout, load: Load): Promise<number> {
  const command = ['--cpu-list', lastCore(), process.execPath, '--input-type=module', '--eval', programOf(load)]
  const { stdout } = await promisify(execFile)('taskset', command, { cwd: root })
  return Number(stdout)
}

/** @param version a commit, or the folder of a checkout */
export async function benchCalls(version: string, pairs: number, say: (text: string) => void): Promise<object> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-calls-'))
  try {
    const [before, after] = [otherCheckout(version, folder, say), ownCheckout()]
    const loads: CallCosts[] = []
    for (const load of Object.keys(LOADS) as Load[]) {
      const times: (readonly [before: number, after: number])[] = []
      while (times.length < pairs)
        times.push(await Promise.all([microsPerCall(before, load), microsPerCall(after, load)]))
      loads.push({
        load,
        beforeMicros: Math.round(spreadOf(times.map(([micros]) => micros)).median),
        afterMicros: Math.round(spreadOf(times.map(([, micros]) => micros)).median),
        ratio: spreadOf(times.map(([old, now]) => now / old)),
      })
      say(JSON.stringify(loads.at(-1)))
    }
    return { before: before.name, after: after.name, pairs, node: process.versions.node, loads }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
