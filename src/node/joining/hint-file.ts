import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readBounded, SETUP_FILE_BYTES_MAX } from '../../platform/bounded-file.ts'
import { OWNER_ONLY } from '../../platform/private-files.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import { isPeerAddress } from '../config/index.ts'

/** The `addresses` file has one hint per line. Lines written by release 0.7.0 have only the first two fields. */

/** An address at which a peer has authenticated with its transport key. */
export interface Hint {
  readonly peerId: string
  readonly address: string
  readonly provenMs: TimeMs
  /** Who reported it: a peer id, or an address or URL from the config. */
  readonly source: string
}

/** Returns whether the peer reported this address itself. */
export const isAnnounced = ({ peerId, source }: Hint): boolean => source === peerId

const pathIn = (data: string): string => join(data, 'addresses')

/**
 * Reads the hints in a data folder. Unreadable content is skipped, and found again by a search. A missing or
 * future timestamp is replaced with the current time.
 */
export function readHints(data: string, countMax: number, nowMs: TimeMs): readonly Hint[] {
  try {
    const lines = readBounded(pathIn(data), SETUP_FILE_BYTES_MAX).toString().split('\n', countMax)
    return lines.flatMap((line): Hint[] => {
      const [peerId = '', address, time, source = 'unknown'] = line.trim().split(' ')
      const provenMs = Number(time) < nowMs ? Number(time) : nowMs
      return isPeerAddress(address) ? [{ peerId, address, provenMs, source }] : []
    })
  } catch {
    return []
  }
}

export function writeHints(data: string, hints: readonly Hint[]): void {
  const lines = hints.map(({ peerId, address, provenMs, source }) => `${peerId} ${address} ${provenMs} ${source}\n`)
  try {
    // A sync would block the event loop. The rename keeps the old addresses if the write fails or is interrupted.
    writeFileSync(`${pathIn(data)}.new`, lines.join(''), { mode: OWNER_ONLY })
    renameSync(`${pathIn(data)}.new`, pathIn(data))
  } catch {
    // Ignore the failure, which may be due to a full disk. The replica just repeats the search after its next start.
  }
}
