import { badTable, plainTitle, quoted, type Row } from '../../tables/index.ts'
import { Columns, type Forms, type Titles } from './columns.ts'
import { PLACE_FORMS, PLACE_TITLES } from './places.ts'
import { isBicoTitle, isNozzleTitle, isPumpTitle } from './pumps.ts'
import type { Reading } from './reading.ts'

/** The columns of a statement. */

/**
 * The column titles for each role. Reports made by release 0.4.0 depend on exactly these titles, so add new titles to
 * `FORMS` instead.
 */
export const TITLES = {
  vehicle: 'vehicle id, placa, vehicle, veiculo, plate, license plate, kennzeichen, targa, device id, device',
  date: 'transaction date, data transacao, data, date, date time, data hora, datum, timestamp',
  time: 'transaction time, hora, time, uhrzeit',
  station: 'merchant site id, codigo estabelecimento, station id, site id',
  ...PLACE_TITLES,
  product: 'product class, tipo combustivel, produto, combustivel, product, fuel type, fuel, kraftstoff',
  volume: 'units, litros, quantidade de litros, quantidade, volume, litres, liters, liter, gallons, quantity, menge',
  unit: 'unit of measure',
  amount: 'total fuel cost, valor emissao, valor total, amount, cost, betrag',
  odometer: 'current odometer, hodometro ou horimetro, hodometro, odometro, odometer, km atual, kilometerstand',
  counter: 'total fuel used, fuel counter',
  'level-before': 'level before, fuel level before, nivel antes',
  'level-after': 'level after, fuel level after, nivel depois',
  measured: 'derived volume, measured volume',
} as const

/** The additional columns in a club's pool, the file that combines its members' refuels. */
const POOL_TITLES = { member: 'member', full: 'full' } as const

export type Role = keyof typeof TITLES | keyof typeof POOL_TITLES | 'pump'

/** Names of the columns that `--column` can set. */
export const STATEMENT_COLUMNS = [...Object.keys(TITLES), ...Object.keys(POOL_TITLES), 'level', 'pump']

const level = (when: string): string => `(?:fuel|tank|fueltank)?level(?:${when})|(?:${when})(?:fuel|tank)?level`

export const FORMS: Forms<Role> = {
  vehicle:
    '(?:vehicle|licen[cs]e|number|kfz)?(?:plate|registration|reg|kennzeichen)(?:no|number)?|(?:vehicle|asset|truck|unit|fahrzeug)(?:id|no|nr|number|name)|asset|truck|fahrzeug|immatriculation|vehicule|vehiculo|veicolo|matricula|kenteken',
  date: '(?:transaction|trans|purchase|fuel|fuell?ing|refuel|fill|event)?(?:date(?:and)?(?:time)?|timestamp)|dateofpurchase|date(?:et)?heure|fecha(?:y?hora)?|(?:beleg|tank|liefer)datum|datumuhrzeit|dataora',
  time: '(?:transaction|trans|purchase)?time(?:ofday)?|heure|ora|zeit',
  product:
    '(?:product|fuel)(?:name|description|grade)|produit|carburant|producto|combustible|prodotto|carburante|produkt|kraftstoffart|warenart',
  volume:
    '(?:fuel|billed|total)?(?:volume|quantity|qty|lit(?:er|re)s|gallons)|quantite|cantidad|quantita|litri|tankmenge',
  amount: '(?:total|gross|transaction)(?:amount|cost|price)?|montant(?:ttc)?|importe|importo',
  odometer:
    'odo(?:meter)?(?:reading|value)?|mileage|kilometrage|compteur|kilometraje|chilometraggio|kmstand|tachostand',
  counter: '(?:engine)?total(?:fuel(?:used|consumed|consumption))|fuelcounter',
  'level-before': `${level('before|start|initial')}|fullstandvor(?:her)?|niveauavant`,
  'level-after': `${level('after|end|final')}|fullstandnach(?:her)?|niveauapres`,
  measured: '(?:derived|measured)volume|fueladded',
}
const WITH_PLACES: Forms<Role> = { ...FORMS, ...PLACE_FORMS, station: '(?:station|site|merchant)(?:id|no|number|code)' }

export const MEASURE_ROLES = ['odometer', 'counter', 'level-after', 'measured'] as const
const STATION_ROLES = ['station', 'name', 'tax-id'] as const

export const isBill = (columns: Columns<Role>): boolean =>
  columns.has('volume') && STATION_ROLES.some((role) => columns.has(role))

/** @throws EtalonError `cli/bad-table` */
export function needBill(columns: Columns<Role>): void {
  columns.need('volume')
  columns.need(...STATION_ROLES)
}

/** @throws EtalonError `cli/bad-table`, `cli/usage` */
export function columnsOf(head: readonly Row[], named: readonly string[], reading: Reading): Columns<Role> {
  if (reading < 4) return columnsWith(TITLES, head, named, reading)
  const columns = columnsWith({ ...TITLES, pump: '' }, head, named, reading)
  if (isBill(columns) && !named.includes('pump=')) {
    columns.claim('pump', isPumpTitle)
    if (reading === 4) columns.claim('pump', isBicoTitle)
  }
  if (reading > 4 && isNozzleTitle(columns.title('pump'))) {
    const remedy = 'Omit --column pump, or add a column with the number of the pump that each nozzle belongs to.'
    throw badTable(`${quoted(columns.title('pump'))} numbers nozzles, not pumps`, remedy, columns.header.line)
  }
  return columns
}

function columnsWith(
  titles: Titles<Role>,
  head: readonly Row[],
  named: readonly string[],
  reading: Reading,
): Columns<Role> {
  if (reading >= 3) {
    const pool = new Columns<Role>(head, { ...titles, ...POOL_TITLES }, named, WITH_PLACES)
    // A "Member" column alone does not identify a pool, because a cooperative's card statement may have one too.
    if (pool.has('member') && (pool.has('full') || named.some((it) => it.startsWith('member=')))) return pool
  }
  return fleetColumns(
    titles,
    head,
    named.filter((it) => it !== 'member='),
    reading,
  )
}

function fleetColumns(
  titles: Titles<Role>,
  head: readonly Row[],
  named: readonly string[],
  reading: Reading,
): Columns<Role> {
  const plain = new Columns<Role>(head, titles, named)
  if (reading === 1) return plain
  // If the exact titles already give all needed columns, do not search for more station columns. An additional station
  // column would change the stations' keys, and invalidate the fleet's table of matched stations.
  const isWhole =
    isBill(plain) && plain.has('vehicle') && plain.has('date') && MEASURE_ROLES.some((it) => plain.has(it))
  return new Columns<Role>(head, titles, named, isWhole ? FORMS : WITH_PLACES)
}

/** Returns whether an option such as `vehicle=Unit No` can apply to a file. */
export function appliesTo(head: readonly Row[], option: string): boolean {
  const title = plainTitle(option.slice(option.indexOf('=') + 1))
  return /^\d*$/.test(title) || head.some(({ cells }) => cells.some((cell) => plainTitle(cell) === title))
}
