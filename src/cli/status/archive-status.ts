import type { Row } from '../../apps/operations/index.ts'
import { type ListedArchive, listArchives, runsPki22 } from '../../apps/records/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import { queryWith } from '../../client/transport/ask.ts'
import { TokenWithheld } from '../../client/transport/bearer-token.ts'
import type { QueryResult } from '../../node/api/index.ts'
import { allowingStale } from '../../protocol/codec/stale-header.ts'
import type { NetworkOptions } from '../command.ts'
import { askingAs } from '../connect/read-access.ts'
import { errorDocument } from '../output.ts'
import { columns } from '../table.ts'

/** The archives section of `etalon status`. It never throws, because the command is needed most when replicas fail. */

/**
 * Time limit for listing archives in `etalon status`.
 * @limit ms. Beyond the limit: The command reports that archives are not shown.
 */
const LISTING_MS_MAX = 20_000

/**
 * Lists the archives from the replica with the highest final block, skipping those that refuse for lack of the token.
 * If that fails, `note` gives the reason. The result is empty if no replica responded, or if that replica does not run
 * pki 2.2.0 or later.
 */
export async function archivesOf(
  rows: readonly Row[],
  options: NetworkOptions,
): Promise<{
  readonly archives?: readonly ListedArchive[]
  readonly lines?: readonly string[]
  readonly note?: string
}> {
  const [best, ...rest] = rows.filter((row) => 'status' in row).sort((a, b) => b.status.finalized - a.status.finalized)
  if (best === undefined || !runsPki22(best.status.contractVersions)) return {}
  try {
    const ask = askingAs(options)
    const endMs = performance.now() + LISTING_MS_MAX
    const archives = await listArchives(async (name, args) => {
      if (performance.now() > endMs) throw new EtalonError('client/unreachable', `${best.url} is too slow`)
      return ((await ask(best.url, allowingStale(`/v1/query/pki/${name}`), queryWith(args))) as QueryResult).value
    }, Date.now())
    // Format inside the `try`, so that a malformed record cannot fail the command.
    return { archives, lines: archiveLines(archives) }
  } catch (error) {
    if (error instanceof TokenWithheld && rest.length > 0) return archivesOf(rest, options)
    const { code } = errorDocument(error)
    const cause = code === 'api/unauthorized' ? 'only members may read them; add --key FILE' : code
    return { note: `archives are not shown: ${cause}` }
  }
}

function archiveLines(archives: readonly ListedArchive[]): readonly string[] {
  if (archives.length === 0) return []
  const rows = archives.map(({ organization, archive, opened, ended, last, stopped }) => [
    `${organization} ${archive}`,
    ended === null ? (stopped ? 'STOPPED' : 'current') : `ended ${timeText(ended.timeMs)}`,
    timeText(opened.timeMs),
    String(last?.closing ?? 0),
    last === null ? '-' : timeText(last.timeMs),
  ])
  const warnings = archives
    .filter(({ stopped }) => stopped)
    .map(
      ({ organization, archive, opened, last }) =>
        `warning: archive ${archive} of ${organization} has had no closing since ${timeText((last ?? opened).timeMs)}; later records cannot be proven in a series until its gateway makes a new closing`,
    )
  return ['', columns([['archive', 'state', 'opened', 'closings', 'last closing'], ...rows]), ...warnings]
}
