import type { ArchiveRecord } from '../../metrology/rules/pki/archive.ts'
import type { TimeMs } from '../../protocol/types/index.ts'

/** The archives of all organizations, as `etalon status` and the dashboard show them. */

/**
 * Time without a closing before an archive counts as stopped.
 *
 * Gateways close once a day.
 * @limit ms. Beyond the limit: `etalon status` and the dashboard warn.
 */
export const CLOSING_PAUSE_MS_MAX = 172_800_000
/**
 * Maximum number of ended archives per organization that `etalon status` and the dashboard show.
 * @limit archives. Beyond the limit: The pki query `archive` returns older ones.
 */
const ENDED_ARCHIVES_MAX = 8
/**
 * Maximum number of organizations whose archives `etalon status` and the dashboard show.
 * @limit organizations. Beyond the limit: The pki query `archives` returns the rest.
 */
const ARCHIVE_OWNERS_MAX = 1_000

export type ListedArchive = ArchiveRecord & {
  /** Whether this is the current archive, and its next closing is overdue. */
  readonly stopped: boolean
}

/** Runs a `pki` query. */
type Query = (name: 'archives' | 'archive', args: object) => Promise<unknown>

/**
 * Lists each organization's current archive, followed by its most recently ended ones, newest first. The network must
 * run pki 2.2.0 or later.
 */
export async function listArchives(query: Query, nowMs: TimeMs): Promise<readonly ListedArchive[]> {
  const current: ArchiveRecord[] = []
  while (current.length < ARCHIVE_OWNERS_MAX) {
    const after = current.at(-1)?.organization
    const page = (await query('archives', after === undefined ? {} : { after })) as readonly ArchiveRecord[]
    if (page.length === 0) break
    current.push(...page.slice(0, ARCHIVE_OWNERS_MAX))
  }
  const all: ListedArchive[] = []
  for (const it of current) {
    const { organization, archive } = it
    const numbers = Array.from({ length: Math.min(archive - 1, ENDED_ARCHIVES_MAX) }, (_, i) => archive - 1 - i)
    const ended = await Promise.all(numbers.map((number) => query('archive', { organization, archive: number })))
    all.push({ ...it, stopped: nowMs - (it.last ?? it.opened).timeMs > CLOSING_PAUSE_MS_MAX })
    all.push(...ended.map((record) => ({ ...(record as ArchiveRecord), stopped: false })))
  }
  return all
}

/** Returns whether a replica's list of contract versions has pki 2.2.0 or later in force. */
export const runsPki22 = (versions: readonly { name: string; version: string; inForce: boolean }[] = []): boolean =>
  versions.some(({ name, version, inForce }) => inForce && name === 'pki' && !['2.0.0', '2.1.0'].includes(version))
