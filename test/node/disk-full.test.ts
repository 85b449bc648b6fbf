import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { readConfig } from '../../src/node/config/config.ts'
import { VoterForwarder } from '../../src/node/forwarding/forwarder.ts'
import { RestartingNode } from '../../src/node/restarting-node.ts'
import { silent, until } from '../support/in-process.ts'
import { soleNode } from '../support/real-network.ts'

/** A real full file system (consensus.md, rule D5). The test needs the right to mount one. */

const MIB = 1024 * 1024
const files = await soleNode()
const disk = join(files.network.folder, 'disk')
mkdirSync(disk)
const isMounted = mountSmallDisk()
let node: RestartingNode | undefined

function mountSmallDisk(): boolean {
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=64m', 'tmpfs', disk], { stdio: 'ignore' })
    return true
  } catch {
    console.warn('skipped: this process may not mount a file system')
    return false
  }
}

afterEach(async () => {
  try {
    await node?.stop()
  } finally {
    vi.restoreAllMocks()
    if (isMounted) execFileSync('umount', [disk])
    await files.network.close()
  }
})

/** Leaves this many bytes free. */
function fill(path: string, freeBytes: number): void {
  const { bavail, bsize } = statfsSync(disk)
  writeFileSync(path, Buffer.alloc(Math.max(0, bavail * bsize - freeBytes), 1))
}

it.skipIf(!isMounted)(
  'a replica refuses clients on a nearly full disk, halts on a full one, and resumes by itself',
  async () => {
    files.configure({ data: join(disk, 'data'), diskFreeBytesMin: 8 * MIB })
    const halts: unknown[] = []
    const [watch, close] = [vi.spyOn(VoterForwarder.prototype, 'watch'), vi.spyOn(VoterForwarder.prototype, 'close')]
    node = await RestartingNode.start(readConfig(files.path('config.json')), {
      logger: silent,
      onHalt: (error) => halts.push(error),
    })
    const running = () => node?.node
    const status = () => running()?.replica.status()
    const append = async (text: string) => {
      if (running() === undefined) throw new Error('the node is being opened')
      return await files.append(text)
    }
    const { url } = running() ?? {}
    const first = await append('before')
    const ballast = join(disk, 'ballast')

    fill(ballast, 4 * MIB)
    await until(() => status()?.problem?.startsWith('replica/disk-full') === true, 'the shortage to be seen')
    expect(status()?.health).toBe('running')
    await expect(append('refused')).rejects.toMatchObject({ code: 'replica/disk-full' })
    expect((await fetch(`${url}/v1/health`)).status).toBe(503)

    // The disk fills up between two checks, while clients are served.
    while (status()?.health !== 'halted') {
      rmSync(ballast)
      await until(() => status()?.problem === undefined, 'room')
      let ended = 0
      for (let i = 0; i < 20; i++) {
        append(`${i}`.repeat(2_000))
          .catch(() => undefined)
          .finally(() => (ended += 1))
      }
      // On a fast machine, all may have ended between two looks. Then the next round tries again.
      await until(() => status()?.waiting !== 0 || ended === 20, 'a transaction to be taken')
      fill(ballast, 0)
      await until(() => status()?.health === 'halted' || status()?.waiting === 0, 'the outcome')
    }
    expect(await (await fetch(`${url}/v1/status`)).json()).toMatchObject({
      health: 'halted',
      problem: expect.stringMatching(/^replica\/disk-full: .*resumes by itself/),
    })

    rmSync(ballast)
    await until(() => status()?.health === 'running', 'the restart')
    expect(running()?.url).toBe(url)
    await until(() => status()?.silent === undefined, 'it votes')
    const last = await append('after')
    expect(last.height).toBeGreaterThan(first.height)
    expect(running()?.ledger.header(first.height)).toBeDefined()
    expect(halts).toEqual([])
    expect(readFileSync(join(disk, 'data', 'wal.reserve')).length).toBeGreaterThan(16 * MIB)
    // A timer of the halted node would keep the process alive.
    await node.stop()
    expect(watch.mock.contexts.filter((it) => !close.mock.contexts.includes(it))).toHaveLength(0)
  },
)
