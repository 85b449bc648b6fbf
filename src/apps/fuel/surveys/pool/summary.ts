import { basename } from 'node:path'
import { quoted, REPEATED_HEADER } from '../../../tables/index.ts'
import { REPEATED_ROW } from '../../readers/left-out.ts'
import { counted } from '../../reports/report.ts'
import { sumOf } from '../statistics.ts'
import { filesJson } from '../summary.ts'
import type { PooledMember, PooledRefuel } from './pool.ts'

/** Tells a club what each member contributes, and what their files lack. */

export interface MemberSummary {
  readonly folder: string
  readonly member: string | null
  readonly apps: readonly string[]
  readonly refuels: number
  readonly withStation: number
  readonly withLevels: number
  readonly lacks: readonly string[]
  readonly files: ReturnType<typeof filesJson>
  readonly ignored: readonly string[]
}

const DEFECTS: readonly (readonly [string, (refuel: PooledRefuel) => boolean])[] = [
  ['a position or station name', (it) => it.position === undefined && it.stationName === ''],
  ['a match in the register', (it) => it.station === undefined && (it.position !== undefined || it.stationName !== '')],
  ['the fuel type (add --product FOLDER=KIND)', (it) => !it.hasProduct && it.unknownProduct === undefined],
  ['a fuel that is sold by the litre', (it) => it.hasProduct && it.product === 'gas'],
  ['a volume', (it) => !(it.litres > 0)],
  ['an odometer', (it) => Number.isNaN(it.odometer)],
  ['a full tank or levels', (it) => it.isRound && Number.isNaN(it.rise)],
]

function lacksOf({ refuels, files, ignored, problems }: PooledMember): string[] {
  if (refuels.length === 0) {
    if (problems.length > 0) return []
    return [
      `the CSV export of a fuel-log app${ignored.length === 0 ? '' : ` (${counted(ignored.length, 'other file')} not read)`}`,
    ]
  }
  const lacks = DEFECTS.flatMap(([what, isLacking]) => {
    const count = refuels.filter(isLacking).length
    return count === 0 ? [] : `${what} in ${counted(count, 'refuel')}`
  })
  if (new Set(refuels.flatMap(({ station }) => station ?? [])).size === 1)
    lacks.push('a second station to compare with')
  const logs = files.filter(({ isLog }) => isLog)
  if (logs.length === 0) lacks.push('OBD logs')
  else if (refuels.every(({ rise }) => Number.isNaN(rise)))
    lacks.push('an OBD log from just before to just after a refuel')
  return lacks
}

const PICTURE_NAME = /\.(?:jpe?g|png|hei[cf]|webp|gif|pdf)$/i
/** Dropping a row for these reasons loses no information. */
const NO_LOSS: ReadonlySet<string> = new Set([REPEATED_ROW, REPEATED_HEADER])

/** Lists what the readers dropped or did not understand in a member's files, except pictures and repeated rows. */
function lossesOf({ refuels, files, ignored, problems }: PooledMember): string[] {
  const losses = problems.map(({ message }) => `what was left out (${message})`)
  const unread = refuels.length === 0 ? [] : ignored.filter((it) => !PICTURE_NAME.test(it))
  if (unread.length > 0) losses.push(`${nameOf(unread)} (not a CSV, xlsx or ZIP file)`)
  for (const [name, { length }] of Map.groupBy(refuels, (it) => it.unknownProduct)) {
    if (name !== undefined)
      losses.push(`the kind of ${quoted(name)} (add --product NAME=KIND) in ${counted(length, 'refuel')}`)
  }
  const notes = files.flatMap(({ path, isLog, notes }) => notes.map((note) => ({ path, isLog, note })))
  for (const [note, some] of Map.groupBy(notes, (it) => it.note)) {
    const what = some[0]?.isLog ? `usable levels in ${counted(some.length, 'log')}` : `columns of ${pathsOf(some)}`
    losses.push(`${what} (${note})`)
  }
  const dropped = files.flatMap(({ path, leftOut }) => leftOut.reasons.map((it) => ({ ...it, path })))
  for (const [reason, some] of Map.groupBy(dropped, (it) => it.reason)) {
    const rows = sumOf(some, (it) => it.count)
    if (!NO_LOSS.has(reason)) losses.push(`${counted(rows, 'row')} of ${pathsOf(some)} (${reason})`)
  }
  return losses
}

const nameOf = ([first = '', ...others]: readonly string[]): string =>
  basename(first) + (others.length === 0 ? '' : ` and ${counted(others.length, 'other file')}`)
const pathsOf = (some: readonly { readonly path: string }[]): string => nameOf(some.map(({ path }) => path))

export function memberSummary(member: PooledMember): MemberSummary {
  const { folder, pseudonym, apps, refuels, files, ignored } = member
  return {
    folder,
    member: pseudonym,
    apps,
    refuels: refuels.length,
    withStation: refuels.filter(({ station }) => station !== undefined).length,
    withLevels: refuels.filter(({ rise }) => rise > 0).length,
    lacks: [...lacksOf(member), ...lossesOf(member)],
    files: filesJson(files),
    ignored,
  }
}

/**
 * Returns the station names of the refuels that could not be matched to a station in the register, the most frequent
 * first.
 */
export function unmatchedNames(
  members: readonly PooledMember[],
): { readonly name: string; readonly refuels: number }[] {
  const unmatched = members.flatMap(({ refuels }) =>
    refuels.filter((it) => it.station === undefined && it.stationName !== ''),
  )
  return [...Map.groupBy(unmatched, ({ stationName }) => stationName)]
    .map(([name, { length }]) => ({ name, refuels: length }))
    .sort((a, b) => b.refuels - a.refuels)
}
