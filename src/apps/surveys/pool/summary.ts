import { groupBy } from '../../../base/group-by.js'
import { counted } from '../../verify/fuel/report.js'
import { filesJson } from '../summary.js'
import type { PooledMember, PooledRefuel } from './pool.js'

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
  ['the fuel type (add --product FOLDER=KIND)', (it) => !it.hasProduct],
  ['a fuel that is sold by the litre', (it) => it.hasProduct && it.product === 'gas'],
  ['a volume', (it) => !(it.litres > 0)],
  ['an odometer', (it) => Number.isNaN(it.odometer)],
  ['a full tank or levels', (it) => it.isRound && Number.isNaN(it.rise)],
]

function lacksOf({ refuels, files, ignored }: PooledMember): string[] {
  if (refuels.length === 0) {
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
  for (const [note, { length }] of groupBy(
    logs.flatMap(({ notes }) => notes),
    (it) => it,
  )) {
    lacks.push(`usable levels in ${counted(length, 'log')} (${note})`)
  }
  return lacks
}

export function memberSummary(member: PooledMember): MemberSummary {
  const { folder, pseudonym, apps, refuels, files, ignored } = member
  return {
    folder,
    member: pseudonym,
    apps,
    refuels: refuels.length,
    withStation: refuels.filter(({ station }) => station !== undefined).length,
    withLevels: refuels.filter(({ rise }) => rise > 0).length,
    lacks: lacksOf(member),
    files: filesJson(files),
    ignored,
  }
}

/** Returns the station names that match nothing in the register, the most frequent first. */
export function unmatchedNames(
  members: readonly PooledMember[],
): { readonly name: string; readonly refuels: number }[] {
  const unmatched = members.flatMap(({ refuels }) =>
    refuels.filter((it) => it.station === undefined && it.stationName !== ''),
  )
  return [...groupBy(unmatched, ({ stationName }) => stationName)]
    .map(([name, { length }]) => ({ name, refuels: length }))
    .sort((a, b) => b.refuels - a.refuels)
}
