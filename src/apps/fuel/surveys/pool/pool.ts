import { basename, join } from 'node:path'
import { usage } from '../../../../base/errors.ts'
import { DAY_MS } from '../../../../base/units.ts'
import { csvLine } from '../../../../metrology/formats/spreadsheet.ts'
import type { Say } from '../../../reporting/index.ts'
import { badTable, dateOrderOption } from '../../../tables/index.ts'
import { plainText } from '../../readers/columns.ts'
import type { LoggedRefuel } from '../../readers/drivers/fuel-log.ts'
import { namedProducts, productReader } from '../../readers/products.ts'
import { withPump } from '../../readers/pumps.ts'
import { READING } from '../../readers/reading.ts'
import { inOrder } from '../../readers/refuel.ts'
import type { LocatedStation, RegisterEntry } from '../../readers/register.ts'
import type { StatementOptions } from '../../readers/statement.ts'
import { STATEMENT_ROWS_MAX } from '../../readers/statement-rows.ts'
import { listFolder, type Member, readMember } from './member.ts'
import { StationFinder } from './stations.ts'

/** Turns the folders of a club's members into one statement, without names, plates, notes or positions. */

/** Minimum number of identical refuels for two folders to count as copies. */
const COPIES_MIN = 3

export interface PooledRefuel extends LoggedRefuel {
  readonly station: RegisterEntry | undefined
}

export interface PooledMember extends Member {
  /** `null` if the member has no refuels. */
  readonly pseudonym: string | null
  readonly refuels: readonly PooledRefuel[]
}

type PoolOptions = Pick<StatementOptions, 'product' | 'dates'>

/**
 * @param say called for each skipped file or folder
 * @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage`
 */
export async function readPool(
  folder: string,
  stations: readonly LocatedStation[],
  options: PoolOptions,
  say: Say,
): Promise<PooledMember[]> {
  const members = await readMembers(folder, options, say)
  refuseCopies(folder, members)
  // Number members by their first refuel, because alphabetical order would hint at their names.
  const firsts = members.flatMap(({ refuels }) => refuels[0] ?? []).sort(inOrder)
  const pseudonyms = new Map<LoggedRefuel | undefined, string>(firsts.map((it, i) => [it, `m${i + 1}`]))
  const finder = new StationFinder(stations)
  return members.map((member) => ({
    ...member,
    pseudonym: pseudonyms.get(member.refuels[0]) ?? null,
    refuels: member.refuels.map((it) => {
      const station = finder.find(it)
      // A pump's number means nothing without its station.
      return { ...withPump(it, station && it.pump), station }
    }),
  }))
}

async function readMembers(folder: string, { product = [], dates }: PoolOptions, say: Say): Promise<Member[]> {
  const [order, named, byName] = [dateOrderOption(dates), namedProducts(product), productReader(product, READING)]
  const { files, folders } = listFolder(folder)
  if (folders.length === 0)
    throw usage(`${folder} has no folders`, "Put each member's files into a folder of their own.")
  for (const path of files) say(`${path} was not read, because it is in no member's folder`)
  const members: Member[] = []
  let rows = 0
  for (const path of folders) {
    const usual = named.get(plainText(basename(path))) ?? named.get('')
    const member = await readMember(path, { order, productOf: (name) => (name === '' ? usual : byName(name)) })
    members.push(member)
    rows += member.refuels.length
    if (rows > STATEMENT_ROWS_MAX)
      throw badTable(`the members have more than ${STATEMENT_ROWS_MAX} refuels`, 'Pool each region by itself.')
  }
  const problems = members.flatMap((it) => it.problems)
  const fatal = rows === 0 ? problems.pop() : undefined
  for (const { message, remedy } of problems) say(`left out: ${message}. ${remedy}`)
  if (fatal !== undefined) throw fatal
  return members
}

/**
 * Throws if two members' folders contain the same refuels, because that car would count twice. Refuels are compared by
 * day and volume, which stay the same when a log is imported into another app.
 */
function refuseCopies(folder: string, members: readonly Member[]): void {
  const saleOf = ({ timeMs, litres }: LoggedRefuel): string => `${Math.floor(timeMs / DAY_MS)} ${litres.toFixed(2)}`
  const exact = sharedRefuels(members, (it) =>
    it.odometer > 0 ? `${saleOf(it)} ${Math.round(it.odometer)}` : undefined,
  )
  // Compare again without the odometer, which a cheating member could have edited. Skip whole-litre volumes and partial
  // fills here, because they often match by chance.
  const alike = sharedRefuels(members, (it) => (it.isRound || Number.isInteger(it.litres) ? undefined : saleOf(it)))
  const copy = exact[0] ?? alike.find(({ pair, count }) => pair.some(({ refuels }) => 2 * count >= refuels.length))
  if (copy === undefined) return
  const both = copy.pair.map((it) => join(folder, it.folder)).join(' and ')
  throw badTable(`${both} have the same refuels (${copy.count} of them)`, 'Keep each car in one folder only.')
}

interface Overlap {
  readonly pair: readonly Member[]
  readonly count: number
}

/** Returns the pairs of members who have at least `COPIES_MIN` keys in common. */
function sharedRefuels(members: readonly Member[], keyOf: (refuel: LoggedRefuel) => string | undefined): Overlap[] {
  const owners = new Map<string, readonly Member[]>()
  const overlaps: Overlap[] = []
  for (const member of members) {
    const keys = [...new Set(member.refuels.flatMap((it) => keyOf(it) ?? []))]
    const others = keys.flatMap((key) => owners.get(key) ?? [])
    for (const [other, { length }] of Map.groupBy(others, (it) => it)) {
      if (length >= COPIES_MIN) overlaps.push({ pair: [other, member], count: length })
    }
    for (const key of keys) owners.set(key, [...(owners.get(key) ?? []), member])
  }
  return overlaps
}

const HEADER =
  'member,vehicle,date,product,litres,full,odometer,level before,level after,station id,station,address,city,tax id'

/**
 * Returns the pooled statement as CSV. Refuels without a station are kept, because consumption is measured from one
 * refuel to the next. The `pump` column exists only if a refuel has a pump.
 */
export function poolText(members: readonly PooledMember[]): string {
  const numberOf = ({ pseudonym }: PooledMember): number => Number(pseudonym?.slice(1) ?? 0)
  const fixed = (value: number, digits: number): string =>
    Number.isNaN(value) ? '' : String(Number(value.toFixed(digits)))
  const hasPumps = members.some(({ refuels }) => refuels.some((it) => it.pump !== undefined))
  const lines = members
    .toSorted((a, b) => numberOf(a) - numberOf(b))
    .flatMap(({ pseudonym, refuels }) =>
      refuels.map((it, i) => {
        const { id = '', name = '', address = '', city = '', taxId = '' } = it.station ?? {}
        const date = new Date(it.timeMs).toISOString().slice(0, 16).replace('T', ' ')
        const product = it.product === 'gas' ? 'LPG/CNG' : it.product
        // The survey drops rows without a product, so the row that follows such a row must be marked as following a
        // gap.
        const isFirst = it.followsGap === true || (it.hasProduct && refuels[i - 1]?.hasProduct === false)
        const full = it.isRound ? 'no' : isFirst ? 'first' : 'yes'
        const readings = [fixed(it.odometer, 1), fixed(it.level - it.rise, 2), fixed(it.level, 2)]
        const own = [pseudonym, pseudonym, date, it.hasProduct ? product : '', fixed(it.litres, 3), full, ...readings]
        return `${own.join()},${csvLine([id, name, address, city, taxId, ...(hasPumps ? [it.pump ?? ''] : [])], ',')}`
      }),
    )
  // Excel needs the byte order mark to detect UTF-8.
  return `\uFEFF${HEADER}${hasPumps ? ',pump' : ''}\r\n${lines.join('')}`
}
