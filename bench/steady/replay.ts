import { ok } from 'node:assert/strict'
import { cpSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import type { Digest, Height } from '../../src/protocol/types/index.ts'
import { startMember } from './member.ts'
import { dataOf, readPart } from './stream.ts'

export interface ReplayOrder {
  /** A new folder for the ledger and the log. */
  readonly data: string
  readonly warmUpRounds: number
  readonly rounds: number
  /** File for a CPU profile of the measured rounds. */
  readonly profile: string | undefined
}

/** What the rounds after the warm-up have cost. */
export interface Cost {
  /** CPU time of all threads, µs. */
  readonly cpuMicros: number
  /** Peak memory of the process, MiB. */
  readonly rssMiB: number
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
  const member = await startMember(root, order.data, readPart(stream, 'origin'))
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
  const before = process.cpuUsage()
  await play(order.warmUpRounds, order.rounds)
  await member.stop()
  const { user, system } = process.cpuUsage(before)
  const rssMiB = process.resourceUsage().maxRSS / 1_024
  await endProfile?.()
  await meet()

  const ledger = await member.reopen()
  for (const [height, header] of headers) {
    const isWritten = ledger.record(height)?.sealed.hash === header && ledger.receipts(height) !== undefined
    ok(isWritten, `block ${height} must be in the ledger, with its body and receipts`)
  }
  await ledger.close()
  return { cpuMicros: user + system, rssMiB }
}
