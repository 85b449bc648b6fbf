import { readFileSync } from 'node:fs'
import { rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { syncFolderInBackground } from '../../platform/files.ts'
import { OWNER_ONLY } from '../../platform/private-files.ts'
import type { Database } from '../level/database.ts'

export const DAMAGE_NOTE = 'DAMAGE'
export const SCRUB_NOTE = 'SCRUB'

export type NoteName = typeof DAMAGE_NOTE | typeof SCRUB_NOTE

/**
 * Small JSON files about the condition of a ledger. They are stored beside LevelDB's files, so they can be written when
 * LevelDB cannot. A lost note only delays a repair until the damage is found again.
 */
export interface Notes {
  /** Returns a note's fields, or an empty object if the note is missing or unreadable. */
  read(name: NoteName): Readonly<Record<string, unknown>>
  /** Replaces a note durably, or deletes it. */
  write(name: NoteName, note: object | undefined): Promise<void>
}

export function notesIn(ledger: string): Notes {
  return {
    read(name) {
      try {
        return { ...JSON.parse(readFileSync(join(ledger, name), 'utf8')) }
      } catch {
        return {}
      }
    },
    async write(name, note) {
      const path = join(ledger, name)
      if (note === undefined) return await rm(path, { force: true })
      await writeFile(`${path}.new`, `${JSON.stringify(note)}\n`, { mode: OWNER_ONLY, flush: true })
      await rename(`${path}.new`, path)
      await syncFolderInBackground(path)
    },
  }
}

const inMemory = new WeakMap<Database, Map<NoteName, object | undefined>>()

/** Returns in-memory notes for a database that has no folder. They last as long as the database object. */
export function notesOf(database: Database): Notes {
  const notes = inMemory.get(database) ?? new Map<NoteName, object | undefined>()
  inMemory.set(database, notes)
  return {
    read: (name) => ({ ...notes.get(name) }),
    write: async (name, note) => void notes.set(name, note),
  }
}
