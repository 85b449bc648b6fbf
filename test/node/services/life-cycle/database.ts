import { buffer } from 'node:stream/consumers'
import type { LogBlock, LogPosition } from '../../../../src/index.ts'
import type { SavedState, VersionedPosition } from '../../../../src/node/services/types.ts'
import { textOf } from '../../../support/replicated.ts'
import { rowOf } from './model.ts'

/** How `save` returns the state. All give the same bytes. */
export const SAVE_STYLES = ['array', 'live-iterable', 'snapshot'] as const
export type SaveStyle = (typeof SAVE_STYLES)[number]

/** Each version has its own format, so a checkpoint can only be read with the version that wrote it. */
const separatorOf = (version: string): string => `\n${version}>`

/** Reads the rows as late as it can. The count makes the first chunk differ from that of the previous checkpoint. */
function* partsOf(rows: readonly string[], version: string): Generator<Uint8Array> {
  yield Buffer.from(String(rows.length).padStart(6))
  for (const row of rows) yield Buffer.from(separatorOf(version) + row)
}

async function* snapshotOf(rows: readonly string[], version: string): AsyncGenerator<Uint8Array> {
  yield* partsOf([...rows], version)
}

/** A service's own database, which outlives the service. */
export class Database {
  rows: string[]
  position: LogPosition | undefined
  /** Whether a row was edited since the state was last replaced. */
  isEdited = false
  /** Whether the node has what it needs to notice that edit. */
  mustHalt = false

  constructor(rows: readonly string[] = [], position?: LogPosition) {
    this.rows = [...rows]
    this.position = position
  }

  copy(): Database {
    return new Database(this.rows, this.position)
  }

  edit(): void {
    this.rows[0] = 'an edited row'
    this.isEdited = true
  }

  /** Replies to each command with the index of its row. */
  apply({ height, hash, version, commands }: LogBlock): number[] {
    this.position = { height, hash }
    return commands.map(({ bytes }) => this.rows.push(rowOf(textOf(bytes), version)) - 1)
  }

  save(style: SaveStyle, { version }: VersionedPosition): SavedState {
    if (style === 'snapshot') return snapshotOf(this.rows, version)
    const parts = partsOf(this.rows, version)
    return style === 'array' ? Buffer.concat([...parts]) : parts
  }

  async load(bytes: AsyncIterable<Uint8Array>, { height, hash, version }: VersionedPosition): Promise<void> {
    const text = textOf(await buffer(bytes))
    this.rows = text.split(separatorOf(version)).slice(1)
    this.position = { height, hash }
    this.isEdited = false
    this.mustHalt = false
  }
}
