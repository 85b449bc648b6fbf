import { closeSync, existsSync, openSync, writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { eventually } from '../../support/processes.js'
import { RealNode } from '../../support/real-node.js'
import { ReplicaProcess } from '../../support/replica-process.js'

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
  node = await RealNode.create()
  writeFileSync(node.path('talker.mjs'), TALKER)
  talker = ['--import', pathToFileURL(node.path('talker.mjs')).href]
})
afterEach(() => node.close())

async function talk(replica: ReplicaProcess): Promise<void> {
  const before = await replica.metric(DROPPED)
  replica.child.kill('SIGUSR2')
  await eventually(async () => (await replica.metric(DROPPED)) > before, 'dropped lines')
}

describe('a replica whose log cannot be written', () => {
  it('keeps serving while the log reader stalls, reports how many lines it dropped, and flushes its last lines when it crashes', async () => {
    const replica = await new ReplicaProcess(node, talker, ['ignore', 'ignore', 'pipe']).started()
    replica.child.stderr?.pause()
    await talk(replica)
    const dropped = await replica.metric(DROPPED)
    replica.child.stderr?.resume()
    await eventually(() => replica.log.match(/^talk +\n/gm)?.length === LINES - dropped, 'the lines that waited')
    expect(replica.log).toContain(`"lines":${dropped},"msg":"dropped lines`)
    replica.child.kill('SIGWINCH')
    expect(await replica.closed).toEqual([1, null])
    expect(replica.log).toContain('last words')
  })

  it('shuts down gracefully with a closed standard output and a stalled standard error', async () => {
    const replica = new ReplicaProcess(node, talker)
    replica.child.stdout?.destroy()
    replica.child.stderr?.pause()
    await talk(await replica.started())
    replica.child.kill('SIGTERM')
    await eventually(() => replica.child.exitCode === 0, 'the exit')
  })

  it.skipIf(!existsSync('/dev/full'))('starts, serves and stops while its log goes to a full volume', async () => {
    const full = openSync('/dev/full', 'w')
    const replica = new ReplicaProcess(node, talker, ['ignore', full, full])
    closeSync(full)
    await talk(await replica.started())
    replica.child.kill('SIGTERM')
    expect(await replica.closed).toEqual([0, null])
  })
})
