import { ok } from 'node:assert/strict'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import type { Digest, Height } from '../../src/protocol/types/index.ts'
import { startMember } from './member.ts'
import { dataOf, readPart } from './stream.ts'

export interface ReplayOrder {
  /** A new folder for the ledger and the log. */
  readonly data: string
  readonly workers: number
  readonly warmUpRounds: number
  readonly rounds: number
  /** File for a CPU profile of the measured rounds. */
  readonly profile: string | undefined
}

/** What the rounds after the warm-up have cost. */
export interface Cost {
  /** CPU time of all threads, µs. */
  readonly cpuMicros: number
  /** CPU time of the main thread, µs. */
  readonly mainMicros: number
  /** Bytes passed to system calls that write, including those of LevelDB's compactions. */
  readonly writtenBytes: number
  /** Peak memory of the process, MiB. */
  readonly rssMiB: number
}

/** Returns what this process has used since it started. */
function usage(): Omit<Cost, 'rssMiB'> {
  const [all, main] = [process.cpuUsage(), process.threadCpuUsage()]
  const writtenBytes = Number(/^wchar: (\d+)$/m.exec(readFileSync('/proc/self/io', 'utf8'))?.[1])
  return { cpuMicros: all.user + all.system, mainMicros: main.user + main.system, writtenBytes }
}

/** Returns a function that ends the profile and writes it. */
async function startProfile(file: string): Promise<() => Promise<void>> {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.start')
  return async () => writeFileSync(file, JSON.stringify((await session.post('Profiler.stop')).profile))
}

/**
 * Feeds a stream to the replica of the build in `root`.
 * @param meet waits for the other build
 * @throws AssertionError unless the replica finalizes and writes every block with the recorded header
 */
export async function replay(
  root: string,
  stream: string,
  order: ReplayOrder,
  meet: () => Promise<void>,
): Promise<Cost> {
  cpSync(dataOf(stream), order.data, { recursive: true })
  const member = await startMember({
    root,
    data: order.data,
    origin: readPart(stream, 'origin'),
    workers: order.workers,
  })
  const headers = new Map<Height, Digest>()
  const play = async (from: number, to: number): Promise<void> => {
    for (let round = from; round < to; round++) {
      await meet()
      for (const block of readPart(stream, round)) {
        await member.submit(block)
        const { header } = await member.execute(block.frames)
        ok(header === block.header, `block ${block.height} must have the recorded header`)
        await member.finalize(block.accepts, header)
        headers.set(block.height, header)
      }
    }
  }
  await play(0, order.warmUpRounds)
  const endProfile = order.profile === undefined ? undefined : await startProfile(order.profile)
  const before = usage()
  await play(order.warmUpRounds, order.rounds)
  await member.stop()
  const after = usage()
  const rssMiB = process.resourceUsage().maxRSS / 1_024
  await endProfile?.()
  await meet()

  const ledger = await member.reopen()
  for (const [height, header] of headers) {
    const isWritten = ledger.record(height)?.sealed.hash === header && ledger.receipts(height) !== undefined
    ok(isWritten, `block ${height} must be in the ledger, with its body and receipts`)
  }
  await ledger.close()
  return {
    cpuMicros: after.cpuMicros - before.cpuMicros,
    mainMicros: after.mainMicros - before.mainMicros,
    writtenBytes: after.writtenBytes - before.writtenBytes,
    rssMiB,
  }
}
