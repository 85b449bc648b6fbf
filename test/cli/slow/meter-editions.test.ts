import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { office } from '../office.ts'

/** `etalon meter import --without-keys`. Each test uses its own types, so that it is compared only with its own files. */

const { at, by, file, height, json, meter, recordOf, standing } = office()
const enter = (path: string, ...more: string[]) => json('import', path, '--without-keys', ...more)
const ids = (...local: string[]) => local.map((it) => `utility::${it}`)

const HEADER = '_id,DeviceID,StoreID,DeviceType,Make,Model,Serial,Pump,Grade,Deleted'
const PUMPS = [
  '1,701,17,dispenser,Acme,"Flow 5""",S-1,01,87,False',
  '2,702,17,dispenser,Acme,Flow 6,S-1,2,93,False',
  '3,703,18,dispenser,Acme,,N/A,1/2,87,False',
  '4,704,18,dispenser,Acme,,,,87,True',
]

it('enters a register under its own ids, and a second run changes nothing', async () => {
  const path = file(HEADER, ...PUMPS)
  const before = await height()
  expect(await enter(path, '--dry-run')).toMatchObject({ done: 4, changes: { new: { length: 4 } }, missing: [] })
  expect(await height()).toBe(before)
  expect(await enter(path, '--region', 'north', '--public')).toMatchObject({
    done: 4,
    changes: { removed: ids('704') },
    withoutPump: ids('703'),
  })
  expect(await recordOf('utility::701')).toMatchObject({
    serial: 'S-1',
    registration: { make: 'Acme / Flow 5″', place: 'north/17', pump: '1', public: true },
  })
  const after = await height()
  expect(await enter(path)).toMatchObject({ already: 4 })
  expect(await height()).toBe(after)
})

it('reports what a later edition changes, and keeps the values for which it has no column', async () => {
  await enter(file('device id,owner id', '701,K-1', '702,K-1'))
  const rows = ['701,17,K-2,Acme', '702,19,K-1,Acme', '703,18,,Bolt', '704,18,,Acme']
  expect(await enter(file('device id,store id,owner id,make', ...rows), '--region', 'north')).toMatchObject({
    changes: { new: [], sold: ids('701'), moved: ids('702'), changed: ids('703'), returned: [] },
    stillRemoved: ids('704'),
  })
  expect(await recordOf('utility::701')).toMatchObject({
    type: 'dispenser',
    serial: 'S-1',
    registration: { make: 'Acme / Flow 5″', pump: '1', holder: 'K-2', public: true },
  })
  expect((await recordOf('utility::702')).registration).toMatchObject({ place: 'north/19', pump: null })
})

it('removes missing rows only on request, and not those of another file or authority', async () => {
  const scales = ['s1,scale,A', 's2,scale,B', 's3,scale,C']
  await enter(file('instrument,type,serial', ...scales))
  await by('nmi', 'meter', 'import', file('instrument,type', 's9,scale'), '--without-keys')
  const later = file('instrument,type,serial', ...scales.slice(0, 2))
  expect(await enter(later)).toMatchObject({ missing: ids('s3'), closed: 0, notCompared: 3 })
  const damaged = file('instrument,type,serial', ...scales.slice(0, 2), 's3,scale,1.2E+11')
  expect(await enter(damaged, '--close-missing', '--report', at('refused.csv'))).toMatchObject({
    refused: 1,
    closed: 0,
  })
  expect(readFileSync(at('refused.csv'), 'utf8')).toContain('"s3","scale"')
  const partial = await meter('import', file('instrument,type', 's1,scale'), '--without-keys', '--close-missing')
  expect(partial).toMatchObject({ exit: 1, stdout: expect.stringContaining('--whole-register') })
  expect(await enter(later, '--close-missing', '--dry-run')).toMatchObject({ closed: 1 })
  expect((await standing('utility::s3')).status).toBe('unknown')

  expect(await enter(later, '--close-missing')).toMatchObject({ missing: ids('s3'), closed: 1 })
  const statuses = await Promise.all([...ids('s3', 's2', '701'), 'nmi::s9'].map((id) => standing(id)))
  expect(statuses.map(({ status }) => status)).toEqual(['removed', 'unknown', 'unknown', 'unknown'])
  expect((await recordOf('utility::s3')).serial).toBe('C')
  expect(await enter(file('instrument', 's1', 's2', 's3'))).toMatchObject({ changes: { returned: ids('s3') } })
})

it("refuses an id that is another instrument's or another authority's", async () => {
  const { firstRefused } = await enter(file('instrument,type,serial', 's1,taximeter,T-9', 'nmi::s9,taximeter,T-8'))
  expect(firstRefused).toMatchObject([{ code: 'list/conflict' }, { code: 'pki/not-registrar' }])
  const twice = await enter(file('instrument,type,serial', 't1,taximeter,T-1', 't1,taximeter,1.2E+11'))
  expect(twice).toMatchObject({ done: 0, refused: 2 })
})

it('never sends names or addresses', async () => {
  const path = file(
    'NumeroInmetro;NumeroSerie;TipoMedidor;Proprietario;LocalVerificacao;Portaria',
    '15606301;R-1;radar fixo;Silva;Av. Brasil, 100;Portaria 41/1996',
    ';R-2;radar fixo;Souza;BR-101 km 7;Portaria 41/1996',
  )
  const { stdout, stderr } = await meter('import', path, '--without-keys')
  expect(stderr.match(/never sent/g)).toHaveLength(2)
  expect(stdout).toMatch(/line 3 .*instrument is empty/)
  expect((await recordOf('utility::15606301')).registration).toMatchObject({
    place: null,
    holder: null,
    approval: 'Portaria 41/1996',
  })
  const mapped = await enter(path, '--column', 'place=LocalVerificacao')
  expect(mapped).toMatchObject({ done: 0, refused: 2 })
  const mixed = file('instrument,type,holder', 'w1,weight,K-1', 'w2,weight,K-2', 'w3,weight,Miller')
  expect(await enter(mixed)).toMatchObject({ done: 2, firstRefused: [{ line: 4 }] })
})

it('does not take a station called Total for a summary', async () => {
  const path = file('brand,device id,type', 'Total,g1,gas meter', 'Total,1,')
  expect(await enter(path)).toMatchObject({ done: 1, rows: 1 })
})

it('takes the serial number as the id of a list that has only row numbers', async () => {
  const rows = ['1;lombada;FSC 10/2', '2;lombada;FSC 11']
  const { changes } = await enter(file('_id;tipo_equipamento;numero_serie_fabricante', ...rows))
  expect(changes).toMatchObject({ new: ids('FSC-10-2', 'FSC-11') })
  const doubtful = await meter('import', file('id;tipo;serial', ...rows), '--without-keys')
  expect(doubtful).toMatchObject({ exit: 2, stderr: expect.stringContaining('--column instrument=') })
})
