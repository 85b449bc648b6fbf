import { ECDH } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import {
  type MeterListOptions,
  type MeterListRow,
  readMeterList,
} from '../../../../src/apps/meters/readers/lists/index.ts'
import { CURVES } from '../../../../src/base/crypto/curves.ts'
import { Random } from '../../../../src/base/random.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { testKey } from '../../../contracts/pki-support.ts'
import { shortOrLong } from '../../../support/search.ts'

/** Writes known meters in random layouts, with and without a damaged cell. */

const at = temporaryFolder()
const FILES = shortOrLong(110, 10_000)
const TITLES = [
  'instrument,serial,seal,type,operator,approval,valid-until,public-key,remark',
  'Meter ID,Serial No.,Seals,Type,Operator,Type approval,Valid to,PublicKey,Site',
  'Zählernummer,Serien-Nr.,Plombe,Zählertyp,Betreiber,Zulassung,Gültig bis,Öffentlicher Schlüssel,Ort',
  'GERAETE_ID,FABRIKNUMMER,SIEGEL,TYP,MESSSTELLENBETREIBER,BAUARTZULASSUNG,GUELTIG_BIS,SCHLUESSEL,BEMERKUNG',
  'Medidor,Nº de série,Lacre,Tipo,Operador,Aprovação,Válido até,Chave pública,Local',
].map((it) => it.split(','))
const NAMES = [0, 1, 2]
/** The cause, the columns, and the damaged cells. */
const DAMAGES = (
  [
    [
      'spreadsheet error',
      [0, 1, 2, 3, 4, 5, 6, 7],
      '#REF! #BEZUG! #N/A #NV #NOME? #¡VALOR! #DIV/0! #ССЫЛКА! #Н/Д #YOK ######## Err:502',
    ],
    ['rounded', NAMES, '1.23457E11 1,23457E+11 1E+11 1.2e7 123456789012345000'],
    ['added decimals', NAMES, '12345678.0 12345678,00'],
    ['thousands', NAMES, "12.345.678 12,345,678 12'345'678"],
    ['a date', NAMES, '12-Mar Okt-24 01.02.2024 3/4/2024'],
    ['missing value', NAMES, 'inf undefined'],
    ['full-width', NAMES, '４５'],
    ['formula', NAMES, 'WAHR =A1'],
    ['invisible', [0, 1, 2, 3, 4, 5, 6], '45\u200b \u200e45 4\u00ad5 4\u00a05 4\u20605 4\ufeff5 45\u3164 4\t5'],
    ['encoding', [0, 1, 2, 3], 'ZÃ¤hler 4\ufffd5 45â€‹'],
    ['EVSE id as DEABCE121', [0], 'DE*ABC*E12*1'],
    ['serial date', [6], '49309 49309,5'],
    ['but a number', [6], '2051222399 31122034 20341331235959 311220342399 0'],
    ['the year', [6], '341231235959 30-12-31'],
    ['the month first', [6], '03/04/2034'],
    ['before 1970', [6], '30.12.1899'],
  ] as const
).flatMap(([cause, columns, cells]) => cells.split(' ').map((cell) => ({ cause, columns, cell })))

const KEYS = [1, 2, 3, 4].map((seed) => {
  const { compressed } = testKey('p256', seed)
  const der = Buffer.concat([CURVES.p256.spki.compressed, Buffer.from(compressed, 'hex')])
  const pem = `-----BEGIN PUBLIC KEY-----\n${der.toString('base64')}\n-----END PUBLIC KEY-----`
  return {
    point: ECDH.convertKey(compressed, 'prime256v1', 'hex', 'hex'),
    forms: [der.toString('hex'), der.toString('base64'), pem],
  }
})

function meterOf(random: Random, { point, forms }: (typeof KEYS)[number]) {
  const name = () => `${random.pick(['', '00', '1EMH00', 'm-', '12E', 'A.'])}${1 + random.below(1e8)}`
  const [instrument, serial, seals] = [name(), name(), [name(), name()]]
  const [type, operator, approval] = [
    random.pick(['Zähler 2.0', 'gas, G4']),
    random.pick(['utility', 'total']),
    'DE-17/MI003',
  ]
  const validUntilMs = Date.UTC(2030 + random.below(20), 0, 13 + random.below(15), 0, random.below(1_380))
  const local = new Date(validUntilMs + 3_600_000).toISOString()
  const form = random.pick([
    '$1-$2-$3T$4:$5:00+01:00',
    '$3.$2.$1 $4:$5',
    '$2/$3/$1 $4:$5',
    '$1$2$3$4$5',
    '$1$2$3T$4$5',
    '$1$2$3$4$5$6',
    `${validUntilMs}`,
  ])
  const time = local.replace(/(\d+)-(\d+)-(\d+)T(\d+):(\d+):(\d+).*/, form)
  return {
    meter: { instrument, serial, seals, type, operator, approval, validUntilMs, publicKey: point, curve: 'p256' },
    cells: [
      instrument,
      serial,
      seals.join(', '),
      type,
      operator,
      approval,
      time,
      random.pick(forms),
      random.pick(['', 'cellar']),
    ],
  }
}

function fileOf(random: Random, rows: readonly (readonly string[])[]): Buffer {
  const titles = random.pick(TITLES)
  const order = titles.map((_, i) => ({ i, rank: random.uint32() })).sort((a, b) => a.rank - b.rank)
  const separator = random.pick([...',;\t|'])
  const quote = (cell = '') => (cell.includes(separator) || /[\n\t]/.test(cell) ? `"${cell}"` : cell)
  const lines = [titles, ...rows].map((cells) => order.map(({ i }) => quote(cells[i])).join(separator))
  const text = [...random.pick([[], ['Delivery 17', ''], ['# Export']]), ...lines].join(random.pick(['\n', '\r\n']))
  const encoding = random.pick(
    /[\u0100-\uffffÃ]/.test(text) ? (['utf8'] as const) : (['utf8', 'utf16le', 'latin1'] as const),
  )
  return Buffer.from(encoding !== 'latin1' && random.chance(0.5) ? `\ufeff${text}` : text, encoding)
}

async function rowsIn(content: Buffer | string, options: MeterListOptions): Promise<MeterListRow[]> {
  writeFileSync(at('list.csv'), content)
  const rows: MeterListRow[] = []
  for await (const row of readMeterList(at('list.csv'), options)) rows.push(row)
  return rows
}

it('a generated meter list is parsed into the expected meters, and a damaged row is reported with the right reason', {
  timeout: 900_000,
}, async () => {
  for (let seed = 0; seed < FILES; seed += 1) {
    const random = new Random(seed)
    const damage = seed % 2 === 0 ? DAMAGES[(seed / 2) % DAMAGES.length] : undefined
    const known = KEYS.slice(random.below(KEYS.length)).map((key) => meterOf(random, key))
    const victim = random.pick(known)
    // Another row's date with slashes would show the order of day and month.
    if (damage?.cause === 'the month first') for (const it of known) it.cells[6] = String(it.meter.validUntilMs)
    if (damage !== undefined) victim.cells[random.pick<number>(damage.columns)] = damage.cell
    const rows = await rowsIn(
      fileOf(
        random,
        known.map(({ cells }) => cells),
      ),
      { zone: 'Europe/Berlin' },
    )
    const expected = known.map((it) => (damage && it === victim ? expect.stringContaining(damage.cause) : it.meter))
    expect
      .soft(
        rows.map((it) => it.meter ?? it.problem),
        `seed ${seed}`,
      )
      .toEqual(expected)
  }
})

it('a damaged row whose operator is named `total` is not mistaken for a totals row', async () => {
  const rows = await rowsIn('operator;id;key\ntotal;m-1;#REF!\nTotal;;', { type: 't' })
  expect(rows).toEqual([{ line: 2, problem: expect.stringContaining('#REF!') }])
})

it('a serial number that looks mangled by a spreadsheet is accepted if its column is marked verbatim, or if other rows show that the column was not rounded', async () => {
  const read = async (serials: readonly string[], verbatim: readonly string[]) => {
    const text = ['id;key;serial', ...serials.map((it) => `m;${KEYS[0]?.forms[0]};${it}`)].join('\n')
    return (await rowsIn(text, { type: 't', verbatim })).map(({ meter }) => meter?.serial)
  }
  expect(await read(['12.345.678', '#REF!'], ['serial'])).toEqual(['12.345.678', undefined])
  const long = ['1234567890123450', '1234567890123451']
  expect(await read(long, [])).toEqual(long)
})
