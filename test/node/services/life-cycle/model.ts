import { defineLog } from '../../../../src/contracts/index.ts'
import { decodeReceipt } from '../../../../src/protocol/codec/block.ts'
import { LOG_METHOD, unpackCommands } from '../../../../src/protocol/codec/commands.ts'
import type { ReplicaEvent } from '../../../../src/replica/index.ts'
import { textOf } from '../../../support/replicated.ts'

export const LOG = 'stock'
/** The log's versions, in the order in which votes introduce them. */
export const VERSIONS = [
  defineLog({ name: LOG, checkpointEvery: 6 }),
  defineLog({ name: LOG, version: '2.0.0', checkpointEvery: 5 }),
  defineLog({ name: LOG, version: '3.0.0', checkpointEvery: 8 }),
] as const

/** What the founders' databases held before the log began. No replay of the log brings these rows back. */
export const FOUNDING_ROWS: readonly string[] = Array.from({ length: 24 }, (_, i) => `a row from before the log, ${i}`)

/** Returns the row that a command adds. */
export const rowOf = (command: string, version: string): string => `${command} under ${version}`

/** The state that every correct service must have: the founding rows, and one row for each ordered command. */
export class Model {
  /** The highest height that was ever final. */
  highest = 0
  #commands = new Map<number, readonly string[]>()
  #versions = [{ from: 0, version: VERSIONS[0].version }]

  /** Takes the commands from the replicas' final blocks, so it relies on consensus, but on no service. */
  observe(event: ReplicaEvent): void {
    if (event.kind !== 'final') return
    const { executed, receipts, sealed } = event.staged
    this.highest = Math.max(this.highest, sealed.header.height)
    const commands = executed
      .filter(({ contract, method }, i) => contract === LOG && method === LOG_METHOD && isDone(receipts[i]))
      .flatMap(({ args }) => unpackCommands(args)?.map(textOf) ?? [])
    if (commands.length > 0) this.#commands.set(sealed.header.height, commands)
  }

  switchVersion(from: number, version: string): void {
    this.#versions.push({ from, version })
  }

  /** Forgets the blocks that a recovery abandons. */
  dropAbove(base: number): void {
    this.#commands = new Map([...this.#commands].filter(([height]) => height <= base))
    this.#versions = this.#versions.filter(({ from }) => from <= base)
  }

  versionAt(height: number): string {
    return this.#versions.findLast(({ from }) => from <= height)?.version as string
  }

  rowsAt(height = Number.POSITIVE_INFINITY): readonly string[] {
    const blocks = [...this.#commands].filter(([at]) => at <= height).sort(([a], [b]) => a - b)
    const rows = blocks.flatMap(([at, commands]) => commands.map((command) => rowOf(command, this.versionAt(at))))
    return [...FOUNDING_ROWS, ...rows]
  }
}

const isDone = (receipt: Uint8Array | undefined): boolean => decodeReceipt(receipt as Uint8Array)?.status === 'done'
