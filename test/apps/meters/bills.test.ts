import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { paddedNote } from '../../../src/apps/meters/readers/lists/amounts.ts'
import { openBills } from '../../../src/apps/meters/readers/lists/bills.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()

it.each([
  ['k Wh', 'kWh'],
  ['Energy (Wh)', 'Wh'],
])('the bill reader reads a list of charging sessions whose energy column is named %s', async (title, unit) => {
  const row = 'm,2026-03-02 10:00,2026-03-02 10:00,04A1,2,0.4'
  writeFileSync(at('charges.csv'), `meter,startTimestamp,stopTimestamp,idTag,outlet,${title}\n${row}\n`)
  const options = { columns: undefined, zone: () => 0, isEndExcluded: false, isOfCharges: true } as const
  const { value } = await (await openBills(at('charges.csv'), options, () => undefined)).rows().next()
  const timeMs = Date.UTC(2026, 2, 2, 10)
  expect(value.bill).toMatchObject({ fromMs: timeMs, toMs: timeMs, user: '04A1', outlet: '2', billed: `00.4 ${unit}` })
})

async function billsOf(text, more = {}) {
  writeFileSync(at('table.csv'), text)
  writeFileSync(at('meters.csv'), 'instrument,connectors\nm1,CP1:1\nm2,CP1:2|Garage\nm3,CP2:1|CP2:2\nm4,CP3\nm5,CP3\n')
  const bills = []
  for await (const { bill } of (await openBills(at('table.csv'), { zone: () => 0, ...more }, () => undefined)).rows())
    bills.push(bill)
  return bills
}

const BY_CONNECTOR = { meters: at('meters.csv'), isOfCharges: true }
const STEVE = `transaction_pk,charge_box_id,connector_id,id_tag,start_timestamp,start_value,stop_timestamp,stop_value
7,CP1,2,04A1A1A1,2026-03-02T10:00:00.000Z,100000,2026-03-02T11:00:00.000Z,118436
`

it.each([
  ['SteVe', STEVE],
  ['SteVe with EVSEs', STEVE.replace('connector_id', 'evse_id')],
  [
    "OCPP.Core's connector",
    'Connector;Start;Start-Tag;Start-Meter;Stop;Stop-Tag;Stop-Meter;Charged\nCP1:2;3/2/2026 10:00:00 AM;04A1A1A1;100;3/2/2026 11:00:00 AM;;118.436;18.436000000000007',
  ],
  [
    "OCPP.Core's connector in German",
    'Anschluss;Beginn;RFID-Karte;Beginn-Zähler;Ende;RFID-Karte;Ende-Zähler;Geladen\nGarage;02.03.2026 10:00:00;04A1A1A1;100;02.03.2026 11:00:00;;118,436;18,436',
  ],
  [
    "OCPP.Core's report",
    'Transaction-ID;Charging station;Connector;Start-Tag ID;Start-Tag;Start;Stop-Tag ID;Stop;Energy (kWh)\n7;cp1;2;04A1A1A1;Van;3/2/2026 10:00;;3/2/2026 11:00;18.436',
  ],
])(
  'the bill reader reads an export from %s if --meters is given, and otherwise asks for that option',
  async (_, text) => {
    expect(await billsOf(text, { ...BY_CONNECTOR, order: 'mdy' })).toMatchObject([
      {
        instrument: 'm2',
        outlet: undefined,
        user: '04A1A1A1',
        fromMs: Date.UTC(2026, 2, 2, 10),
        toMs: Date.UTC(2026, 2, 2, 11),
        billed: expect.stringMatching(/^0?18\.436 kWh$/),
      },
    ])
    await expect(billsOf(text)).rejects.toMatchObject({ remedy: expect.stringContaining('--meters') })
  },
)

it.each([
  ['CP1,2', 'CP2,2', { instrument: 'm3', outlet: '2' }],
  ['CP1,2', 'CP1,1.0', { instrument: 'm1' }],
  ['CP1,2', 'CP1,3', { problem: expect.stringContaining('no meter has "CP1:3"') }],
  ['CP1,2', 'CP3,1', { problem: expect.stringContaining('may be the meter m4 or m5') }],
  ['118436', '9', { problem: 'the stop value is below the start value' }],
  ['2026-03-02T11:00:00.000Z,118436', '"",""', { problem: 'the session has not ended' }],
])(
  'the bill reader returns the right meter or problem for a SteVe row in which %s is replaced by %s',
  async (from, to, bill) => {
    expect(await billsOf(STEVE.replace(from, to), BY_CONNECTOR)).toMatchObject([bill])
  },
)

it('the bill reader maps columns with --column, and needs --dates if the order of day and month is ambiguous', async () => {
  const [text, columns] = ['box,from,last,billed\nm,01/11/2026,01/12/2026,5', ['meter=box', 'to=last']]
  expect(await billsOf(text, { columns })).toEqual([{ problem: expect.stringContaining('--dates dmy') }])
  expect(await billsOf(text, { columns, order: 'dmy' })).toMatchObject([{ toMs: Date.UTC(2026, 11, 2) }])
  expect(await billsOf(text, { columns, order: 'mdy' })).toMatchObject([{ toMs: Date.UTC(2026, 0, 13) }])
})

it.each([
  ['1,048', '', '950.000'],
  ['1.048', '', undefined],
  ['7', paddedNote('7.00'), '950.00'],
])(
  'the bill reader adds decimal places to an integer amount only if another row clearly has them (other row: %s, note: "%s")',
  async (other, note, padded) => {
    const rows = ['950;', `${other};${note}`].map((it) => `m;2026-01-01;2026-01-31;${it}`)
    expect((await billsOf(['meter;from;to;billed;check explanation', ...rows].join('\n')))[0].padded).toBe(padded)
  },
)
