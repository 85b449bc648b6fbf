import { closeSync, existsSync, openSync, writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { soleNode } from '../../support/real-network.ts'
import { etalonStart, MAIN, type RealNode } from '../../support/real-node.ts'

const LINES = 4_000
const DROPPED = 'etalon_log_lines_dropped_total'

/** Writes 4 MB to each stream on SIGUSR2, as a talkative library would, and crashes on SIGWINCH. */
const TALKER = `
const talk = () => { for (let i = 0; i < ${LINES}; i++) for (const out of [process.stdout, process.stderr]) out.write('talk'.padEnd(999) + '\\n') }
process.on('SIGUSR2', talk)
process.on('SIGWINCH', () => { talk(); console.error('last words'); throw new Error('planted crash') })`

let node: RealNode
let talker: string[]

beforeEach(async () => {
  node = await soleNode()
  writeFileSync(node.path('talker.mjs'), TALKER)
  talker = etalonStart(MAIN, '--import', pathToFileURL(node.path('talker.mjs')).href)
})
afterEach(() => node.network.close())

async function metric({ url }: RealNode, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text()
  return Number(new RegExp(`^${name} (.+)$`, 'm').exec(text)?.[1])
}

async function talk(replica: RealNode): Promise<void> {
  const before = await metric(replica, DROPPED)
  replica.child?.kill('SIGUSR2')
  await eventually(async () => (await metric(replica, DROPPED)) > before, 'dropped lines')
}

describe('a replica whose log cannot be written', () => {
  it('keeps serving while the log reader stalls, reports how many lines it dropped, and flushes its last lines when it crashes', async () => {
    const replica = await node.spawn(talker, ['ignore', 'pipe'])
    replica.child?.stderr?.pause()
    await talk(replica)
    const dropped = await metric(replica, DROPPED)
    replica.child?.stderr?.resume()
    await eventually(() => replica.log.match(/^talk +\n/gm)?.length === LINES - dropped, 'the lines that waited')
    expect(replica.log).toContain(`"lines":${dropped},"msg":"dropped lines`)
    replica.child?.kill('SIGWINCH')
    expect(await replica.closed).toEqual([1, null])
    expect(replica.log).toContain('last words')
  })

  it('shuts down gracefully with a closed standard output and a stalled standard error', async () => {
    const started = node.spawn(talker)
    node.child?.stdout?.destroy()
    node.child?.stderr?.pause()
    await talk(await started)
    node.child?.kill('SIGTERM')
    await eventually(() => node.child?.exitCode === 0, 'the exit')
  })

  it.skipIf(!existsSync('/dev/full'))('starts, serves and stops while its log goes to a full volume', async () => {
    const full = openSync('/dev/full', 'w')
    const replica = await node.spawn(talker, [full, full]).finally(() => closeSync(full))
    await talk(replica)
    replica.child?.kill('SIGTERM')
    expect(await replica.closed).toEqual([0, null])
  })
})
